Something:
# Something comment

  Other:
  # Other comment

    X: Y
    Z: W
