"""Match the items of two versions in ordered passes, without domain knowledge."""
