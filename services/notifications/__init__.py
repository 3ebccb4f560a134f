"""The service that sends e-mail and webhooks about the events in the log. No other service waits for it."""
