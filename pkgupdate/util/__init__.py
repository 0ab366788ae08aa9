"""Helpers that know nothing of Kubernetes."""
