about: Upstream moved an edited independent subpackage.
original:
  web.yaml: A=1
  queue/Kptfile: queue@v1
upstream:
  queue/Kptfile: null
  mq/Kptfile: queue@v1
local:
  queue/q.yaml: A=1 L=1
here:
  mq/q.yaml: A=1 L=1
  queue/Kptfile: null
  queue/q.yaml: null
why: It moves; kpt duplicates it.
