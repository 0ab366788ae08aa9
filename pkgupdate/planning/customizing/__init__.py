"""Apply a policy's `customize` rules before the merge."""
