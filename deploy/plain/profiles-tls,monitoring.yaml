# profiles-tls.yaml and profiles-monitoring.yaml together, because one variable can choose only one file.
services:
  site: {ports: !reset []}
  door: {ports: !reset []}
  ballots: {ports: !reset []}
  certificate: {profiles: !reset []}
  proxy:
    profiles: !reset []
    # `site` builds the same image.
    build: !reset null
    depends_on:
      certificate: {condition: service_completed_successfully}
  prometheus: {profiles: !reset []}
