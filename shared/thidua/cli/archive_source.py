"""Access to the log archive named on the command line (a folder, a ZIP file or a URL), and to the keys that verify it."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Annotated, Final

import typer

from thidua.audit.internal_errors import InternalError, naming_internal_errors
from thidua.audit.verifying import Verified, policy_in
from thidua.audit.zip_archive import extract_archive
from thidua.cli.progress import progress_bar
from thidua.cli.terminal import echo
from thidua.errors import ThiduaError
from thidua.language import both, concat
from thidua.temporary import temporary_folder
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError, FileNotServedError
from thidua.tlog.key_fingerprint import (
    MistypedFingerprintError,
    find_policy,
    parse_key_fingerprint,
    require_fingerprint,
)
lazy from thidua.audit.download import (
    RemoteArchive,
    connect,  # only needed for a URL
)
lazy from thidua.cli.answers import identity  # only needed for a URL
lazy from thidua.network import Transport  # offline verification loads no HTTP client
lazy from thidua.tlog.policy import Policy

EXIT_FAILS: Final = 4
EXIT_NOT_CHECKED: Final = 9
_EXIT_UNAVAILABLE: Final = 7
_EXIT_INTERNAL: Final = 1

PolicyOption = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Tệp chính sách, nhận bằng đường khác: khóa của sổ, nhân chứng, số nhân chứng cần có, khóa gốc.",
            "Policy file, obtained through a separate channel: log key, witnesses, quorum, root key.",
        )
    ),
]
FingerprintOption = Annotated[
    str | None,
    typer.Option(
        help=both(
            "Mã nhận dạng sổ ghi trong biên bản lập sổ. Dùng thay --policy, hoặc để kiểm tệp đó.",
            "The key fingerprint from the paper record. It replaces --policy, or checks that file.",
        )
    ),
]
ReadTokenOption = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Tệp chứa mã xem, cho trang chỉ dành cho thành viên.",
            "File with a read token, for a members-only site.",
        )
    ),
]
_NO_TRUSTED_KEYS: Final = both(
    "cần --fingerprint hoặc --policy, lấy từ biên bản lập sổ; không tin khóa do chính kho lưu đưa ra",
    "give --fingerprint or --policy from the paper record; the archive's own keys are not trusted",
)
_WITNESSES_NOT_COVERED: Final = both(
    "Mã nhận dạng sổ không bao gồm nhân chứng (V04); hãy đối chiếu riêng khóa trong tệp chính sách với từng nhân chứng.",
    "The key fingerprint does not cover the witnesses (V04); compare their keys in the policy file with each witness separately.",
)


@dataclass(frozen=True, slots=True)
class TrustAnchor:
    """The keys that the user trusts for verifying an archive, given as a policy file, a key fingerprint, or both."""

    policy_file: Path | None
    fingerprint: str | None

    @classmethod
    def from_options(cls, policy_file: Path | None, fingerprint: str | None) -> TrustAnchor:
        """Parse the options; raise a usage error if both are missing or the fingerprint is mistyped."""
        if fingerprint is None:
            if policy_file is None:
                raise typer.BadParameter(_NO_TRUSTED_KEYS)
            return cls(policy_file, None)
        try:
            return cls(policy_file, parse_key_fingerprint(fingerprint))
        except MistypedFingerprintError as error:
            message = concat(error, ". ", error.remedy)
            raise typer.BadParameter(message, param_hint="--fingerprint") from None

    def policy(self, folder: Path, find: Callable[[str], Policy]) -> Policy:
        """
        Return the trust policy with which to verify the archive in *folder*.

        Without a policy file, *find* returns those of the archive's own keys that match the user's fingerprint.
        """
        if self.policy_file is None:
            return find(self.fingerprint or "")
        policy = policy_in(self.policy_file, folder)
        if self.fingerprint is not None:
            require_fingerprint(policy, self.fingerprint)
            if policy.witnesses:
                echo(_WITNESSES_NOT_COVERED, err=True)
        return policy


@contextmanager
def exit_on_archive_error() -> Iterator[None]:
    """Print an error and exit with 4 if the archive is wrong, 7 if it is away, 9 if it is unchecked, or 1 if this program failed."""
    try:
        with naming_internal_errors():
            yield
    except ThiduaError as error:
        echo(concat(error, "\n", error.printed_advice()), err=True)
        code = EXIT_FAILS if isinstance(error, ArchiveFaultError) else EXIT_NOT_CHECKED
        if isinstance(error, FileNotServedError):
            code = _EXIT_UNAVAILABLE
        elif isinstance(error, InternalError):
            code = _EXIT_INTERNAL
        raise typer.Exit(code) from None


def verdict_exit_code(verified: Verified) -> int:
    """Return 4 for a log that fails, 9 if something is unchecked or a paper has not passed, and otherwise 0."""
    if verified.fails:
        return EXIT_FAILS
    if verified.passes:
        return 0
    return EXIT_NOT_CHECKED


def is_url(source: str) -> bool:
    """Return whether *source* is the address of a site."""
    return source.lower().startswith(("http://", "https://"))


@contextmanager
def open_archive(
    source: str, trust: TrustAnchor, read_token_file: Path | None
) -> Iterator[tuple[Path, Policy]]:
    """Yield the archive's folder and its policy. A ZIP file or a site is first copied to a temporary folder."""
    path = Path(source)
    if path.is_dir():
        yield path, trust.policy(path, partial(find_policy, path))
        return
    if not is_url(source) and not path.is_file():
        raise ArchiveUnreadableError(source, both("không phải thư mục", "is not a folder"))
    with TemporaryDirectory(prefix="thidua-archive-", dir=temporary_folder()) as name:
        folder = Path(name)
        if is_url(source):
            yield folder, copy_archive(source, folder, trust, read_token_file)[0]
        else:
            extract_archive(path, folder)
            yield folder, trust.policy(folder, partial(find_policy, folder))


def copy_archive(
    url: str, folder: Path, trust: TrustAnchor, read_token_file: Path | None
) -> tuple[Policy, int]:
    """Create or update a complete copy of the archive at *url*; return its policy and its number of entries."""
    with connect_to_site(url, read_token_file) as remote:
        policy = trust.policy(folder, remote.find_policy)
        size = remote.copy_log(folder, policy, progress_bar(both("Tải về", "downloading")))
        remote.copy_notes(folder, size)
        remote.renew_notes(folder, policy.log)
    return policy, size


def connect_to_site(
    url: str, read_token_file: Path | None
) -> AbstractContextManager[RemoteArchive]:
    """Open the log archive at *url*. If the URL has no path, ``/archive/`` is assumed."""
    address = url.rstrip("/")
    has_path = "/" in address.partition("://")[2]
    proof = identity(read_token_file=read_token_file).proof()
    return connect(
        address if has_path else f"{address}/archive", Transport(proof.verify), proof.auth
    )
