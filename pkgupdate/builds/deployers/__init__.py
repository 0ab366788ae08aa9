"""Read the Flux and Argo CD resources that deploy a package, and build as they do."""
