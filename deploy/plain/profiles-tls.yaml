# As with compose.tls.yaml, the site is reachable only through the proxy, which waits for its certificate.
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
