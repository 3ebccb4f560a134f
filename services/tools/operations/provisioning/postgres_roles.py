"""The SQL that creates the database of the read models and its roles."""

from __future__ import annotations

from typing import Final


def create_roles_sql(passwords: dict[str, str]) -> str:
    """Return idempotent SQL that creates the unprivileged database roles for owning and for querying the read models."""
    statements = "".join(
        _ROLE.replace("@role@", role).replace("@password@", password)
        for role, password in passwords.items()
    )
    return statements + _DATABASE


_ROLE: Final = r"""
SELECT 'CREATE ROLE @role@ LOGIN' WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = '@role@')\gexec
ALTER ROLE @role@ PASSWORD '@password@';
"""
_DATABASE: Final = r"""
-- Only a superuser or a member of a role may create a database for it.
SELECT 'GRANT reporting TO CURRENT_USER' WHERE NOT pg_has_role('reporting', 'USAGE')\gexec
-- The locale of a server with another encoding may not allow UTF8.
SELECT 'CREATE DATABASE thidua OWNER reporting TEMPLATE template0 ENCODING UTF8'
  || CASE pg_encoding_to_char(encoding) WHEN 'UTF8' THEN '' ELSE ' LOCALE "C"' END
  FROM pg_database
  WHERE datname = 'template0' AND NOT EXISTS (SELECT FROM pg_database WHERE datname = 'thidua')\gexec
\connect thidua
GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader;
ALTER DEFAULT PRIVILEGES FOR ROLE reporting IN SCHEMA public GRANT SELECT ON TABLES TO reader;
"""
