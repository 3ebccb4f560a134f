"""The yearly titles of an office's staff and divisions, as the portal and an auditor both evaluate them."""
