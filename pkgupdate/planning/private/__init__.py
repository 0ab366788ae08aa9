"""Decide what of an update may reach Git, by following each secret from its source.

    storage.py    which files Git does not store in plain text, and what it has already
    filters.py    which values a Git filter keeps out of Git
    used_files.py which ignored files an update can copy or quote
    inputs.py     the private fragments of those files and of a chart's output
    rules.py      those that `customize` rules repeat
    flow.py       which written files depend on them
    moves.py      what moves from tracked files into those that stay out of Git
    staging.py    the decision
    messages.py   its notes
    hiding.py     the masks for the same fragments, since reports become commit messages
    copied_secrets.py  those for the passwords that a render copies into ordinary fields
    masked_plan.py  applies masks to a plan
    uncommitted.py  asks the same about work that is in the way of an update

Whatever stages, commits or advises `git add` only reads the resulting `Staging`.
"""
