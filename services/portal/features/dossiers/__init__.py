"""Award dossiers and their appraisal."""
