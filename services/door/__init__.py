"""The door (ingestion gateway): accepts events over HTTP and from publishers' Redis streams, and stores evidence files."""
