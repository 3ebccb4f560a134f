"""The reporting service: projects the log into SQL read models and provides queries on them."""
