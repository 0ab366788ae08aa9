about: Both made a subpackage independent.
original:
  web.yaml: A=1
  queue/Kptfile: queue
  queue/q.yaml: A=1
upstream:
  queue/Kptfile: queue@v2 at v2
  queue/q.yaml: A=2
local:
  queue/Kptfile: queue@v3 at v3
  queue/q.yaml: A=3
here:
  web.yaml: A=1
  queue/Kptfile: queue@v3 at v3
  queue/q.yaml: A=3
why: Local stays.
