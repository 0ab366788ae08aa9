"""Browser views of an update: a static HTML report and an interactive review page."""
