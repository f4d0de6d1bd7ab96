"""Names with IPv4 and IPv6 addresses."""

import asyncio
import socket
from collections.abc import Iterator
from typing import Any

import pytest
from conftest import LONG, MockNode

from kvorum import AsyncKvorum, Kvorum


class Ipv6Node(MockNode):
    address_family = socket.AF_INET6

    def server_bind(self) -> None:
        self.server_address = ("::1", 0)
        super().server_bind()


@pytest.fixture(params=[MockNode, Ipv6Node])
def node(request: pytest.FixtureRequest) -> Iterator[MockNode]:
    started: MockNode = request.param()
    yield started
    started.end()


@pytest.mark.parametrize("addresses", [["127.0.0.1", "::1"], ["::1", "127.0.0.1"]])
def test_a_node_is_found_whichever_address_refuses(
    node: MockNode, addresses: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    def look_up(host: bytes, port: int, **options: Any) -> list[Any]:
        return [getaddrinfo(address, port, **options)[0] for address in addresses]

    async def add() -> int:
        async with AsyncKvorum(endpoint, timeout=LONG) as kv:
            return await kv.add("k")

    getaddrinfo, endpoint = socket.getaddrinfo, f"kv.test:{node.server_port}"
    monkeypatch.setattr(socket, "getaddrinfo", look_up)

    with Kvorum(endpoint, timeout=LONG) as kv:
        assert kv.add("k") == 1
    assert asyncio.run(add()) == 1
