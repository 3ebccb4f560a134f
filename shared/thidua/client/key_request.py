"""
One-line key registration requests and their check codes.

The key's owner pastes the request into a message, and the person who registers the key reads the check code
back by telephone. A request that was replaced in transit has a different code.
"""

from dataclasses import dataclass
from hashlib import sha256
from typing import Final

from pydantic import ValidationError

from thidua.contracts import EventData, taken_by
from thidua.contracts.units import KeyRegisteredV2
from thidua.errors import MalformedError, RejectError, SignatureError
from thidua.language import both, concat
from thidua.signing import SigningKey, VerifyingKey, check_possession, possession_proof

MARK: Final = "thidua-key-1"
"""The prefix of a request line; origin, owner, key id, use, algorithm, public key and proof follow."""
_CODE_ALPHABET: Final = "ABCDEFGHJKLMNPQRSTUVWXYZ"
"""The alphabet of check codes. I and O are omitted because they look like digits."""
_CODE_LENGTH: Final = 12
_CODE_GROUP_SIZE: Final = 4


class KeyRequestError(RejectError):
    """The text is not a key registration request, or the request is not valid for this log."""

    remedy = both(
        f"Chép lại cả dòng bắt đầu bằng {MARK} trên phiếu khóa, hoặc dùng tệp do thidua keygen --owner in ra.",
        f"Copy the whole line that begins with {MARK} from the key's slip, or use the output of thidua keygen --owner.",
    )

    def __init__(self, expected: str, given: str) -> None:
        super().__init__(
            concat(
                both(
                    "dòng đăng ký khóa: cần",
                    "expected",
                    en_alone="the key's registration line: expected",
                ),
                " ",
                expected,
                "; ",
                both("có", "given"),
                f" {given}",
            )
        )


@dataclass(frozen=True, slots=True)
class KeyRequest:
    """A request to register a public key in the log *origin*, with proof of possession of the private key."""

    origin: str
    key: KeyRegisteredV2

    @classmethod
    def of(
        cls, key: SigningKey, *, origin: str, owner: str, kid: str, use: str = "sign"
    ) -> KeyRequest:
        """Build the registration request for *key*; raise :class:`KeyRequestError` if a name is invalid."""
        public = key.verifying_key
        proof = possession_proof(key, origin, kid)
        return cls(
            origin, _validate_key_fields(owner, kid, use, public.alg.value, public.spki, proof)
        )

    @classmethod
    def read(cls, text: str, origin: str) -> KeyRequest:
        """
        Parse a key registration request, ignoring line breaks that were added in transit.

        Raises :class:`KeyRequestError` unless the request is signed by the key itself for the log *origin*.
        """
        mark, *fields = text.split() or [""]
        if mark != MARK or len(fields) != len(KeyRegisteredV2.model_fields) + 1:
            raise KeyRequestError(f"{MARK} …", ascii(text.strip()[:40]))
        request_origin, *rest = fields
        if request_origin != origin:
            raise KeyRequestError(origin, ascii(request_origin[:80]))
        request = cls(request_origin, _validate_key_fields(*rest))
        key = request.key
        try:
            check_possession(key.proof, VerifyingKey.from_spki(key.spki, key.alg), origin, key.kid)
        except (MalformedError, SignatureError) as error:
            raise KeyRequestError(
                both("khóa tự ký", "signed by the key itself"), error.given
            ) from None
        return request

    @property
    def line(self) -> str:
        """The request serialised as one line of text."""
        key = self.key
        fields = (key.owner, key.kid, key.use, key.alg, key.spki, key.proof)
        return " ".join((MARK, self.origin, *fields))

    @property
    def check_code(self) -> str:
        """
        A twelve-letter digest of the key registration request, which two people compare by telephone.

        It covers every field except the proof of possession.
        """
        key = self.key
        fields = (MARK, self.origin, key.owner, key.kid, key.use, key.alg, key.spki)
        number = int.from_bytes(sha256("\n".join(fields).encode()).digest())
        letters = ""
        for _ in range(_CODE_LENGTH):
            number, letter = divmod(number, len(_CODE_ALPHABET))
            letters += _CODE_ALPHABET[letter]
        return "-".join(
            letters[start : start + _CODE_GROUP_SIZE]
            for start in range(0, _CODE_LENGTH, _CODE_GROUP_SIZE)
        )

    def data_by(self, source: str) -> EventData:
        """
        Return the event data that registers the requested public key.

        The argument *source* is the publisher that will send the event. If an authority registers a signing
        key, version 1 of the event is used, since it has all the necessary fields.
        """
        use_version_1 = source.startswith("/authorities/") and self.key.use == "sign"
        return taken_by(self.key, 1) if use_version_1 else self.key


def _validate_key_fields(
    owner: str, kid: str, use: str, alg: str, spki: str, proof: str
) -> KeyRegisteredV2:
    fields = {"owner": owner, "kid": kid, "use": use, "alg": alg, "spki": spki, "proof": proof}
    try:
        return KeyRegisteredV2.model_validate(fields)
    except ValidationError as error:
        first = error.errors(include_url=False, include_context=False)[0]
        name = str(first["loc"][0])
        raise KeyRequestError(f"{name}: {first['msg']}", ascii(fields[name][:80])) from None
