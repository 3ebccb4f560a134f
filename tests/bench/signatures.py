"""The CPU time of verifying a signature, which the benchmark uses as the measure of a machine's speed."""

import time

from thidua.client.door_client import Publisher
from thidua.contracts.units import ReportSubmitted
from thidua.signing import Algorithm, SigningKey, parse_jws

_SAMPLES_PER_ALGORITHM = 25


def sample_signatures():
    """Return signed events with their public keys. As in the part ``peers``, half use each algorithm."""
    samples = []
    for algorithm in (Algorithm.EDDSA, Algorithm.ES256):
        key = SigningKey.generate(algorithm)
        publisher, public_key = Publisher("bench", "/units/AA", "AA/1", key), key.verifying_key
        for _ in range(_SAMPLES_PER_ALGORITHM):
            signed = publisher.sign(ReportSubmitted.TYPE, "BVHTTDL/BGPB/2020", {"unit": "AA"})
            samples.append((parse_jws(signed), public_key))
    return samples


def verification_us(signatures):
    """Return the mean CPU microseconds to verify one of the pairs of a signed event and its key."""
    began = time.process_time()
    for jws, key in signatures:
        jws.verify(key)
    return (time.process_time() - began) / len(signatures) * 1e6
