"""What the status, the alerts and the support bundle know about an installation's health."""
