"""The runtime of a service: its app, decision loop, stream reader, settings, metrics, tracing and logging."""
