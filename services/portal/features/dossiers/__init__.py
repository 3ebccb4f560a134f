"""Award dossiers."""
