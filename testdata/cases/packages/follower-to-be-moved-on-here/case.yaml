about: Local edited a subpackage's ref.
original:
  web.yaml: A=1
  queue/Kptfile: queue@v1
upstream:
  web.yaml: A=2
local:
  queue/Kptfile: queue@v3 at v1
here:
  queue/Kptfile: queue@v3 at v3
  queue/q.yaml: A=3
why: That ref is fetched; kpt overwrites it.
