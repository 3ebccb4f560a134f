"""The secret ballot voting page, which encrypts votes in the browser and never sends a vote to this service."""
