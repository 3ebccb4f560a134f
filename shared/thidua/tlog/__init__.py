"""
The file formats of the public archive, a transparency log in which anybody can detect altered entries.

All formats follow published specifications (RFC 6962, RFC 9162, C2SP tlog-tiles, signed-note,
tlog-checkpoint, tlog-cosignature, tlog-proof, tlog-policy), so third-party programs can read the same files.
"""
