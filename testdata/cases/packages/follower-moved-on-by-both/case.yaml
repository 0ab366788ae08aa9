about: Both upgraded a subpackage.
original:
  web.yaml: A=1
  queue/Kptfile: queue@v1
upstream:
  queue/Kptfile: queue@v2
local:
  queue/Kptfile: queue@v3 at v3
  queue/q.yaml: A=3
here:
  queue/Kptfile: queue@v3 at v3
  queue/q.yaml: A=3
why: Local's version stays; kpt takes upstream's.
