"""Mail addresses and the links in mails."""
