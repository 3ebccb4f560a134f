"""The secrets, users and server files that a deployment needs before it starts."""
