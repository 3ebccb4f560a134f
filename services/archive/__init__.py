"""The archive service: seals the log, operates the write gate, collects witness signatures and trims Redis."""
