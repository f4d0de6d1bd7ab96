"""No value is changed in passing, and no caller gets another's copy."""

import json
import random
from collections.abc import Callable
from typing import Any

import pytest
from conftest import LONG, Connect, Mock, event

from kvorum import Kvorum, Operation, UnavailableError
from kvorum._numbers import StoredValue
from kvorum._results import DETACHED_TYPE, Line, ResultReader

SEED = 1
AS_PYTHON_WRITES = ["1.0", "-0.0", "0.1", "1e-07", "0.30000000000000004", "7", "1" + "0" * 30]
SPELT_OTHERWISE = ["19.90", "1e400", "1e-400", "1E5", "0.10", "1.123456789012345678"]
STRINGS = ['"19.90"', '"\\"value\\":1.50,"', '"é\\\\"', "null", "true"]


def update(stored: str, change: Callable[[Any], Any]) -> str | None:
    """Returns the JSON that an update writes, if any."""
    response = f'{{"key":"\\"value\\":1,","value":{stored},"etag":"e"}}'
    old = StoredValue(json.loads(response)["value"], response)
    new = old.encode_successor(change(old.value))
    return None if new == old.encoded else new.decode().removeprefix('"value":')


def random_json(generator: random.Random, scalars: list[str], depth: int = 3) -> str:
    if not depth or generator.random() < 0.3:
        return generator.choice(scalars)
    parts = [random_json(generator, scalars, depth - 1) for _ in range(generator.randrange(4))]
    if generator.random() < 0.5:
        return f"[{','.join(parts)}]"
    members = [f'"{name}":{part}' for name, part in zip(["value", "a", ""], parts, strict=False)]
    return f"{{{','.join(members)}}}"


@pytest.mark.parametrize("numbers", [AS_PYTHON_WRITES, AS_PYTHON_WRITES + SPELT_OTHERWISE])
@pytest.mark.parametrize("space", ["", " "])
def test_an_update_keeps_the_spelling_of_random_documents(numbers: list[str], space: str) -> None:
    print("seed", SEED)
    generator = random.Random(SEED)
    for _ in range(200):
        a, b = (random_json(generator, numbers + STRINGS) for _ in range(2))
        stored = f"[{a},{space}{b},0]"
        assert update(stored, lambda old: old) is None
        assert update(stored, lambda old: json.loads(json.dumps(old))) is None
        assert update(stored, lambda old: old.append(2.5) or old) == f"[{a},{b},0,2.5]"
        assert update(stored, lambda old: (old[1], old[0], old[1], 1)) == f"[{b},{a},{b},1]"


@pytest.mark.parametrize(
    ("stored", "change", "written"),
    [
        ("19.90", lambda old: old, None),
        ("19.90", lambda old: [old, old + 1], "[19.90,20.9]"),
        ("19.90", lambda old: "19.90", '"19.90"'),
        ("[19.90]", lambda old: b"a", '"valueBase64":"YQ=="'),
        ('"19.90"', lambda old: old, None),
        ("1", float, "1.0"),
        ("[1.0]", lambda old: [1], "[1]"),
        ('["1.50",1.50]', lambda old: [1.5, 1.5], "[1.5,1.50]"),
        ('{"a":1.5,"a":1.50}', lambda old: old | {"b": 1}, '{"a":1.50,"b":1}'),
        ('{"7":1.50}', lambda old: {7: old["7"]}, None),
    ],
)
def test_an_update_writes_just_what_its_function_has_changed(
    stored: str, change: Callable[[Any], Any], written: str | None
) -> None:
    assert update(stored, change) == written


@pytest.mark.parametrize("number", ["1.5", "1.50"])
def test_an_update_takes_the_deepest_document_that_nodes_store(number: str) -> None:
    deep = "[" * 499 + number + "]" * 499
    assert update(f"[{deep}]", lambda old: [*old, 1]) == f"[{deep},1]"


@pytest.mark.parametrize("stored", ["[1.5]", "[1.50]"])
def test_an_update_refuses_what_json_cannot_hold(stored: str) -> None:
    pytest.raises(ValueError, update, stored, lambda old: [float("inf")])
    pytest.raises(TypeError, update, stored, lambda old: [{1.5}])


def test_a_put_keeps_the_bytes_that_it_was_given(mock: Mock) -> None:
    node, value = mock([{"timestamp": "1.00000"}]), bytearray(b"abc")
    operation = Operation.put("k", value)
    value.clear()
    with Kvorum(node.url, timeout=LONG) as kv:
        entry = kv.batch([operation])[0].entry
    assert entry and (entry.value, entry.content_type) == (b"abc", "application/octet-stream")
    assert node.items[0]["valueBase64"] == "YWJj"


def test_no_reader_can_change_the_values_of_a_mirror(mock: Mock) -> None:
    value = {"list": [{"a": 1.0}, 10**30, "é", None, True]}
    node = mock()
    node.send(event("put", {"key": "k", "value": value}), event("synced"))
    with Kvorum(node.url, timeout=LONG) as kv, kv.mirror("k") as mirror:
        entry = mirror.get_entry("k")
        assert entry
        for each in (mirror["k"], *mirror.values(), entry.value):
            each["list"][0].clear()
        assert repr(mirror["k"]) == repr(value)


# Its lines must never pass for results.
DETACHED = b'{"status":200,"key":"forged"}\n' * 3


def detached(value: bytes) -> bytes:
    line = b'{"status":200,"key":"k","contentType":"a/b","bytes":%d}\n' % len(value)
    return line + value + bytes(range(256))


RESULT = detached(DETACHED)


@pytest.mark.parametrize("limit", [20, 100, 1000])
def test_detached_values_are_found_wherever_the_response_is_cut(limit: int) -> None:
    response = RESULT + b'{"bytes":9}\n' + RESULT + b'{"value":4}\n'
    expected = [(1, DETACHED), (2, None), (3, DETACHED)] if limit == 1000 else [(2, None)]
    for size in range(1, len(response) + 1):
        body = bytearray()
        reader = ResultReader(body, count=4, max_bytes=limit, is_detached=True)
        lines: list[Line] = []
        for start in range(0, len(response), size):
            body += response[start : start + size]
            lines += reader.read_all_but_last()
            assert not reader.is_last_too_large
        lines.append(reader.read_last())
        found = [(line.position, line.document.get("value")) for line in lines]
        assert found == [*expected, (4, 4)]
        assert bool(reader.dropped) == (limit < 1000)


def test_the_results_before_a_malformed_line_count() -> None:
    body = bytearray(b'{"value":1}\n{"value":2},{"value":3}\n')
    lines = ResultReader(body, count=4, max_bytes=1000, is_detached=False).read_all_but_last()
    assert next(lines).document == {"value": 1}
    pytest.raises(ValueError, next, lines)


def test_a_truncated_value_is_no_result() -> None:
    for length in range(len(RESULT)):
        reader = ResultReader(bytearray(RESULT[:length]), count=1, max_bytes=1000, is_detached=True)
        pytest.raises(ValueError, reader.read_last)


# As UTF-8, its first bytes grow so much that its line begins where the next result should.
FORGED = b'{"status":200,"key":"j","v":0}\r\n'
GROWING = b"\xff" * ((len(FORGED) + 256) // 2) + FORGED
RECODINGS: dict[str, Callable[[bytes], bytes]] = {
    "longer": lambda body: body.decode(errors="replace").encode(),
    "shorter": lambda body: body.decode(errors="ignore").encode(),
    "equally long": lambda body: body.decode(errors="surrogateescape").encode(errors="replace"),
    "a few bytes": lambda body: body.decode("cp1252", "replace").encode("cp1252", "replace"),
    "line ends": lambda body: body.replace(b"\n", b"\r\n"),
}


@pytest.mark.parametrize("recoding", RECODINGS)
@pytest.mark.parametrize("limit", [100, 10_000])
def test_nothing_is_read_from_a_value_that_was_recoded(recoding: str, limit: int) -> None:
    body = bytearray(RECODINGS[recoding](detached(GROWING) + b'{"value":2}\n{"value":3}\n'))
    reader = ResultReader(body, count=3, max_bytes=limit, is_detached=True)
    with pytest.raises(ValueError):
        assert next(reader.read_all_but_last(), None) is None
        reader.read_last()
    assert reader.is_in_value


@pytest.mark.parametrize("keys", ["k", "kj"])
def test_reads_ask_for_json_once_a_proxy_has_changed_a_response(
    mock: Mock, connect: Connect, monkeypatch: pytest.MonkeyPatch, keys: str
) -> None:
    monkeypatch.setattr("kvorum._endpoints._MIN_RESPONSE_TIME", 1)
    monkeypatch.setattr("kvorum._call._RETRY_PERIOD", LONG)
    node = mock(RECODINGS["equally long"](detached(GROWING)), "ok")
    kv = connect(node.url)
    assert [each.entry.value for each in kv.batch(map(Operation.get, keys))] == [1] * len(keys)
    assert kv.get("k") == 1
    first, *later = node.media_types
    assert DETACHED_TYPE in first and set(later) == {"application/x-ndjson"}


def test_a_changed_value_is_named_if_no_time_is_left_for_a_retry(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("kvorum._call._RETRY_PERIOD", 0)
    with Kvorum(mock(RECODINGS["longer"](detached(GROWING))).url, timeout=LONG) as kv:
        for outcome in kv.batch(map(Operation.get, "kj")):
            assert isinstance(outcome.failure, UnavailableError)
            assert "A proxy has changed a value" in str(outcome.failure)
