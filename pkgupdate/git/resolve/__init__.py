"""Find what Git's merge of single files got wrong, and repair it. It starts in `run.py`."""
