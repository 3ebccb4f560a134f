"""How read models are declared, written and read. Nothing here knows a topic."""
