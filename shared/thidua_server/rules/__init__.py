"""Pure rules that the judges share with the read models and the pages."""
