"""What a connection offers, and when it is reused."""

import asyncio
import socket
import ssl
from concurrent.futures import ThreadPoolExecutor

import pytest
from conftest import LONG, Mock

from kvorum import AsyncKvorum, Kvorum, UnavailableError


@pytest.mark.parametrize("is_blocking", [True, False])
@pytest.mark.parametrize("protocols", [["h2", "http/1.1"], ["h2"], []])
def test_only_http1_is_offered_and_the_context_keeps_its_protocols(
    is_blocking: bool, protocols: list[str]
) -> None:
    def read_hello() -> bytes:
        with server, server.accept()[0] as connection:
            return connection.recv(1 << 16)

    async def get() -> None:
        async with AsyncKvorum(url, ssl_context=context, timeout=LONG) as kv:
            await kv.get("k")

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.set_alpn_protocols(protocols)
    server = socket.create_server(("127.0.0.1", 0))
    url = f"127.0.0.1:{server.getsockname()[1]}"
    with ThreadPoolExecutor() as threads, Kvorum(url, ssl_context=context, timeout=LONG) as kv:
        hello = threads.submit(read_hello)
        with pytest.raises(UnavailableError):
            kv.get("k") if is_blocking else asyncio.run(get())
    # The length of the list, and that of its only name.
    assert b"\x00\x09\x08http/1.1" in hello.result()

    outgoing = ssl.MemoryBIO()
    with pytest.raises(ssl.SSLWantReadError):
        context.wrap_bio(ssl.MemoryBIO(), outgoing, server_hostname="shop.test").do_handshake()
    own_hello = outgoing.read()
    names = b"".join(bytes([len(name)]) + name.encode() for name in protocols)
    assert bytes([0, len(names)]) + names in own_hello
    assert (b"http/1.1" in own_hello) == ("http/1.1" in protocols)


def test_a_connection_that_closed_while_the_loop_stood_still_is_not_reused(
    mock: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        async with AsyncKvorum(node.url, timeout=LONG, retry_writes=False) as kv:
            await kv.add("k")
            node.accepted[0].shutdown(socket.SHUT_RDWR)
            assert await kv.add("k") == 1

    node = mock()
    # Probes and hedges would open further connections.
    monkeypatch.setattr("kvorum._endpoints._MIN_RESPONSE_TIME", LONG)
    asyncio.run(main())
