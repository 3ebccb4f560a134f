"""
The archive's public transparency log formats: Merkle tree, tiles, signed notes, policies and proofs.

All of them follow published specifications (RFC 6962, RFC 9162, C2SP tlog-tiles, signed-note,
tlog-checkpoint, tlog-cosignature, tlog-proof, tlog-policy), so third-party programs can read the same files.
"""
