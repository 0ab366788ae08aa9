- id: pkgupdate-check
  name: check configuration packages
  description: Stops commits with conflict markers, broken YAML, duplicates or locks that do not fit.
  entry: pkgupdate check
  language: python
  files: (^|/)Kptfile(\.[^/]+)?$|\.ya?ml$
  require_serial: true
