"""A witness that signs with two keys, as during a key rotation; it runs in a container next to the archive."""

import sys
from http import HTTPStatus
from pathlib import Path
from typing import override

from thidua.cli.witness import witness_server
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import COSIGNATURE, NoteKey, NoteSigner
from thidua.tlog.witness import Answer, Witness, read_request

NAME = "thidua.test/cosigner"
PORT = 7390


class WitnessOfTwoKeys(Witness):
    """A witness that adds a second signature line from another key with the same name."""

    other = NoteSigner(NAME, SigningKey.generate(Algorithm.EDDSA), COSIGNATURE)

    @override
    def add_checkpoint(self, request: bytes, *, now: int) -> Answer:
        """Return the normal response, with the other key's signature line placed first."""
        answer = super().add_checkpoint(request, now=now)
        if answer.status is not HTTPStatus.OK:
            return answer
        _, _, checkpoint = read_request(request)
        return answer._replace(body=self.other.line(checkpoint.text, time=now) + answer.body)


def main() -> None:
    """Print the witness key for the policy, then serve until killed."""
    log = NoteKey.parse(sys.argv[1])
    signer = NoteSigner(NAME, SigningKey.generate(Algorithm.EDDSA), COSIGNATURE)
    witness = WitnessOfTwoKeys(signer, {log.name: log}, Path("/tmp"))
    print(signer.public.vkey, flush=True)
    witness_server(witness, "0.0.0.0", PORT).serve_forever()


if __name__ == "__main__":
    main()
