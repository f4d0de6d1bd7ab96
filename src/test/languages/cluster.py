"""Three nodes on loopback that can be stopped, killed, frozen and cut off.

Each node advertises the address of a relay, so its peers reach it only through that. Clients call it directly.
"""

import asyncio
import functools
import re
from contextlib import suppress
from pathlib import Path

import httpx
from nodes import Nodes, free_ports

NODES = ["node1", "node2", "node3"]


class Cluster(Nodes):
    def __init__(self, data: Path, logs: Path) -> None:
        ports = free_ports(6)
        super().__init__(dict(zip(NODES, ports[:3], strict=True)), data, logs, "http", httpx.AsyncClient(trust_env=False))
        self._relay_ports = dict(zip(NODES, ports[3:], strict=True))
        self._relays: list[asyncio.Server] = []
        self._connected = {node: asyncio.Event() for node in NODES}
        self.endpoints = ",".join(f"127.0.0.1:{port}" for port in self._ports.values())

    async def open(self) -> None:
        for node in NODES:
            self._connected[node].set()
            self._relays.append(await asyncio.start_server(functools.partial(self._relay, node), "127.0.0.1", self._relay_ports[node]))
            await self.start(node)
        await self.until_whole()

    async def start(self, node: str) -> None:
        peers = ",".join(f"{peer}=localhost:{port}" for peer, port in self._relay_ports.items() if peer != node)
        await self._launch(node, ["--peers", peers, "--set", f"http.advertised=localhost:{self._relay_ports[node]}"])

    async def cut_off(self, node: str) -> None:
        """Holds back all that the node and its peers send each other. Returns once the node has noticed."""
        self._connected[node].clear()
        while "isolated" not in (await self._ask(node, "GET", "/health/live")).headers.get("X-Kvorum-Sick", ""):
            await asyncio.sleep(0.1)

    async def reconnect(self, node: str) -> None:
        self._connected[node].set()

    async def _relay(self, node: str, peer_reader: asyncio.StreamReader, peer_writer: asyncio.StreamWriter) -> None:
        async def copy(data: bytes, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            with suppress(OSError):
                while data := data or await reader.read(65536):
                    for end in ends:
                        await self._connected[end].wait()
                    writer.write(data)
                    await writer.drain()
                    data = b""
            writer.close()

        with suppress(OSError, asyncio.IncompleteReadError, asyncio.CancelledError):
            head = await peer_reader.readuntil(b"\r\n\r\n")
            ends = [node, *re.findall(r"(?im)^X-Kvorum-Node: *(\w+)", head.decode())]
            node_reader, node_writer = await asyncio.open_connection("127.0.0.1", self._ports[node])
            await asyncio.gather(copy(head, peer_reader, node_writer), copy(b"", node_reader, peer_writer))
        peer_writer.close()

    async def close(self) -> None:
        await super().close()
        for relay in self._relays:
            relay.close()
