"""Update many forks in many repositories, without a work tree."""
