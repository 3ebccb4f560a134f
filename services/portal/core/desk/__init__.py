"""The desk (*bàn làm việc*): the web workspace in which each unit sees its tasks, fills in forms and signs events."""
