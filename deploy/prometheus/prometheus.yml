# The scrape targets of the `monitoring` profile: every service, over the containers' internal network.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules.yml

scrape_configs:
  - job_name: thidua
    static_configs:
      - {targets: ["door:8000"], labels: {process: door}}
      - {targets: ["units:8000"], labels: {process: units}}
      - {targets: ["ballots:8000"], labels: {process: ballots}}
      - {targets: ["pledges:8000"], labels: {process: pledges}}
      - {targets: ["projector:8000"], labels: {process: projector}}
      - {targets: ["archive:8000"], labels: {process: archive}}
      - {targets: ["web:8000"], labels: {process: web}}
      - {targets: ["notifications:8000"], labels: {process: notifications}}
      - {targets: ["caretaker:8000"], labels: {process: caretaker}}
