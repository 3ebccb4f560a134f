"""
The archive service, which keeps a permanent, signed copy of the event log on disk.

It asks independent servers (witnesses) to add their signatures to that copy. It blocks writes while the log
in Redis differs from the copy, and it removes old entries from Redis.
"""
