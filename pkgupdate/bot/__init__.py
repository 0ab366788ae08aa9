"""The CI job that updates the packages of one repository. `action.yml` runs it."""
