# Prometheus runs too.
services:
  prometheus: {profiles: !reset []}
