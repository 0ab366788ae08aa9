about: Both fetched a subpackage at different refs.
original:
  web.yaml: A=1 B=1
upstream:
  queue/Kptfile: queue@v2
local:
  queue/Kptfile: queue@v3 at v3
  queue/q.yaml: A=3
here:
  web.yaml: A=1 B=1
  queue/Kptfile: queue@v3 at v3
  queue/q.yaml: A=3
why: Local stays.
