"""The desk (*bàn làm việc*): each unit's workspace, with its tasks, forms, dry runs and event signing."""
