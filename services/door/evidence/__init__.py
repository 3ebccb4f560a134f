"""Evidence files: uploaded in chunks, scanned for malware, stored by hash outside the log, and announced in the log."""
