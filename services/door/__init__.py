"""The door: accepts events over HTTP and from publishers' Redis streams, and stores evidence files."""
