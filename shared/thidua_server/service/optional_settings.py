"""
The features that a process turns off, instead of refusing to start, when one of their settings is invalid.

Every setting that is not listed here stops the process: those of access, limits, keys, stores, the commit point
and the witnesses protect the log, so that running without them is worse than not running.
"""

from collections.abc import Callable, Mapping, MutableMapping
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Final

import structlog

from thidua.errors import SettingsError

log = structlog.get_logger(__name__)


@dataclass(frozen=True, slots=True)
class Feature:
    """
    An optional feature; the names of its settings omit ``THIDUA_``.

    Turning it off unsets the invalid setting and applies ``off``, in which an empty value unsets a setting.
    """

    vi: str
    en: str
    settings: str
    off: Mapping[str, str] = field(default_factory=dict)


FEATURES: Final = {
    "backups": Feature(
        "sao lưu tự động",
        "scheduled backups",
        "BACKUP_HOURS BACKUP_KEEP_DAYS BACKUP_KEEP_WEEKS BACKUP_KEEP_MONTHS BACKUP_RESERVE VAULT_BACKUP_DIR",
        # The default retention could delete backups that the operator meant to keep.
        {"BACKUP_HOURS": "0"},
    ),
    "extra-backups": Feature(
        "sao lưu bổ sung", "extra backups", "BACKUP_EXTRA_MINUTES", {"BACKUP_EXTRA_MINUTES": "0"}
    ),
    "backup-bucket": Feature(
        "chép bản sao lưu lên kho S3", "copying backups to the bucket", "BACKUP_BUCKET_URL"
    ),
    "mail": Feature(
        "gửi thư",
        "mail",
        "SMTP_URL MAIL_FROM MAIL_PREVIEW MAIL_QUIET_SECONDS PUBLIC_URL",
        {"SMTP_URL": "", "MAIL_FROM": "", "MAIL_PREVIEW": ""},
    ),
    "webhooks": Feature("webhook", "webhooks", "WEBHOOKS"),
    "private-roots": Feature(
        "chứng thư riêng cho thư và webhook",
        "the private certificates for mail and webhooks",
        "NOTIFICATION_ROOTS",
    ),
    # SMTP_URL is tried as a setting of mail first, and ends up here if an alert has to be mailed.
    "alerts": Feature(
        "cảnh báo", "alerts", "ALERTS PROCESS_URLS INSIDE_COMPOSE SMTP_URL", {"ALERTS": ""}
    ),
    "evidence": Feature(
        "nhận và tải tệp kiểm chứng",
        "uploads and downloads of evidence",
        "EVIDENCE_BUCKET EVIDENCE_MAX_BYTES EVIDENCE_QUOTA EVIDENCE_TYPES EVIDENCE_SCAN EVIDENCE_DAYS SIGNATURE_ROOTS",
        # A file must not be accepted unscanned, nor get a verdict without the trusted roots.
        {"EVIDENCE_FOLDER": ""},
    ),
    "trimming": Feature("cắt bớt sổ trong Redis", "trimming the log in Redis", "REDIS_ENTRIES"),
    "tracing": Feature("truy vết", "tracing", "OTLP_ENDPOINT TRACE_SHARE", {"OTLP_ENDPOINT": ""}),
    "logo": Feature("biểu trưng", "the logo", "SITE_LOGO"),
    "contact": Feature("thông tin liên hệ", "the contact line", "SITE_CONTACT"),
    "verifier": Feature(
        "đường dẫn đến công cụ kiểm tra", "the link to the verifier", "VERIFIER_URL"
    ),
    "voting-links": Feature(
        "đường dẫn đến trang bỏ phiếu", "links to the voting page", "VOTING_PAGE"
    ),
    "log-level": Feature("mức nhật ký tùy chọn", "the chosen log level", "LOG_LEVEL"),
}


@dataclass(frozen=True, slots=True)
class Rejection:
    """An invalid setting, the key in ``FEATURES`` of what was turned off because of it, and the mistake."""

    setting: str
    feature: str
    reason: str


_REJECTIONS: Final[ContextVar[tuple[Rejection, ...]]] = ContextVar("rejections", default=())


def rejections() -> tuple[Rejection, ...]:
    """Return the settings that were rejected for the app that is being created."""
    return _REJECTIONS.get()


def create_without_invalid_features[App](
    create: Callable[[], App], environment: MutableMapping[str, str]
) -> App:
    """
    Call *create*, and again after turning off in *environment* each feature whose setting it rejects.

    Raise ``SettingsError`` for a setting that is not optional. The app's metrics report the others.
    """
    rejected: dict[tuple[str, str], Rejection] = {}
    while True:
        token = _REJECTIONS.set(tuple(rejected.values()))
        try:
            return create()
        except SettingsError as error:
            name = error.name.removeprefix("THIDUA_").removesuffix("_FILE")
            users = (key for key, feature in FEATURES.items() if name in feature.settings.split())
            if (key := next((key for key in users if (name, key) not in rejected), None)) is None:
                raise
            rejected[name, key] = Rejection(f"THIDUA_{name}", key, error.fault)
            log.error("setting_rejected", setting=error.name, feature=key, reason=error.fault)  # noqa: TRY400 - a traceback would not help the operator
            for setting, value in {name: "", **FEATURES[key].off}.items():
                environment[f"THIDUA_{setting}"] = value
                environment.pop(f"THIDUA_{setting}_FILE", None)
        finally:
            _REJECTIONS.reset(token)
