"""Event streams, against mock nodes."""

from collections.abc import Iterator

import pytest
from conftest import LONG, Connect, Mock, event, problem, until

from kvorum import Entry, Kvorum, MirrorStatus, RejectedError, UnavailableError
from kvorum._events import EventParser
from kvorum._time import now

TEXT = "Grüße \u0085 \u2028 \u2029 😀"


def put(key: str, value: object = 1) -> bytes:
    return event("put", {"key": key, "value": value, "etag": f"{key}{value}"})


@pytest.mark.parametrize("line_end", [b"\n", b"\r\n", b"\r"])
def test_events_are_split_only_at_line_ends_wherever_the_stream_is_cut(line_end: bytes) -> None:
    stream = (
        b": hello\nretry: 1000\n\n" + event("put", {"value": TEXT}) + event("synced", id="7")
    ).replace(b"\n", line_end)
    for cut in range(1, len(stream)):
        parser = EventParser(1000)
        assert [*parser.add(stream[:cut]), *parser.add(stream[cut:])] == [
            ("put", {"value": TEXT}, None),
            ("synced", {}, "7"),
        ]


def test_an_event_has_a_limit() -> None:
    with pytest.raises(RejectedError, match="max_answer_bytes"):
        list(EventParser(10).add(b"data: 1234\ndata: 123"))


def test_a_watch_resumes_from_its_last_id_after_half_an_event_and_a_proxys_error(
    mock: Mock,
) -> None:
    one, two, three = mock(), mock(), mock()
    one.send(event("synced", id="7"), event("unknown"), put("a", TEXT), put("half")[:-1], None)
    two.send(502)
    three.send(
        event("delete", {"key": "a"}),
        event("resync", id="8"),
        event("synced", id="9"),
        event("synced", id="10"),
        put("b"),
    )
    with Kvorum(one.url, two.url, three.url, timeout=LONG) as kv, kv.watch("a b/") as watch:
        events = [next(watch) for _ in range(5)]
    assert [(each.type, each.key, each.value) for each in events] == [
        ("put", "a", TEXT),
        ("delete", "a", None),
        ("resync", None, None),
        ("synced", None, None),
        ("put", "b", 1),
    ]
    assert three.watches == [("/kv?prefix=a%20b%2F&watch=true&values=true", "7")]


def test_a_watch_that_cannot_begin_fails(mock: Mock) -> None:
    node = mock()
    node.end()
    with Kvorum(node.url) as kv, pytest.raises(UnavailableError):
        kv.watch(timeout=0.2)


def test_a_watch_waits_at_a_node_for_as_long_as_it_reports_progress(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    seconds = [0.0]

    def parse_slowly(parser: EventParser, chunk: bytes) -> Iterator[object]:
        for parsed in parse(parser, chunk):
            seconds[0] += LONG / 3
            yield parsed

    parse = EventParser.add
    monkeypatch.setattr(EventParser, "add", parse_slowly)
    monkeypatch.setattr("kvorum._stream.now", lambda: now() + seconds[0])
    node = mock()
    slow = [event("stale", problem(503, "overloaded")), event("loading", {"keys": 1})]
    node.send(*slow * 7, event("synced", id="1"), put("a"))
    with Kvorum(node.url, timeout=LONG) as kv, kv.watch(all_events=True) as watch:
        assert [next(watch).type, next(watch).type] == ["synced", "put"]
    assert len(node.watches) == 1


def test_a_mirror_leaves_a_frozen_node_and_drops_the_keys_that_a_resync_does_not_name(
    mock: Mock,
) -> None:
    one, two = mock(), mock()
    one.send(event("resync", id="1"), put("a"), put("b"), event("synced", id="2"))
    two.send(event("resync", id="3"), put("a"), put("c"), event("synced", id="4"))
    changes: list[tuple[str, Entry | None]] = []
    statuses: list[MirrorStatus] = []
    # A synced watch does not wait for a probe to time out.
    with Kvorum(one.url, two.url, timeout=LONG, connect_timeout=LONG) as kv:
        mirror = kv.mirror(
            on_change=lambda key, entry: changes.append((key, entry)), on_status=statuses.append
        )
        assert dict(mirror) == {"a": 1, "b": 1} and mirror.is_current()
        one.awake.clear()
        until(lambda: len(statuses) == 2)
    assert [(status.is_current, "unhealthy" in status.reason) for status in statuses] == [
        (False, True),
        (True, False),
    ]
    assert [(key, entry and entry.value) for key, entry in changes] == [("c", 1), ("b", None)]
    assert dict(mirror.items()) == {"a": 1, "c": 1} and mirror.status().has_ended


def test_a_mirror_ignores_only_the_timestamp_of_a_repeated_etag(mock: Mock) -> None:
    node = mock()
    first = {"key": "a", "value": "1", "etag": "e", "timestamp": "2000.00000"}
    typed = {**first, "value": "2", "contentType": "text/csv"}
    writes = [
        first,
        {**first, "timestamp": "1000.00000"},
        {**first, "value": "2"},
        typed,
        {**typed, "expires": "2030-01-01T00:00:00Z"},
    ]
    node.send(event("synced", id="1"), *[event("put", write) for write in writes], put("end", 3))
    values: list[object] = []
    with Kvorum(node.url, timeout=LONG) as kv:
        kv.mirror(on_change=lambda _, entry: values.append(entry and entry.value))
        until(lambda: 3 in values)
    assert values == ["1", "2", "2", "2", 3]


def test_a_mirror_outlives_a_failing_listener(mock: Mock) -> None:
    node = mock()
    node.send(event("synced", id="1"), put("a"), put("b"))
    with Kvorum(node.url, timeout=LONG) as kv:
        mirror = kv.mirror(on_change=lambda *_: 1 / 0)
        until(lambda: "b" in mirror)
        assert mirror.is_current()


@pytest.mark.parametrize(
    ("status", "code"),
    [(401, "unauthenticated"), (403, "forbidden"), (429, "too_many_failed_logins")],
)
def test_a_refused_mirror_raises_the_cause_until_a_node_serves_it_again(
    mock: Mock, connect: Connect, monkeypatch: pytest.MonkeyPatch, status: int, code: str
) -> None:
    monkeypatch.setattr("kvorum._stream.backoff", lambda *_, **__: 0)
    node = mock()
    node.send(put("a"), event("synced", id="1"))
    mirror = connect(node.url).mirror()
    node.greetings = [event("error", problem(status, code))] * 2
    node.send(event("error", problem(status, code)))
    until(lambda: len(node.watches) == 4)
    node.send(503)
    until(lambda: len(node.watches) == 5)
    for read in (lambda: mirror.get("a", 0), mirror.items, lambda: "a" in mirror):
        assert pytest.raises(RejectedError, read).value.code == code
    assert not mirror.is_current() and not mirror.status().has_ended
    node.send(put("a", 2), event("synced", id="2"))
    until(mirror.is_current)
    assert mirror["a"] == 2


def test_a_mirror_that_has_failed_for_good_raises_the_cause(mock: Mock) -> None:
    node = mock()
    node.send(event("synced", id="1"), put("a"), put("b", "x" * 5000))
    with Kvorum(node.url, timeout=LONG) as kv:
        mirror = kv.mirror(max_bytes=5000)
        until(lambda: mirror.status().has_ended)
        pytest.raises(RejectedError, mirror.get, "a").match("max_bytes")


def test_a_mirror_stays_readable_in_an_outage_and_after_close(mock: Mock) -> None:
    node = mock()
    node.send(put("a"), event("synced", id="1"), None, 503)
    with Kvorum(node.url, timeout=LONG) as kv, kv.mirror() as mirror:
        until(lambda: len(node.watches) == 3)
        assert mirror["a"] == 1 and not mirror.is_current()
    assert mirror["a"] == 1


def test_a_mirror_is_not_current_while_its_events_wait_behind_a_slow_listener(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    seconds = [1000.0]
    monkeypatch.setattr("kvorum._mirror.now", lambda: sum(seconds))
    statuses: list[MirrorStatus] = []
    node = mock()
    node.send(event("synced", id="1"))
    with Kvorum(node.url, timeout=LONG) as kv:
        # Each change takes only a second longer than the time between a node's synced events.
        mirror = kv.mirror(on_change=lambda *_: seconds.append(4.5), on_status=statuses.append)
        node.send(
            *[put("a", number) + event("synced", id="2") for number in range(16)], put("a", "last")
        )
        until(lambda: len(seconds) == 18)
        assert [(status.is_current, "slow listener" in status.reason) for status in statuses] == [
            (False, True)
        ]
        assert not mirror.is_current()

        def catches_up() -> bool:
            seconds.append(1)
            node.send(event("synced", id="3"))
            return statuses[-1].is_current

        until(catches_up)


def test_a_mirror_hands_out_copies(mock: Mock) -> None:
    node = mock()
    node.send(event("synced", id="1"), put("a", [[1]]), put("b"))
    with Kvorum(node.url, timeout=LONG) as kv:
        mirror = kv.mirror(
            on_change=lambda key, entry: key == "a" and entry and entry.value[0].append("listener")
        )
        until(lambda: "b" in mirror)
    entry = mirror.get_entry("a")
    assert entry
    for value in mirror["a"], entry.value, dict(mirror.items())["a"], next(iter(mirror.values())):
        value[0].append("reader")
    assert mirror["a"] == [[1]]


def test_a_mirror_has_a_limit(mock: Mock) -> None:
    node = mock()
    node.send(event("resync", id="1"), put("a", "x" * 5000), event("synced", id="2"))
    with Kvorum(node.url, timeout=LONG) as kv, pytest.raises(RejectedError, match="max_bytes"):
        kv.mirror(max_bytes=5000)


def test_reading_a_mirror_that_is_far_behind_warns_once(
    mock: Mock, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    node = mock()
    node.send(put("a"), event("synced", id="1"))
    with Kvorum(node.url, timeout=LONG) as kv:
        mirror = kv.mirror()
        assert mirror["a"] == 1 and not caplog.text
        monkeypatch.setattr("kvorum._mirror.now", lambda: float("inf"))
        assert mirror["a"] == mirror.get("a") == 1
    assert caplog.text.count("may serve old values") == 1


def test_an_optional_mirror_opens_empty_in_an_outage_and_fills_later(
    mock: Mock, connect: Connect
) -> None:
    node = mock()
    node.send(503)
    heard: list[object] = []
    flags = connect(node.url).mirror(
        optional=True,
        timeout=0.05,
        on_change=lambda key, _: heard.append(key),
        on_status=lambda status: heard.append(status.is_current),
    )
    assert flags.get("a", "default") == "default" and not flags.is_current()
    node.send(event("resync", id="1"), put("a"), event("synced", id="2"))
    until(lambda: heard == ["a", True])
    assert dict(flags) == {"a": 1} and flags.is_current()


def test_an_optional_mirror_still_raises_a_refusal(mock: Mock, connect: Connect) -> None:
    node = mock()
    node.send(414)
    pytest.raises(RejectedError, connect(node.url).mirror, optional=True)
