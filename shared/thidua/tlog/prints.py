"""
Fingerprints (SHA-256 hashes) of the read models at a log position, which the operator publishes as a signed note.

Each line is ``<name>-<version> <sha256>``. Notes written before read models had versions have ``<name>
<sha256>``. A note does not name the software release that wrote it. The release is found by comparing the
note's versions with the known versions of each release.
"""

import json
import re
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cache
from importlib.resources import files
from typing import Final, NamedTuple

from thidua.language import Bilingual
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.notes import NoteKey, NoteSigner, read_note
from thidua.tlog.release_ranges import last_releases

FOLDER: Final = "fingerprints"
_TITLE: Final = "read-models"
# A release that predates versions parses a versioned line as an unknown read model, which is the right
# outcome.
_LINE: Final = re.compile(r"([a-z][a-z0-9_-]{0,60}?)(?:-([0-9]{1,6}-[0-9a-f]{16}))? ([0-9a-f]{64})")
_POSITION: Final = re.compile(r"0|[1-9][0-9]{0,15}")
RELEASES: Final = "releases.json"
"""The name of the data file that :func:`releases` reads, in this package."""


@cache
def releases() -> Mapping[str, Mapping[str, str]]:
    """Return the read-model versions of each software release, omitting releases that changed no read model."""
    versions: dict[str, dict[str, str]] = json.loads(
        files("thidua.tlog").joinpath(RELEASES).read_bytes()
    )
    return versions


@dataclass(frozen=True, slots=True)
class PublishedPrints:
    """
    The published SHA-256 hash (fingerprint) of each read model's content at one log position.

    ``origin`` names the log. ``versions`` identifies the code that built each model, such as ``1-0f6e…``: a
    number that is incremented when the model's meaning changes, and a digest of its columns. A model without
    a version was published before versions were introduced.
    """

    origin: str
    position: int
    prints: Mapping[str, str]
    versions: Mapping[str, str] = field(default_factory=dict)

    @property
    def release(self) -> str | None:
        """
        The software release that has exactly these read models and versions, or ``None`` if no known release does.

        The match must be exact. Otherwise an operator could hide a wrong figure by omitting a read model or
        by claiming a different version for it.
        """
        if self.prints.keys() != self.versions.keys():
            return None
        return next(
            (
                name
                for name, release_versions in releases().items()
                if release_versions == self.versions
            ),
            None,
        )

    @property
    def path(self) -> str:
        """The path, within the archive, of the file that publishes these read-model hashes."""
        return f"{FOLDER}/{self.position:012d}"

    @property
    def text(self) -> str:
        """The read-model hashes formatted as the text that is signed and published."""
        lines = "".join(
            f"{name}{self._version_suffix(name)} {value}\n"
            for name, value in sorted(self.prints.items())
        )
        return f"{self.origin}\n{_TITLE}\n{self.position}\n{lines}"

    def _version_suffix(self, name: str) -> str:
        return f"-{self.versions[name]}" if name in self.versions else ""

    def signed(self, signer: NoteSigner) -> str:
        """Sign the read-model hashes and return the content of the file to publish."""
        return signer.as_note(self.text)


def read_prints(note: bytes | str, key: NoteKey) -> PublishedPrints:
    """Parse a published file of read-model hashes; raise :class:`ArchiveFaultError` unless *key* signed it."""
    text, signatures = read_note(note, FOLDER)
    matching = [
        signature
        for signature in signatures
        if (signature.name, signature.key_id) == (key.name, key.id)
    ]
    if not matching:
        raise ArchiveFaultError(FOLDER, f"a signature of {key.name}", "none")
    for signature in matching:
        key.check(text, signature.payload)
    origin, title, position, *lines = [*text[:-1].split("\n"), "", "", ""][: text.count("\n") or 3]
    matches = [match for line in lines if (match := _LINE.fullmatch(line))]
    if (origin, title) != (key.name, _TITLE) or not _POSITION.fullmatch(position):
        raise ArchiveFaultError(FOLDER, "origin, read-models, position", ascii(text[:80]))
    if len(matches) != len(lines):
        raise ArchiveFaultError(FOLDER, "a name and 64 hex digits a line", "another line")
    for name, count in Counter(match[1] for match in matches).items():
        if count > 1:
            raise ArchiveFaultError(FOLDER, f"{name} once", f"{count} times")
    prints = {match[1]: match[3] for match in matches}
    versions = {match[1]: match[2] for match in matches if match[2] is not None}
    return PublishedPrints(origin, int(position), prints, versions)


class Compared(NamedTuple):
    """The result of comparing published and recomputed read-model hashes: the models that match, differ or cannot be compared."""

    equal: tuple[str, ...]
    differing: tuple[str, ...]
    unlike: Mapping[str, Bilingual]


def compare(
    published: PublishedPrints, rebuilt: Mapping[str, str], versions: Mapping[str, str]
) -> Compared:
    """
    Compare the published hash of each read model with the hash that the verifier recomputed from the log.

    The argument *rebuilt* holds the recomputed hashes, and *versions* the version of each rebuilt model. A
    model is reported as different only if both sides have the same version. If no version was published,
    equal hashes still prove equal rows. Unequal hashes then prove nothing, because the code may have changed.
    A model that was added after the publishing release is not reported as missing.
    """
    equal: list[str] = []
    differing: list[str] = []
    unlike: dict[str, Bilingual] = {}
    release = published.release
    names = published.prints.keys() if release else {*published.prints, *rebuilt}
    for name in sorted(names):
        published_version, local_version = published.versions.get(name), versions.get(name)
        if name not in published.prints:
            unlike[name] = Bilingual("chỉ phiên bản này có", "in this release only")
        elif name in rebuilt and (published_version is None or published_version == local_version):
            if published.prints[name] == rebuilt[name]:
                equal.append(name)
            elif published_version is None:
                unlike[name] = Bilingual(
                    f"khác, nhưng bản công bố không nêu phiên bản, ở đây là bản {local_version}",
                    f"differs, but was published without its version; here it is {local_version}",
                )
            else:
                differing.append(name)
        else:
            unlike[name] = _reason_model_is_not_comparable(
                release, published_version, local_version
            )
    return Compared(tuple(equal), tuple(differing), unlike)


def _reason_model_is_not_comparable(
    release: str | None, published_version: str | None, local_version: str | None
) -> Bilingual:
    """Return the reason why a published read model cannot be compared with the one that this software release builds."""
    if release is None:
        if local_version is None:
            return Bilingual("chỉ bản công bố có", "published only")
        return Bilingual(
            f"công bố theo bản {published_version}, ở đây là bản {local_version}",
            f"published as version {published_version}, here it is {local_version}",
        )
    last = last_releases().get(release, release)
    if local_version is None:
        return Bilingual(f"không còn từ sau bản {last}", f"gone since release {last}")
    return Bilingual(
        f"cột hoặc ý nghĩa đã đổi từ sau bản {last}",
        f"columns or meaning changed since release {last}",
    )
