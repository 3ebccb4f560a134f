"""The read models of the pledge and its targets."""
