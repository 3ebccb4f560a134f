"""The archive service: seals the log under signed checkpoints, runs the write gate, collects cosignatures, trims Redis."""
