"""The SQL that creates the database of the read models and its roles."""

from typing import Final
from urllib.parse import quote


def create_roles_sql(passwords: dict[str, str], log_name: str = "") -> str:
    """
    Return idempotent SQL that creates the unprivileged database roles for owning and for querying the read models.

    Roles belong to the whole server, so the script marks them with *log_name* and changes no role without that mark.
    """
    # The script is ASCII, and this also keeps the name inside its quotes.
    mark = f"thidua {quote(log_name, safe='/:')}".rstrip()
    names = ", ".join(f"'{role}'" for role in passwords)
    statements = "".join(
        _ROLE.replace("@role@", role).replace("@password@", password)
        for role, password in passwords.items()
    )
    roles = _OWN_ROLES.replace("@roles@", names).replace("@mark@", mark)
    return _START + roles + statements + _DATABASE + _EXISTING_DATABASE + _READER


_START: Final = "\\set ON_ERROR_STOP on\n"
_OWN_ROLES: Final = r"""
\if :{?adopt}
SET thidua.adopt = :'adopt';
\endif
DO $$
DECLARE
  mark text := '@mark@';
  role_name text;
  found_mark text;
BEGIN
  FOREACH role_name IN ARRAY ARRAY[@roles@] LOOP
    found_mark := shobj_description(to_regrole(role_name), 'pg_authid');
    IF to_regrole(role_name) IS NULL THEN
      EXECUTE format('CREATE ROLE %I', role_name);
    ELSIF found_mark IS DISTINCT FROM mark AND current_setting('thidua.adopt', true) IS DISTINCT FROM 'yes' THEN
      RAISE 'the role % exists, and is not marked as this installation''s; nothing was changed', role_name
        USING DETAIL = format('Its comment is %L, not %L.', found_mark, mark),
        HINT = 'If this installation has used that role so far, run psql again with -v adopt=yes. '
          || 'If another application or installation uses it, give this one a PostgreSQL server of its own.';
    END IF;
    EXECUTE format('COMMENT ON ROLE %I IS %L', role_name, mark);
  END LOOP;
END $$;
"""
_ROLE: Final = "ALTER ROLE @role@ LOGIN PASSWORD '@password@';\n"
_DATABASE: Final = r"""
-- Only a superuser or a member of a role may create a database for it.
SELECT 'GRANT reporting TO CURRENT_USER' WHERE NOT pg_has_role('reporting', 'USAGE')\gexec
-- From version 16, a member may inherit a role's rights without the right to take the role.
SELECT 'GRANT reporting TO CURRENT_USER WITH SET TRUE'
  WHERE CASE WHEN current_setting('server_version_num')::int >= 160000 THEN NOT pg_has_role('reporting', 'SET') END\gexec
-- The locale of a server with another encoding may not allow UTF8.
SELECT 'CREATE DATABASE thidua OWNER reporting TEMPLATE template0 ENCODING UTF8'
  || CASE pg_encoding_to_char(encoding) WHEN 'UTF8' THEN '' ELSE ' LOCALE "C"' END
  FROM pg_database
  WHERE datname = 'template0' AND NOT EXISTS (SELECT FROM pg_database WHERE datname = 'thidua')\gexec
\connect thidua
"""
_EXISTING_DATABASE: Final = r"""
-- A database that somebody else created may lack what the roles need.
-- The messages are ASCII, because that database may have any encoding.
DO $$
DECLARE
  other_owner name := (
    SELECT tableowner FROM pg_tables
    WHERE schemaname = 'public' AND tablename = 'generation' AND tableowner <> 'reporting'
  );
  anew text := 'Drop or rename the database thidua, and run this script again. The read models are rebuilt from the log.';
BEGIN
  IF getdatabaseencoding() <> 'UTF8' THEN
    RAISE 'the database thidua has the encoding %, not UTF8', getdatabaseencoding() USING HINT = anew;
  END IF;
  IF other_owner IS NOT NULL THEN
    RAISE 'the tables in the database thidua belong to %, not to reporting', other_owner USING HINT = anew;
  END IF;
  -- Without the right to give these, a grant only warns, or fails. The check below covers both.
  BEGIN
    SET LOCAL client_min_messages = error;
    IF to_regnamespace('public') IS NULL THEN
      CREATE SCHEMA public;
    END IF;
    GRANT CONNECT ON DATABASE thidua TO reporting, reader;
    -- With NOINHERIT, even the database's owner must take the role that owns the schema.
    PERFORM set_config('role', pg_get_userbyid(nspowner), true) FROM pg_namespace
      WHERE nspname = 'public' AND pg_has_role(nspowner, 'MEMBER');
    GRANT USAGE, CREATE ON SCHEMA public TO reporting;
    GRANT USAGE ON SCHEMA public TO reader;
    RESET ROLE;
  EXCEPTION WHEN insufficient_privilege THEN
    NULL;
  END;
  IF to_regnamespace('public') IS NULL OR NOT (
    has_database_privilege('reporting', 'thidua', 'CONNECT')
    AND has_database_privilege('reader', 'thidua', 'CONNECT')
    AND has_schema_privilege('reporting', 'public', 'USAGE')
    AND has_schema_privilege('reporting', 'public', 'CREATE')
    AND has_schema_privilege('reader', 'public', 'USAGE')
  ) THEN
    RAISE '% cannot let reporting and reader use the schema public of the database thidua', current_user
      USING HINT = 'Run this script as the owner of that database and schema, or as a superuser. Or else: ' || anew;
  END IF;
END $$;
"""
_READER: Final = r"""
-- As reporting, because an administrator with NOINHERIT does not have its rights.
SET ROLE reporting;
SELECT format('GRANT SELECT ON public.%I TO reader', tablename) FROM pg_tables
  WHERE schemaname = 'public' AND tableowner = 'reporting'\gexec
ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT SELECT ON TABLES TO reader;
"""
