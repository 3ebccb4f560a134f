"""The yearly titles of an office's own staff and divisions. The server keeps nothing about them."""
