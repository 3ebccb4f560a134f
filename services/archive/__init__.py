"""
The archive service, which keeps a permanent, signed copy of the event log on disk.

It also has witnesses cosign that copy, blocks writes while the log in Redis differs from it, and trims old
entries from Redis.
"""
