"""What an auditor is told when the log names a newer checkpoint key than the one that she trusts."""

from pathlib import Path
from typing import Final

from thidua.audit.caveats import Caveat, Severity
from thidua.language import Bilingual, both
from thidua.tlog.log_keys import is_superseded, read_log_keys
lazy from thidua.tlog.notes import NoteKey

# The newer fingerprint is deliberately left out: one that comes from the archive proves nothing.
NEWER_KEY: Final = Bilingual(
    "sổ nêu một mã nhận dạng mới hơn; mã cũ không loại được bản do người giữ khóa cũ lập. Hãy xin biên bản mới từ cơ quan chủ trì, không lấy mã từ trang web, rồi kiểm tra lại",
    "the log names a newer key fingerprint, and yours cannot rule out a copy by a holder of the old keys. Get the new one from the authority, never from the site, and verify again",
)


def find_newer_key(folder: Path, trusted: NoteKey) -> Caveat | None:
    """Return a finding if the archive in *folder* lists a key after the *trusted* one."""
    if not is_superseded(trusted, read_log_keys(folder)):
        return None
    summary = both(*(f"{text[0].upper()}{text[1:]}." for text in NEWER_KEY))
    severity = Severity.INCONCLUSIVE
    return Caveat("newer-fingerprint", "V03", None, *NEWER_KEY, (), severity, summary=summary)
