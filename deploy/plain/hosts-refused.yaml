# Only deploy/up can start one of three hosts. Compose looks for an external volume before it replaces any container, and
# prints the name of a missing one. Unlike a required variable, that leaves `down`, `logs` and `ps` working.
services:
  provision: {volumes: ["hosts-refused:/hosts-refused"]}
  sentinel: {profiles: !reset []}
volumes:
  hosts-refused:
    external: true
    name: "Đã đặt THIDUA_HOSTS: hãy chạy make up. THIDUA_HOSTS is set: run make up."
