# deploy/up adds this override with the `tls` profile, so that the site, door and voting page are reachable only through the proxy.
services:
  site: {ports: !reset []}
  door: {ports: !reset []}
  ballots: {ports: !reset []}
