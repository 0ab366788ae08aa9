about: Upstream removed an edited subpackage's Kptfile.
original:
  web.yaml: A=1
  sub/Kptfile: sub
  sub/cm.yaml: A=1 B=1
  sub/other.yaml: C=1
upstream:
  sub/Kptfile: null
  sub/cm.yaml: A=2 B=1
local:
  sub/cm.yaml: A=1 B=5
here:
  sub/Kptfile: null
why: It is removed; kpt keeps it.
