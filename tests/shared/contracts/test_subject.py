"""The parts of a registry's and a cycle's subject."""

import pytest

from thidua.contracts.subject import parse_subject


def test_a_cycle_has_an_authority_a_cluster_and_a_year():
    subject = parse_subject("BVHTTDL/BGPB/2020")
    assert subject.is_cycle
    assert (subject.authority, subject.cluster, subject.year) == ("BVHTTDL", "BGPB", 2020)
    assert subject.cluster_path == "BVHTTDL/BGPB"


@pytest.mark.parametrize("part", ["cluster", "cluster_path", "year"])
def test_a_registry_has_only_an_authority(part):
    subject = parse_subject("BVHTTDL")
    assert not subject.is_cycle
    assert subject.authority == "BVHTTDL"
    with pytest.raises(ValueError, match="not the subject of a cycle"):
        getattr(subject, part)
