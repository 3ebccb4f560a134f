"""The command line of a person on duty: what is printed where, and what a script reads off the exit code."""

import json
import re

import pytest

from tests.shared.publishing.desk import AWAY, CommandResult, Desk
from tests.shared.publishing.pretend import KEY, ORIGIN
from tests.shared.server.browser.door import sealed
from tests.support.languages import assert_only
from thidua.cli.event_file import parse_events
from thidua.client.key_request import KeyRequest
from thidua.client.receipts import ReceiptClaims, parse_receipt, sign_receipt
from thidua.signing import Algorithm, SigningKey, check_possession, parse_jws

pytestmark = pytest.mark.slow

DOOR_KEY = SigningKey.generate(Algorithm.EDDSA)


def test_validate_names_every_fault_in_vietnamese_and_english_without_any_settings(
    desk: Desk,
) -> None:
    (desk.folder / "thidua.toml").unlink()
    data = {"unit": "soa", "summary": "Hoa\u0300", "evidence": "x", "nam": 1}
    told = desk.run("event", "validate", desk.event(subject="BNV", data=data, more=1), "--json")
    assert told.code == 3
    paths = [fault["path"] for fault in told.document["faults"]]
    assert {"/more", "/subject", "/data/unit", "/data/kind", "/data/evidence", "/data/nam"} <= {
        *paths
    }
    assert all(fault["detail_vi"] and fault["detail_en"] for fault in told.document["faults"])
    text = desk.run("event", "validate", desk.event(data={"unit": "SOA"}))
    assert (text.code, text.out.count("\n")) == (3, 1)
    assert text.out.startswith("/data/kind: thiếu trường này / Field required")


@pytest.mark.parametrize(
    ("changed", "told"),
    [
        ({"data": {"unit": "LCA", "kind": "yearly", "figures": {"khach": "12,5"}}}, 'viết "12.5"'),
        ({"data": {"unit": "LCA", "kind": "nam"}}, "cần một trong: 'half-year' hoặc 'yearly'"),
        (
            {
                "type": "thidua.units.access-granted.v1",
                "subject": "LCA",
                "data": {"unit": "LCA", "basis": "QĐ 12"},
            },
            "đây là mã đơn vị; ghi mã cơ quan chủ trì",
        ),
    ],
    ids=["a decimal comma", "a word of its own", "the unit as subject"],
)
def test_validate_says_what_to_write_instead(
    desk: Desk, changed: dict[str, object], told: str
) -> None:
    answer = desk.run("event", "validate", desk.event(**changed))
    assert answer.code == 3
    assert told in answer.out


def test_validate_says_that_the_form_is_right(desk: Desk) -> None:
    assert desk.run("event", "validate", desk.event()).code == 0
    told = desk.run("event", "validate", desk.events("a", "b"), "--json")
    assert told.document == {"schema_version": 1, "valid": True, "events": 2, "faults": []}


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("{", "không phải JSON"),
        ('{"a": 1.5}', "nhận được số thập phân"),
        ('{"a": 1, "a": 2}', "hai lần"),
        ("[]", "1 to 1000 events"),
        ("[1]", "expected an event"),
        ('{"a": 1}\n{"a": 1,}', "line 2: "),
        ('{"a": 1} {"a": 1}', "one event on each line"),
        ('{"a": "\\ud800"}', "/: "),
        pytest.param("[" * 500_000, "lồng nhau", id="too deep for the parser"),
        pytest.param('{"a":' * 5_000 + "1" + "}" * 5_000, "tối đa 64", id="parsed, but too deep"),
        ('{"events": []}', "events"),
    ],
)
def test_a_file_that_holds_no_event_is_named_in_one_message(
    desk: Desk, text: str, words: str
) -> None:
    path = desk.folder / "bad.json"
    path.write_text(text)
    for command in ("validate", "send", "sign"):
        told = desk.run("event", command, str(path))
        assert (told.code, told.out) == (3, ""), command
        assert words in told.err
        assert "Traceback" not in told.err


@pytest.mark.everyday("thidua event", "thidua outbox")
def test_send_prints_what_became_of_it_and_the_outbox_is_empty(desk: Desk) -> None:
    told = desk.run("event", "send", desk.event(), "--json")
    assert told.code == 0
    [event] = told.document["events"]
    assert (event["state"], event["answer"]["position"]) == ("recorded", 1)
    assert desk.run("outbox", "list", "--json").document["unsent"] == 0
    again = desk.run("event", "send", desk.event(), "--json")
    assert again.document["events"] == [event | {"repeat": True}]
    assert len(desk.door.log) == 1


def test_a_refusal_is_exit_3_some_refused_exit_8_and_the_reason_is_printed(desk: Desk) -> None:
    desk.door.wrong = {"e-1"}
    told = desk.run("event", "send", desk.event())
    assert told.code == 3
    assert "DEADLINE_PASSED" in told.out
    assert desk.run("event", "send", desk.events("e-1", "e-2"), "--keep-going").code == 8


def test_while_the_door_is_away_events_are_kept_and_sent_by_a_later_flush(desk: Desk) -> None:
    told = desk.send_in_outage(desk.events("a", "b"), "--keep-going")
    assert told.code == 7
    assert "outbox flush" in told.err
    listed = desk.run("outbox", "list")
    assert [line.split("\t")[1] for line in listed.out.splitlines()] == ["a", "b"]
    assert desk.run("outbox", "flush", "--url", AWAY).code == 7
    flushed = desk.run("outbox", "flush", "--json")
    assert (flushed.code, flushed.document["recorded"], flushed.document["unsent"]) == (0, 2, 0)
    assert desk.door.recorded("units") == ["a", "b"]


def test_what_can_never_enter_is_dropped_with_its_id_typed_again(desk: Desk) -> None:
    desk.door.never = {"a"}
    assert desk.run("event", "send", desk.events("a", "b"), "--keep-going").code == 8
    assert desk.run("outbox", "drop", "1").code == 2
    assert desk.run("outbox", "drop", "9", "--confirm", "a").code == 5
    assert desk.run("outbox", "drop", "1", "--confirm", "a").code == 0
    assert desk.run("outbox", "flush").code == 0
    assert desk.door.recorded("units") == ["b"]
    assert desk.run("outbox", "drop", "2", "--confirm", "b").code == 3


def test_recorded_is_said_only_of_what_stands_in_the_log_asked(desk: Desk) -> None:
    assert desk.run("event", "send", desk.event()).code == 0
    desk.door.forget(0)

    again = desk.run("event", "send", desk.event(), "--json")

    assert (again.code, again.document["events"][0]["state"]) == (3, "lost")
    assert desk.run("outbox", "flush", "--resend", "e-1").code == 0
    assert desk.door.recorded("units") == ["e-1"]
    away = desk.send_in_outage(desk.event(), "--json")
    assert (away.code, away.document["events"][0]["state"]) == (7, "signed")


def test_an_event_that_was_dropped_is_sent_when_it_is_sent_again(desk: Desk) -> None:
    assert desk.send_in_outage(desk.event()).code == 7
    assert desk.run("outbox", "drop", "1", "--confirm", "e-1").code == 0

    sent = desk.run("event", "send", desk.event())

    assert sent.code == 0
    assert desk.door.recorded("units") == ["e-1"]


def test_a_missing_setting_is_named_with_the_three_places(desk: Desk) -> None:
    (desk.folder / "thidua.toml").unlink()
    told = desk.run("event", "send", desk.event(), "--origin", ORIGIN)
    assert told.code == 2
    for place in ("--key-file", "THIDUA_KEY_FILE", "thidua.toml"):
        assert place in told.err


@pytest.mark.parametrize(
    ("name", "given"), [("origin", ""), ("origin", "p0"), ("source", "LCA"), ("kid", "LCA 1")]
)
def test_a_setting_that_no_log_would_take_is_named_before_anything_is_signed(
    desk: Desk, name: str, given: str
) -> None:
    settings = desk.folder / "thidua.toml"
    kept = [one for one in settings.read_text().splitlines() if not one.startswith(name)]
    settings.write_text("\n".join([*kept, f'{name} = "{given}"']))
    for words in (("event", "send", desk.event()), ("package", "make", "a.zip")):
        told = desk.run(*words)
        assert told.code == 2
        assert name in told.err
    assert desk.door.recorded("units") == []


def test_a_flag_stands_before_the_environment_and_that_before_the_files(
    desk: Desk, monkeypatch: pytest.MonkeyPatch
) -> None:
    user = desk.folder / "config" / "thidua" / "config.toml"
    user.parent.mkdir(parents=True)
    user.write_text('kid = "SOA/user"\nsource = "/units/USER"\n')

    def kid(*words: str) -> str:
        return parse_jws(desk.run("event", "sign", desk.event(), *words).out.strip()).kid

    assert kid() == "SOA/1"
    monkeypatch.setenv("THIDUA_KID", "SOA/env")
    assert kid() == "SOA/env"
    assert kid("--kid", "SOA/flag") == "SOA/flag"
    monkeypatch.delenv("THIDUA_KID")
    project = desk.folder / "thidua.toml"
    project.write_text(project.read_text().replace('kid = "SOA/1"\n', ""))
    assert kid() == "SOA/user"


@pytest.mark.parametrize("text", ['kidd = "x"', "kid = 7", "kid = "])
def test_a_settings_file_with_a_wrong_line_is_named(desk: Desk, text: str) -> None:
    (desk.folder / "thidua.toml").write_text(text)
    told = desk.run("outbox", "list")
    assert told.code == 2
    assert "thidua.toml" in told.err


@pytest.mark.parametrize("path", [r"C:\Users\Lan\lca.pem", r"C:\temp\new.pem"])
def test_a_windows_path_in_double_quotes_is_shown_as_it_has_to_be(desk: Desk, path: str) -> None:
    settings = desk.folder / "thidua.toml"
    settings.write_text(f'origin = "a/bc"\nsource = "/units/SOA"\nkey_file = "{path}"\n')
    told = desk.run("outbox", "list")
    assert told.code == 2
    assert f"key_file = '{path}'" in told.err

    right = told.err.splitlines()[-1].partition(":  ")[2]
    settings.write_text(f'origin = "a/bc"\nsource = "/units/SOA"\n{right}\n')
    assert desk.run("outbox", "list").code == 0


def test_settings_saved_by_notepad_as_unicode_are_read(desk: Desk) -> None:
    settings = desk.folder / "thidua.toml"
    settings.write_bytes(settings.read_text().encode("utf-16"))
    assert desk.run("event", "send", desk.event()).code == 0


def test_a_key_file_that_is_none_is_named(desk: Desk) -> None:
    (desk.folder / "soa.pem").write_text("-----BEGIN PRIVATE KEY-----")
    told = desk.run("event", "send", desk.event())
    assert told.code == 2
    assert "cần khóa riêng dạng PEM, không mã hóa" in told.err
    assert desk.run("event", "send", desk.event(), "--key-file", "no.pem").code == 2


def test_a_new_key_is_proven_and_never_written_over_another(desk: Desk) -> None:
    told = desk.run("keygen", "new.pem", "--kid", "SOA/2", "--origin", ORIGIN)
    shown = json.loads(told.out)
    key = SigningKey.from_pem((desk.folder / "new.pem").read_bytes())
    check_possession(shown["proof"], key.verifying_key, ORIGIN, "SOA/2")
    assert (desk.folder / "new.pem").stat().st_mode & 0o077 == 0
    assert desk.run("keygen", "new.pem", "--kid", "SOA/2", "--origin", ORIGIN).code == 2


def rotate(desk: Desk, *words: str) -> CommandResult:
    return desk.run("key", "rotate", "new.pem", "--new-kid", "SOA/2", "--authority", "BNV", *words)


def test_the_old_key_is_used_until_the_log_has_recorded_the_new_one(desk: Desk) -> None:
    settings = (desk.folder / "thidua.toml").read_text()
    desk.run("event", "send", desk.event())
    faults = iter([None, None, None, None, "lost"])
    desk.door.fault = lambda: next(faults, None)
    assert rotate(desk).code == 7
    assert (desk.folder / "thidua.toml").read_text() == settings

    assert rotate(desk).code == 0

    changed = (desk.folder / "thidua.toml").read_text()
    assert 'kid = "SOA/2"' in changed
    assert "# ours" in changed
    assert (desk.folder / "soa.pem").exists()
    assert [kid for _, kid, _ in desk.door.log] == ["SOA/1", "SOA/1"]
    said = desk.door.said[desk.door.log[-1][0]]["data"]
    new = SigningKey.from_pem((desk.folder / "new.pem").read_bytes())
    check_possession(said["proof"], new.verifying_key, ORIGIN, "SOA/2")
    assert said["heads"] == [{"service": "units", "seq": 1, "hash": desk.door.log[0][0]}]
    assert desk.run("event", "send", desk.event(id="e-2")).code == 0
    assert desk.door.log[-1][1] == "SOA/2"


def test_sending_and_changing_the_key_once_more_says_nothing_twice(desk: Desk) -> None:
    event = desk.event()
    for _ in range(2):
        assert desk.run("event", "send", event).code == 0
        rotate = ("key", "rotate", "soa-2.pem", "--new-kid", "SOA/2", "--authority", "BNV")
        assert desk.run(*rotate).code == 0
    assert len(desk.door.log) == 2


def test_a_key_is_not_handed_over_while_the_old_one_has_something_to_say(desk: Desk) -> None:
    desk.send_in_outage(desk.event())
    assert rotate(desk, "--url", AWAY).code == 7
    assert desk.run("outbox", "list", "--json").document["unsent"] == 1


def seal(desk: Desk, passphrase: str) -> None:
    """Put the desk's key under a passphrase, as the browser does."""
    path = desk.folder / "soa.pem"
    path.write_bytes(sealed(SigningKey.from_pem(path.read_bytes()), passphrase))


def test_a_key_under_a_passphrase_signs_once_that_is_given_and_never_by_a_flag(desk: Desk) -> None:
    seal(desk, "bốn từ dễ nhớ")
    kept = desk.folder / "words"
    kept.write_text("ba từ\n", encoding="utf-8")
    with (desk.folder / "thidua.toml").open("a") as settings:
        settings.write('key_passphrase_file = "words"\n')

    wrong = desk.run("event", "send", desk.event())
    assert (wrong.code, desk.door.log) == (2, [])
    assert "sai câu mật khẩu" in wrong.err
    kept.write_text("bốn từ dễ nhớ\n", encoding="utf-8")
    assert desk.run("event", "send", desk.event()).code == 0


@pytest.mark.everyday("thidua key")
def test_a_further_key_is_registered_by_its_line_once_its_code_was_compared(desk: Desk) -> None:
    key = SigningKey.generate(Algorithm.ES256)
    told = {"owner": "/units/SOA", "kid": "SOA/van-thu", "use": "prepare"}
    request = KeyRequest.of(key, origin=ORIGIN, **told)
    register = ("key", "register", request.line, "--authority", "BNV")

    assert desk.run(*register).code != 0
    assert desk.door.log == []
    done = desk.run(*register, "--compared")

    assert done.code == 0
    assert request.check_code in done.err
    said = desk.door.said[desk.door.log[-1][0]]
    assert (said["type"], said["subject"]) == ("thidua.units.key-registered.v2", "BNV")
    assert said["data"] == {
        **told,
        "alg": "ES256",
        **{n: said["data"][n] for n in ("spki", "proof")},
    }
    assert desk.run(*register, "--compared").code == 0
    assert len(desk.door.log) == 1


@pytest.mark.parametrize(
    ("language", "words"),
    [
        ("", "ký / signs\tmã kiểm tra / check code"),
        ("vi", "ký\tmã kiểm tra"),
        ("en", "signs\tcheck code"),
    ],
)
def test_the_check_code_is_shown_in_the_chosen_language(
    desk: Desk, language: str, words: str
) -> None:
    key = SigningKey.generate(Algorithm.ES256)
    request = KeyRequest.of(key, origin=ORIGIN, owner="/units/SOA", kid="SOA/2", use="sign")
    flag = ("--language", language) if language else ()
    asked = desk.run("key", "register", request.line, "--authority", "BNV", *flag)
    assert f"SOA/2\t{words} {request.check_code}\n" in asked.err
    assert ("Đã gọi điện" in asked.err) == (language != "en")


def test_the_authority_registers_a_key_from_the_file_that_keygen_printed(desk: Desk) -> None:
    wanted = ("--kid", "SOB/1", "--origin", ORIGIN, "--owner", "/units/SOB")
    made = desk.run("keygen", "lca.pem", *wanted)
    assert json.loads(made.out)["check_code"] in made.err
    # As PowerShell's ">" writes it.
    (desk.folder / "lca.json").write_text(made.out, encoding="utf-16")

    done = desk.run("key", "register", "lca.json", "--authority", "BNV", "--compared")

    assert done.code == 0
    assert json.loads(made.out)["check_code"] in done.err
    assert desk.door.said[desk.door.log[-1][0]]["data"]["kid"] == "SOB/1"


def test_a_file_that_names_no_owner_is_sent_back_to_keygen(desk: Desk) -> None:
    made = desk.run("keygen", "lca.pem", "--kid", "SOB/1", "--origin", ORIGIN)
    (desk.folder / "lca.json").write_text(made.out)
    told = desk.run("key", "register", "lca.json", "--authority", "BNV", "--compared")
    assert told.code == 3
    assert "--owner" in told.err


def signed_receipt(desk: Desk) -> tuple[str, str]:
    desk.run("event", "send", desk.event())
    event_hash = desk.door.log[0][0]
    receipt = ReceiptClaims(
        origin=ORIGIN,
        hash=event_hash,
        position=1,
        entry_hash="a" * 43,
        outcome="recorded",
        code=None,
        rx="2026-03-01T00:00:00.000Z",
    )
    desk.receipts[event_hash] = sign_receipt(receipt, DOOR_KEY)
    return event_hash, DOOR_KEY.verifying_key.spki


@pytest.mark.everyday("thidua receipt")
def test_a_receipt_is_checked_from_the_door_and_from_a_file(desk: Desk) -> None:
    event_hash, spki = signed_receipt(desk)
    told = desk.run("receipt", "check", event_hash, "--door-key", spki, "--json")
    assert (told.code, told.document["position"]) == (0, 1)
    shown = desk.run("receipt", "show", event_hash, "--signed")
    (desk.folder / "receipt.jws").write_text(shown.out)
    assert desk.run("receipt", "check", "receipt.jws", "--door-key", spki, "--url", AWAY).code == 0


@pytest.mark.parametrize("alg", [Algorithm.ES256, Algorithm.RS256])
def test_a_receipt_is_checked_with_a_door_key_of_another_kind(desk: Desk, alg: Algorithm) -> None:
    event_hash, _ = signed_receipt(desk)
    key = SigningKey.generate(alg)
    check = ("receipt", "check", event_hash, "--door-key", key.verifying_key.spki)
    assert desk.run(*check).code == 4
    claims = parse_receipt(desk.receipts[event_hash]).receipt
    desk.receipts[event_hash] = sign_receipt(claims, key, "services/door-2")
    assert desk.run(*check).code == 0


def test_a_receipt_of_another_door_key_names_the_key_that_it_needs(desk):
    event_hash, _ = signed_receipt(desk)
    other = SigningKey.generate(Algorithm.EDDSA).verifying_key.spki

    told = desk.run("receipt", "check", event_hash, "--door-key", other)

    assert told.code == 4
    assert "names the key services/door" in told.err
    assert "sign it again" not in told.err


def test_a_receipt_that_does_not_hold_or_cannot_be_checked_is_never_exit_0(desk: Desk) -> None:
    event_hash, spki = signed_receipt(desk)
    path = desk.folder / "receipt.jws"
    path.write_text(desk.receipts[event_hash])
    other = SigningKey.generate(Algorithm.EDDSA).verifying_key.spki
    assert desk.run("receipt", "check", "receipt.jws", "--door-key", other).code == 4
    elsewhere = ("--door-key", spki, "--origin", "so.khac/p0")
    assert desk.run("receipt", "check", "receipt.jws", *elsewhere).code == 4
    assert desk.run("receipt", "check", "receipt.jws").code == 2
    assert desk.run("receipt", "check", "b" * 43, "--door-key", spki).code == 5
    assert desk.run("receipt", "check", event_hash, "--door-key", spki, "--url", AWAY).code == 7
    assert desk.run("receipt", "check", "no.jws", "--door-key", spki, "--url", AWAY).code == 5
    desk.receipts["c" * 43] = desk.receipts[event_hash]
    assert desk.run("receipt", "check", "c" * 43, "--door-key", spki).code == 4
    path.write_text("xin chao")
    assert desk.run("receipt", "check", "receipt.jws", "--door-key", spki).code == 3


def test_a_receipt_is_shown_and_an_unknown_one_is_not_found(desk: Desk) -> None:
    event_hash, _ = signed_receipt(desk)
    assert desk.run("receipt", "show", event_hash, "--json").document["outcome"] == "recorded"
    assert desk.run("receipt", "show", "b" * 43).code == 5
    assert desk.run("receipt", "show", "-" + "A" * 42).code == 5, "no option, but a hash"


@pytest.mark.everyday("thidua package")
def test_a_package_is_made_looked_at_and_imported(desk: Desk) -> None:
    desk.door.wrong = {"b"}
    desk.send_in_outage(desk.events("a", "b"), "--keep-going")
    assert desk.run("package", "make", "p.zip").code == 0
    assert desk.run("package", "make", "p.zip").code == 2
    assert desk.run("package", "import", "no.zip").code == 5
    assert desk.run("package", "import", "p.zip", "--url", AWAY).code == 7
    sealed = ("--publisher-key", f"EdDSA:{KEY.verifying_key.spki}")
    looked = desk.run("package", "import", "p.zip", "--dry-run", "--json", *sealed)
    assert (looked.code, looked.document["sealed"], desk.door.log) == (0, "checked", [])
    told = desk.run("package", "import", "p.zip", "--json")
    assert told.code == 8
    assert [one["outcome"] for one in told.document["events"]] == ["recorded", "refused"]
    assert desk.run("package", "make", "q.zip").code == 0
    assert desk.run("outbox", "flush", "--json").document["unsent"] == 0
    assert desk.run("package", "make", "r.zip").code == 3


def test_every_command_and_option_is_told_in_its_help(desk: Desk) -> None:
    """Golden: a flag that goes or comes is a change scripts must hear of."""
    shown = {}
    for command in COMMANDS:
        told = desk.run(*command.split(), "--help", "--language", "en")
        assert told.code == 0
        bare = re.sub(r"\x1b\[[0-9;]*m", "", told.out)
        bare = bare.partition("\nOptions:")[2]
        shown[command] = " ".join(
            sorted(set(re.findall(r"--[a-z][a-z-]+", bare)) - {"--help", "--language"})
        )
    assert shown == COMMANDS


COMMANDS = {
    "event send": "--dry-run --json --keep-going --key-file --kid --origin --outbox --source --url --wait",
    "event sign": "--key-file --kid --origin --prev --seq --source",
    "event validate": "--json",
    "key join": "--ca-file --json --name --patience",
    "key register": "--authority --compared --json --key-file --kid --origin --outbox --source --url --wait",
    "key rotate": "--alg --authority --json --key-file --kid --new-kid --origin --outbox --source --url --wait",
    "keygen": "--alg --kid --origin --owner",
    "outbox drop": "--confirm --json --origin --outbox --source",
    "outbox flush": "--adopt --give-up --json --key-file --kid --origin --outbox --patience --resend --source --url --wait",
    "outbox list": "--all --json --origin --outbox --source",
    "package import": "--dry-run --json --publisher-key --url --wait",
    "package make": "--json --key-file --kid --origin --outbox --source",
    "receipt check": "--archive --door-key --json --origin --policy --url",
    "receipt countersign": "--key-file --kid --origin --outbox --source",
    "outbox receipts": "--origin --outbox --source",
    "receipt show": "--json --signed --url",
}


@pytest.mark.parametrize("language", ["vi", "en"])
def test_events_and_the_outbox_answer_and_refuse_in_the_chosen_language(
    desk: Desk, language: str
) -> None:
    def check(code: int, *words: str) -> None:
        told = desk.run(*words, "--language", language)
        assert told.code == code
        assert_only(language, told.out + told.err)

    check(3, "event", "send", desk.event(data={"unit": "SOA"}))
    check(0, "event", "validate", desk.event())
    check(0, "event", "send", desk.event())
    check(0, "outbox", "list", "--all")
    check(3, "event", "send", "absent.json")
    check(5, "outbox", "drop", "9")
    check(2, "outbox", "drop")
    check(2, "outbox", "list", "--al")
    check(2, "outbox", "list", "--source", "SOA")
    as_json = ("outbox", "list", "--all", "--json")
    assert desk.run(f"--language={language}", *as_json).out == desk.run(*as_json).out


def test_the_flag_overrides_the_variable_and_the_locale_alone_changes_no_output(
    desk: Desk, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("LC_ALL", "vi_VN.UTF-8")
    assert desk.run("outbox", "list").err.splitlines()[-1] == "0 chưa gửi xong / unsent"
    monkeypatch.setenv("THIDUA_LANGUAGE", "en")
    assert desk.run("outbox", "--language", "vi", "list").err.splitlines()[-1] == "0 chưa gửi xong"
    assert desk.run("outbox", "list").err.splitlines()[-1] == "0 unsent"
    monkeypatch.setenv("THIDUA_LANGUAGE", "fr")
    told = desk.run("outbox", "list")
    assert (told.code, told.err) == (2, "THIDUA_LANGUAGE=fr: cần vi hoặc en / expected vi or en\n")


def test_decomposed_accents_in_an_event_file_are_composed_before_signing(desk):
    def file(summary):
        return desk.event(data={"unit": "SOA", "kind": "yearly", "summary": summary})

    first = desk.run("event", "send", file("Hoa\u0300"), "--json")
    assert first.code == 0
    [event] = first.document["events"]
    again = desk.run("event", "send", file("Hoà"), "--json")
    assert again.document["events"] == [event | {"repeat": True}]


def test_send_gives_its_answer_first_only_in_one_language(desk, monkeypatch):
    assert desk.run("event", "send", desk.event()).out.startswith("1\te-1\t")
    monkeypatch.setenv("THIDUA_LANGUAGE", "en")
    assert desk.run("event", "send", desk.event()).out.startswith("recorded\tposition 1\t1\te-1\t")


def test_joined_files_may_each_have_a_byte_order_mark() -> None:
    lines = [f'\ufeff{{"id": "{name}"}}\r\n' for name in ("one", "two")]
    events = parse_events("".join(lines).encode(), "joined.jsonl", 10)
    assert [event.fields["id"] for event in events] == ["one", "two"]
