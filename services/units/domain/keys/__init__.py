"""Signing keys, invitations, read tokens and direct access."""
