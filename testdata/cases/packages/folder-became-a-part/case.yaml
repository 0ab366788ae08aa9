about: Upstream made an edited directory a subpackage.
original:
  web.yaml: A=1
  sub/cm.yaml: A=1 B=1
upstream:
  sub/Kptfile: sub
  sub/cm.yaml: A=2 B=1
local:
  sub/cm.yaml: A=1 B=5
here:
  web.yaml: A=1
  sub/Kptfile: sub
  sub/cm.yaml: A=2 B=5
why: It is merged.
