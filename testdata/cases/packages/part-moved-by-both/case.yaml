about: Both moved a subpackage.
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
  sub/Kptfile: null
  sub/cm.yaml: null
  sub/other.yaml: null
  here/Kptfile: sub
  here/cm.yaml: A=1 B=5
  here/other.yaml: C=1
here:
  here/cm.yaml: A=2 B=5
  there/Kptfile: null
  there/cm.yaml: null
  there/other.yaml: null
why: It is merged at the local path; kpt duplicates it.
