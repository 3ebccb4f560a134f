"""The read models of regulations, rulebooks and deadlines."""
