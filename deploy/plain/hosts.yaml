# THIDUA_HOSTS is empty, so nothing changes.
services: {}
