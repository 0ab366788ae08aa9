"""Upstreams other than Git: generators, URLs, Helm charts and OCI artifacts."""
