about: Both added the same subpackage.
original:
  web.yaml: A=1 B=1
upstream:
  sub/Kptfile: sub
  sub/cm.yaml: A=1 U=1
local:
  sub/Kptfile: sub
  sub/cm.yaml: A=1 L=1
here:
  web.yaml: A=1 B=1
  sub/Kptfile: sub
  sub/cm.yaml: A=1 L=1 U=1
why: They are merged.
