"""A test log with personal-data commitments, and the disclosures that open them."""

from dataclasses import dataclass, field
from datetime import date
from pathlib import Path
from typing import Any

from tests.reporting.entries import AUTHORITY, CYCLE, MINISTRY, Entries, unit
from tests.reporting.year import founding
from thidua.audit.disclosed import DisclosedTo, RowFound, hold
from thidua.audit.findings import Findings
from thidua.client.personal_data import DisclosedRow, Disclosure, commit, read_disclosure
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.signing import Algorithm, SigningKey
from thidua.signing.base64url import encode_base64url
from thidua.tlog.writing import TileWriter

ORIGIN = "sandbox/test/p0"
NAMES = {"LCA": "Nguyễn Thị Sông Hương", "HGI": "Trần Văn Núi Đôi"}
SALTS = {"LCA": bytes(range(32)), "HGI": bytes(range(32, 64))}
REFS = {"LCA": encode_base64url(b"LCA" + bytes(13)), "HGI": encode_base64url(b"HGI" + bytes(13))}
UNDER = {"LCA": AUTHORITY, "HGI": CYCLE}
KEYS = {code: SigningKey.generate(Algorithm.EDDSA) for code in ("LCA", "HGI", AUTHORITY)}


def commitment(code: str) -> str:
    """Return the commitment that the log contains for a unit's person."""
    return commit(SALTS[code], REFS[code], NAMES[code])


def row(code: str = "LCA", **changed: Any) -> DisclosedRow:
    """Return the disclosure row that opens a unit's commitment, with the fields in *changed* overridden."""
    fields = {
        "ref": REFS[code],
        "unit": code,
        "subject": UNDER[code],
        "field": "name",
        "salt": encode_base64url(SALTS[code]),
        "value": NAMES[code],
        "commitment": commitment(code),
        "basis": "Điều 13 Luật 91/2025/QH15",
        "keep_until": date(2027, 12, 31),
    }
    return DisclosedRow.model_validate({**fields, **changed})


def erased(code: str) -> u.PersonalDataErased:
    """Return the event that erases a unit's commitment."""
    return u.PersonalDataErased(
        unit=code,
        commitment=commitment(code),
        cycle=CYCLE if code == "HGI" else None,
        ground="request",
        basis="Điều 14 Luật 91/2025/QH15",
    )


def token(*rows: DisclosedRow, by: str = "LCA", key: str | None = None, aud: str = ORIGIN) -> str:
    """Return a disclosure from *by*, signed with its own key or with *key*."""
    kind = "authorities" if by == AUTHORITY else "units"
    disclosure = Disclosure(
        v=1,
        aud=aud,
        by=f"/{kind}/{by}",
        to="Thanh tra",
        basis="QĐ 12/QĐ-TTr",
        rows=rows or (row(),),
    )
    return disclosure.signed(KEYS[key or by], f"{key or by}/pd")


@dataclass
class Persons:
    """
    A log with a registry, a delegate of Lào Cai (``delegate``) and a vote counter of Hà Giang (``counter``).

    ``hold`` writes the entries so far to an archive folder and verifies disclosures against it.
    """

    folder: Path
    log: Entries = field(default_factory=Entries)

    def __post_init__(self) -> None:
        """Build the log's entries."""
        self.log = Entries(at="2020-01-02 08:00")
        founding(self.log)
        for code, key in KEYS.items():
            owner = MINISTRY if code == AUTHORITY else unit(code)
            registered = u.KeyRegistered.model_validate(
                {
                    "kid": f"{code}/pd",
                    "owner": owner,
                    "alg": "EdDSA",
                    "spki": key.verifying_key.spki,
                    "proof": "A" * 86,
                }
            )
            self.log.publish_event(MINISTRY, registered)
        delegate = u.DelegateAppointed(
            unit="LCA",
            delegate="dai-dien-1",
            role_vi="Phó Giám đốc",
            commitment=commitment("LCA"),
            valid_from=date(2020, 1, 15),
        )
        self.log.publish_event(unit("LCA"), delegate)
        self.delegate = len(self.log.raw)
        counter = b.BoardMember(member="m-1", unit="HGI", head=True, commitment=commitment("HGI"))
        board = b.CountingBoardElected(conference="tong-ket", members=(counter,))
        self.log.publish_event(unit("LCH"), board)
        self.counter = len(self.log.raw)

    def erase(self, code: str) -> int:
        """Append the erasure of a unit's commitment and return its position."""
        self.log.publish_event(unit(code), erased(code))
        return len(self.log.raw)

    def hold(self, *tokens: str) -> tuple[Findings, tuple[RowFound, ...]]:
        """Verify signed disclosures against the log; return the findings and the valid rows."""
        folder = self.folder / f"{len(self.log.raw)}"
        writer = TileWriter(folder)
        writer.add([raw for _, raw in self.log.raw])
        writer.write()
        disclosures = [
            DisclosedTo(f"{n}.jws", *read_disclosure(signed.encode()))
            for n, signed in enumerate(tokens)
        ]
        findings = Findings()
        return findings, hold(disclosures, folder, len(self.log.raw), ORIGIN, findings)
