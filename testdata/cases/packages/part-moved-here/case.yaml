about: Local moved a subpackage.
original:
  web.yaml: A=1
  sub/Kptfile: sub
  sub/cm.yaml: A=1 B=1
  sub/other.yaml: C=1
upstream:
  sub/cm.yaml: A=2 B=1
local:
  sub/Kptfile: null
  sub/cm.yaml: null
  sub/other.yaml: null
  here/Kptfile: sub
  here/cm.yaml: A=1 B=5
  here/other.yaml: C=1
here:
  here/cm.yaml: A=2 B=5
why: It is merged; kpt drops upstream's changes.
