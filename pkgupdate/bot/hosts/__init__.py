"""Pull requests on GitHub, GitLab and Gitea, for the CI job and for fleets."""
