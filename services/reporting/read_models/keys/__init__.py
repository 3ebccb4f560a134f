"""The read models of keys and invitations."""
