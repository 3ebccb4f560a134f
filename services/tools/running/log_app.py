"""``thidua log``: the operator's commands on the log, and those that set it up and admit people to it."""

import typer

from services.tools.installing.setup.commands import invite, set_up
from services.tools.keys.access_command import access
from services.tools.keys.replace_door_key import replace_door_key
from services.tools.keys.replace_log_keys import replace_keys
from services.tools.running import log_commands
from services.tools.running.log_commands import exit_on_error
from thidua.language import both

app = typer.Typer(
    name="log",
    help=both(
        "Quản lý sổ: lời mời, quyền xem, khôi phục, cắt bớt.",
        "Manage the log: invite, set access, restore, trim.",
    ),
    no_args_is_help=True,
)
app.registered_commands += log_commands.app.registered_commands
app.command("set-up")(exit_on_error()(set_up))
app.command("access")(exit_on_error()(access))
app.command("invite")(exit_on_error()(invite))
app.command("replace-keys")(exit_on_error()(replace_keys))
app.command("replace-door-key")(exit_on_error()(replace_door_key))
