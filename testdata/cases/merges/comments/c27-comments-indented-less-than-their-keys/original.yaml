Something:
# Something comment

  Other:
  # Other comment

    X: Y
