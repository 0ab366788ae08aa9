"""Plan a package update in memory. `journal` then applies the plan atomically."""
