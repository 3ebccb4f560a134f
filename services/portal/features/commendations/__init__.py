"""Ad hoc and thematic commendations."""
