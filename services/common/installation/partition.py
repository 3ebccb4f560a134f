"""
``THIDUA_PARTITION`` in the operator's tools.

Redis's generated access lists and the subscribers know only the default partition, so no log is created in
another. Services that were given another by hand keep working, and the tools that read their log follow them.
"""

from typing import Final

from pydantic_settings import BaseSettings

from thidua.errors import SettingsError
from thidua.language import both
from thidua.log.names import Names
from thidua_server.service.settings import FileSettingsSource, Settings

PARTITION: Final = "THIDUA_PARTITION"


class _PartitionSetting(BaseSettings):
    """This setting alone, because a repair must work while the files of others are damaged."""

    model_config = Settings.model_config
    partition: str = Names().partition


def configured_names() -> Names:
    """Return the Redis keys of the partition that the environment names."""
    from_file = FileSettingsSource(_PartitionSetting)()
    return Names(_PartitionSetting(**from_file).partition)


def require_default_partition(partition: str) -> None:
    """Raise ``SettingsError`` for a partition that only some of the processes would use."""
    default = Names().partition
    if partition != default:
        raise SettingsError(
            PARTITION,
            both(
                f"lệnh này chỉ dùng được với {default}. Hãy bỏ thiết lập, và dùng một Redis riêng cho mỗi sổ",
                f"this command works only with {default}. Remove the setting, and give each log its own Redis",
            ),
        )
