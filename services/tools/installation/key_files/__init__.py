"""Finding, opening and checking the server's key files."""
