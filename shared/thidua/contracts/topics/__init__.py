"""The event types, one module for each topic. Programs import them from the modules of their services."""
