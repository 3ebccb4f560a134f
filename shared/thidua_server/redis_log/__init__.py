"""The log in Redis, and the Lua scripts that write it."""
