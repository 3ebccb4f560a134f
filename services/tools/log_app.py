"""``thidua log``: the group of the operator's commands on the log, which serve several jobs."""

import typer

from services.common.installation.exits import exit_on_error
from services.tools.installing.judge_version import judge_version
from services.tools.installing.policy_command import show_policy
from services.tools.installing.setup.commands import invite, set_up
from services.tools.keys.access_command import access
from services.tools.keys.authority_keys import authority_keys
from services.tools.keys.replace_door_key import replace_door_key
from services.tools.keys.replace_log_keys import replace_keys
from services.tools.restoring.log_commands import lift_alarm, restore_log
from services.tools.restoring.log_repairs.commands import remove_stray_entries, trim_log
from services.tools.restoring.log_repairs.correct_clock import correct_clock
from thidua.language import both

app = typer.Typer(
    name="log",
    help=both(
        "Quản lý sổ: lời mời, quyền xem, khôi phục, cắt bớt.",
        "Manage the log: invite, set access, restore, trim.",
    ),
    no_args_is_help=True,
)
app.command("restore")(restore_log)
app.command("trim")(trim_log)
app.command("lift-alarm")(lift_alarm)
app.command("remove-strays")(remove_stray_entries)
app.command("judge-version")(exit_on_error()(judge_version))
app.command("correct-clock")(exit_on_error()(correct_clock))
app.command("authority-keys")(exit_on_error()(authority_keys))
app.command("policy")(exit_on_error()(show_policy))
app.command("set-up")(exit_on_error()(set_up))
app.command("access")(exit_on_error()(access))
app.command("invite")(exit_on_error()(invite))
app.command("replace-keys")(exit_on_error()(replace_keys))
app.command("replace-door-key")(exit_on_error()(replace_door_key))
