"""Checks of the commit point and host settings, which run before Compose stops or starts anything."""

from pathlib import Path

from services.common.installation.home_folder import RECORD
from services.common.installation.secret_mounts import COMMIT_POINT_FILE
from services.tools.installation.provisioning.secrets_folder import FOUNDING
from thidua.errors import RejectError, SettingsError
from thidua.file_presence import exists
from thidua.language import both
from thidua_server.service.bucket import BucketAddress
from thidua_server.service.settings import parse_commit_point
lazy from services.common.installation.store_address import StoreAddress
lazy from services.tools.installation.provisioning.replication import Hosts


class HostsNotReadyError(RejectError):
    """The installation lacks something that it needs before it can run on several hosts."""

    remedy = both(
        "Khởi động một máy có điểm chốt trước, rồi chép deploy/secrets sang các máy khác: docs/vi/van-hanh/sao-luu.md.",
        "Start one machine with a commit point first, then copy deploy/secrets to the other hosts: docs/operate/failover.md.",
    )


def check_failover_settings(
    folder: Path,
    hosts: Hosts | None,
    redis: StoreAddress,
    *,
    is_internal: bool,
    commit_point_folder: Path | None = None,
) -> None:
    """
    Check the commit point's URL in *folder*, and that the installation is ready for *hosts*.

    *is_internal* is whether the judges' network lacks outbound access. Raises :class:`HostsNotReadyError` or
    :class:`SettingsError`.
    """
    path = folder / COMMIT_POINT_FILE
    url = path.read_text(encoding="utf-8").strip() if exists(path) else ""
    if hosts and redis.is_given:
        raise SettingsError(
            "REDIS_ADDRESS",
            both("để trống khi có THIDUA_HOSTS", "leave it empty when THIDUA_HOSTS is set"),
        )
    if commit_point_folder is not None:
        if hosts:
            raise SettingsError(
                "THIDUA_COMMIT_POINT_FOLDER",
                both(
                    "ba máy cần một kho S3; hãy để trống THIDUA_HOSTS, rồi chạy deploy/admin second-place với địa chỉ kho",
                    "three hosts need a bucket; empty THIDUA_HOSTS, and run deploy/admin second-place with the bucket's address",
                ),
            )
        parse_commit_point(url, commit_point_folder)
    if hosts and not url:
        raise HostsNotReadyError(
            both(
                f"THIDUA_HOSTS cần điểm chốt trong secrets/{COMMIT_POINT_FILE}, nếu không sẽ mất sự kiện khi chuyển máy",
                f"THIDUA_HOSTS needs a commit point in secrets/{COMMIT_POINT_FILE}, or a failover would lose events",
            )
        )
    if hosts and not exists(folder / FOUNDING / RECORD):
        raise HostsNotReadyError(
            both(
                "THIDUA_HOSTS cần các khóa của một sổ đã khởi tạo",
                "THIDUA_HOSTS needs the secrets of an initialised log",
            )
        )
    if not url:
        return
    BucketAddress.parse(url, f"secrets/{COMMIT_POINT_FILE}")
    if is_internal:
        raise SettingsError(
            "STORES_INTERNAL",
            both(
                "đặt là false để các dịch vụ đến được điểm chốt",
                "set it to false, so that the services can reach the commit point",
            ),
        )
