"""The publisher's client library: signing, queueing and sending events; evidence files, receipts and personal data."""
