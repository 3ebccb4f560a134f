"""How commands find Redis and PostgreSQL, and connect to them."""
