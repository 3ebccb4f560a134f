"""Keys, invitations and signing in."""
