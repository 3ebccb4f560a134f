"""The bucket client, and the batches that the commit point stores with it."""

import pytest

from thidua.errors import SettingsError
from thidua_server.service.bucket import Bucket, BucketAddress, BucketUnavailableError
from thidua_server.service.commit_point import Batch, CommitPoint, CommitPointError


def test_a_url_gives_the_endpoint_the_folder_and_the_unescaped_keys():
    url = "https://AK:se%2Fcret@s3.example.vn:9000/so-thi-dua/tinh/p0/?region=hn&ca_file=/ca.pem"
    address = BucketAddress.parse(url, "URL")

    assert address == BucketAddress(
        "so-thi-dua", "tinh/p0", "https://s3.example.vn:9000", "AK", "se/cret", "hn", "/ca.pem"
    )
    assert str(address) == "https://s3.example.vn:9000/so-thi-dua/tinh/p0"
    assert "cret" not in repr(address)


@pytest.mark.parametrize(
    "url",
    [
        "s3://AK:hunter2@bucket/folder",
        "https://s3.example.vn/bucket?hunter2",
        "https://AK:hunter2@s3.example.vn",
        "https://AK:hunter2/x@s3.example.vn/bucket",
        "https://AK:hunter2@s3.example.vn:port/bucket",
        "https://AK:hunter2@s3.example.vn/bucket?regoin=hn",
    ],
)
def test_an_invalid_url_names_the_setting_but_not_the_secret(url):
    with pytest.raises(SettingsError, match="THIDUA_X") as raised:
        BucketAddress.parse(url, "THIDUA_X")
    assert "hunter2" not in str(raised.value)


def test_an_object_is_created_once_and_never_overwritten(bucket):
    assert (bucket.read("a"), bucket.size("a")) == (None, None)
    assert [bucket.create("a", content) for content in (b"", b"second")] == [True, False]
    assert (bucket.read("a"), bucket.size("a")) == (b"", 0)


def test_a_missing_bucket_is_an_error_and_not_an_empty_one(s3_endpoint):
    missing = Bucket(BucketAddress.parse(f"http://key:secret@{s3_endpoint}/misspelt", "URL"))
    with pytest.raises(BucketUnavailableError, match="NoSuchBucket"):
        missing.read("log.json")
    missing.close()


def test_the_first_writer_of_a_position_decides_what_it_holds(bucket):
    store, first = CommitPoint(bucket, "a/p0"), Batch(1, (b"a", b"b"), {"units": 5})

    assert store.commit(first) == store.commit(Batch(1, (b"c",))) == first


@pytest.mark.parametrize("after", [0, 1, 1500, 2499, 2500, 2501, 3000])
def test_reading_may_start_in_the_middle_of_a_batch(bucket, after):
    store, entries = CommitPoint(bucket, "a/p0"), tuple(b"%d" % n for n in range(1, 2502))
    store.commit(Batch(1, entries[:2500]))
    store.commit(Batch(2501, entries[2500:]))

    assert tuple(raw for batch in store.batches(after) for raw in batch.entries) == entries[after:]


def test_a_deleted_batch_is_named(bucket):
    store = CommitPoint(bucket, "a/p0")
    store.commit(Batch(1, (b"a",)))
    store.commit(Batch(3, (b"c",)))

    with pytest.raises(CommitPointError, match="log/000000000002 is missing"):
        list(store.batches())


@pytest.mark.parametrize("cut", [slice(-2), slice(1, None), slice(0)])
def test_a_damaged_batch_is_rejected(cut):
    with pytest.raises(CommitPointError, match="damaged"):
        Batch.from_bytes(1, Batch(1, (b"a", b"b")).to_bytes()[cut])


def test_a_bucket_serves_one_log(bucket):
    assert CommitPoint(bucket, "a/p0").set_up() == CommitPoint(bucket, "a/p0").set_up()
    with pytest.raises(CommitPointError, match="another log: a/p0"):
        CommitPoint(bucket, "b/p0").set_up()


def test_the_probe_rejects_a_server_that_ignores_the_condition(bucket):
    def drop_condition(params, **_):
        del params["IfNoneMatch"]

    bucket._client.meta.events.register("provide-client-params.s3.PutObject", drop_condition)
    with pytest.raises(CommitPointError, match="overwrites"):
        CommitPoint(bucket, "a/p0").probe()
    assert not list(bucket.names())
