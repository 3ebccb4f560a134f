# Plain Compose does not read the file that THIDUA_ENV_FILE names. hosts-refused.yaml explains this way to refuse.
services:
  provision: {volumes: ["settings-refused:/settings-refused"]}
volumes:
  settings-refused:
    external: true
    name: "Đã đặt THIDUA_ENV_FILE: hãy chạy make up. THIDUA_ENV_FILE is set: run make up."
