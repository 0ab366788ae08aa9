about: Both added different subpackages at one path.
original:
  web.yaml: A=1 B=1
upstream:
  queue/Kptfile: queue
  queue/cm.yaml: U=1
local:
  queue/Kptfile: queue@v1 at v1
  queue/q.yaml: A=1
here:
  web.yaml: A=1 B=1
  queue/Kptfile: queue@v1 at v1
  queue/q.yaml: A=1
why: Local stays.
