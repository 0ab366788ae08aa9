Something:
# Something comment

  Other:
  # Other comment

    X: V
    Z: W
