"""Three new nodes beside busy loops: the first call of each kind, without retries, as soon as all are ready."""

import dataclasses
import http.client
import statistics
import sys
import time
import urllib.error
import urllib.request
from typing import Any

from machine import Failure, Server
from report import progress, table
from start import Plain3
from subjects import START_SECONDS

DEFAULTS = {"starts": 10}
BUSY_LOOP = f"import time\nend = time.monotonic() + {START_SECONDS}\nwhile time.monotonic() < end: pass"
TIMEOUT_SECONDS = 30


@dataclasses.dataclass(frozen=True)
class Call:
    name: str
    method: str
    path: str
    # What a line of the answer must contain. A batch and a watch have the status 200 even when they fail.
    expected: bytes
    body: bytes | None = None
    headers: dict[str, str] = dataclasses.field(default_factory=dict)


CALLS = (
    Call("PUT", "PUT", "/kv/plain", b'"plain"', b'{"value":"first"}'),
    Call("GET", "GET", "/kv/plain", b'"first"'),
    Call("compare-and-set", "PUT", "/kv/once", b'"once"', b'{"value":1}', {"If-None-Match": "*"}),
    Call("increment", "PATCH", "/kv/count?add=1", b'"value":1'),
    Call("batch", "POST", "/kv", b'"status":200', b'{"op":"put","key":"item","value":1}\n', {"Content-Type": "application/x-ndjson"}),
    Call("list", "GET", "/kv", b'"plain"'),
    Call("watch", "GET", "/kv?prefix=p&watch=true&state=true", b'"plain"'),
)


def run(context: Any) -> None:
    starts = []
    for _ in range(context.options.starts):
        starts.append(one_start(context))
        context.save({"starts": starts})
    rows = []
    for call in CALLS:
        millis = [start[call.name]["ms"] for start in starts]
        rows.append([call.name, statistics.median(millis), max(millis), sum(bool(start[call.name]["failure"]) for start in starts)])
    table(f"The first calls of {len(starts)} new clusters", ["call", "median ms", "longest ms", "failed"], rows)
    if any(row[-1] for row in rows):
        raise Failure(f"first calls failed; their answers are in {context.results.path}")


def one_start(context: Any) -> dict[str, dict[str, Any]]:
    for number in range(context.options.busy_loops):
        context.stage.start(Server(f"busy{number}", [sys.executable, "-c", BUSY_LOOP], context.stage.root))
    outcomes = {}
    with context.started(Plain3, java_opts=(), jar=context.options.jar) as nodes:
        for number, call in enumerate(CALLS):
            began = time.monotonic()
            failure = failure_of(call, nodes.url_of(number % nodes.nodes))
            outcomes[call.name] = {"ms": 1000 * (time.monotonic() - began), "failure": failure}
            if failure:
                progress(f"the first {call.name} failed: {failure}")
    return outcomes


def failure_of(call: Call, url: str) -> str | None:
    headers = {"Content-Type": "application/json", **call.headers} if call.body else call.headers
    request = urllib.request.Request(url + call.path, call.body, headers, method=call.method)
    deadline = time.monotonic() + TIMEOUT_SECONDS
    received = b""
    try:
        with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS) as answer:
            while time.monotonic() < deadline and (line := answer.readline()):
                if call.expected in line:
                    return None
                received += line
    except urllib.error.HTTPError as refusal:
        return f"status {refusal.code}: {refusal.read()!r}"
    except (OSError, http.client.HTTPException) as cause:
        return repr(cause)
    return f"expected {call.expected!r} in {received!r}"
