about: Upstream moved an edited subpackage.
original:
  web.yaml: A=1
  sub/Kptfile: sub
  sub/cm.yaml: A=1 B=1
  sub/other.yaml: C=1
upstream:
  sub/Kptfile: null
  sub/cm.yaml: null
  sub/other.yaml: null
  there/Kptfile: sub
  there/cm.yaml: A=2 B=1
  there/other.yaml: C=1
local:
  sub/cm.yaml: A=1 B=5
here:
  there/cm.yaml: A=2 B=5
  sub/Kptfile: null
  sub/cm.yaml: null
  sub/other.yaml: null
why: It moves; kpt duplicates it.
