"""The papers that the portal prints: minutes, decisions, lists and certificates."""
