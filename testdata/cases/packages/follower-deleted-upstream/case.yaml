about: Upstream removed an unedited independent subpackage.
original:
  web.yaml: A=1
  queue/Kptfile: queue@v1
upstream:
  queue/Kptfile: null
here:
  queue/Kptfile: null
  queue/q.yaml: null
why: It is removed; kpt keeps it.
