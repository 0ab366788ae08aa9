about: Both edited a text file.
original:
  web.yaml: A=1 B=1
  notes.txt: 'one

    two

    three

    '
upstream:
  notes.txt: 'ONE

    two

    three

    '
local:
  notes.txt: 'one

    two

    THREE

    '
here:
  notes.txt: 'ONE

    two

    THREE

    '
why: It is merged; kpt drops upstream's changes.
