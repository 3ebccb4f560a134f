"""The form and review of any task, alone or in a batch."""
