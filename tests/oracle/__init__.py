"""A test oracle for merges that shares no code with the merge.

Each case is generated together with its expected bytes, so nothing here merges or parses with
`pkgupdate.document`. `recipes` generates documents in unusual but valid layouts, `lines` edits real
manifests, and `judge` compares the results. For usage, run `python -m tests.oracle --help`.
"""
