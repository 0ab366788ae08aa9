base: &base
  a: 1
extra: &extra
  z: 1
web:
  <<: [*base, *extra]
  b: 2
