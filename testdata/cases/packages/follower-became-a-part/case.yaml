about: Upstream vendored an independent subpackage.
original:
  web.yaml: A=1
  queue/Kptfile: queue@v1 at v1
  queue/q.yaml: A=1
upstream:
  queue/Kptfile: queue
  queue/q.yaml: A=2
here:
  queue/Kptfile: queue
why: Its Kptfile is updated; kpt keeps the old upstream.
