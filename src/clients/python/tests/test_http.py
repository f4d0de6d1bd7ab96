"""The framing of responses, wherever the network cuts them."""

import pytest

from kvorum._endpoints import Endpoint
from kvorum._http import Exchange

OK = b"HTTP/1.1 200 OK\r\n"
SIZED = OK + b"Content-Length: 2\r\n\r\nhi"
CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n1\r\nh\r\n1\r\ni\r\n0\r\n\r\n"


def received(*pieces: bytes) -> Exchange:
    exchange = Exchange(Endpoint("http://[::1]:81/base"), "/kv", {}, on_head=lambda _: None)
    assert (
        exchange.serialize()
        == b"GET /base/kv HTTP/1.1\r\nHost: [::1]:81\r\nAccept-Encoding: identity\r\n\r\n"
    )
    for piece in pieces:
        exchange.receive(piece)
    return exchange


@pytest.mark.parametrize(
    ("response", "keeps_alive"),
    [
        (SIZED, True),
        (CHUNKED, True),
        (b"HTTP/1.1 100 Continue\r\n\r\n" + SIZED, True),
        (OK + b"\r\nhi", False),
        (SIZED + SIZED, False),
        (SIZED.replace(OK, OK + b"Connection: close\r\n"), False),
    ],
)
def test_a_response_is_read_whole(response: bytes, keeps_alive: bool) -> None:
    for cut in range(1, len(response)):
        exchange = received(response[:cut], response[cut:])
        assert exchange.keeps_alive == keeps_alive
        exchange.receive_eof()
        assert (exchange.status, bytes(exchange.body), exchange.error) == (200, b"hi", None)


@pytest.mark.parametrize("response", [SIZED, CHUNKED, b"-ERR unknown command\r\n"])
def test_a_truncated_or_foreign_response_fails(response: bytes) -> None:
    for cut in range(len(response)):
        exchange = received(response[:cut])
        exchange.receive_eof()
        assert exchange.error and not exchange.is_complete
