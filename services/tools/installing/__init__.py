"""Founding a log, provisioning its servers, upgrading it and discarding it."""
