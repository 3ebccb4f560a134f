# THIDUA_ENV_FILE is empty, so nothing changes.
services: {}
