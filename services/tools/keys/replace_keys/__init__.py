"""``thidua replace-keys``, which shuts out whoever has had the server's keys and passwords."""
