"""Three nodes on loopback that can be stopped, killed, frozen and cut off.

Each node advertises the address of a relay, so its peers reach it only through that. Clients call it directly.
"""

import asyncio
import functools
import os
import re
import signal
import socket
from contextlib import ExitStack, suppress
from pathlib import Path

import httpx

JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx200m",
        "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages"]
JAR = os.environ.get("CLUSTER_JAR", "target/kvorum.jar")
# A node starts sooner with the class archive that deploy/local-cluster leaves, and also starts without it.
SERVER = [*JAVA, f"-XX:SharedArchiveFile={JAR.removesuffix('.jar')}.jsa", "-jar", JAR, "server"]
NODES = ["node1", "node2", "node3"]


def free_ports(count: int) -> list[int]:
    """Below the range of outgoing connections, one of which could otherwise take the port of a node that restarts."""
    ports: list[int] = []
    with ExitStack() as sockets:
        for port in range(20_000 + os.getpid() % 10_000, 32_000):
            with suppress(OSError):
                sockets.enter_context(socket.create_server(("127.0.0.1", port)))
                ports.append(port)
            if len(ports) == count:
                return ports
    raise OSError("too few ports are free")


class Cluster:
    def __init__(self, data: Path, logs: Path) -> None:
        ports = free_ports(6)
        self._ports, self._relay_ports = dict(zip(NODES, ports[:3], strict=True)), dict(zip(NODES, ports[3:], strict=True))
        self._data, self._logs = data, logs
        self._processes: dict[str, asyncio.subprocess.Process] = {}
        self._relays: list[asyncio.Server] = []
        self._connected = {node: asyncio.Event() for node in NODES}
        self._http = httpx.AsyncClient(trust_env=False)
        self.endpoints = ",".join(f"127.0.0.1:{port}" for port in self._ports.values())

    async def open(self) -> None:
        for node in NODES:
            self._connected[node].set()
            self._relays.append(await asyncio.start_server(functools.partial(self._relay, node), "127.0.0.1", self._relay_ports[node]))
            await self.start(node)
        await self.until_whole()

    async def start(self, node: str) -> None:
        peers = ",".join(f"{peer}=127.0.0.1:{port}" for peer, port in self._relay_ports.items() if peer != node)
        with (self._logs / f"{node}.log").open("ab") as log:
            self._processes[node] = await asyncio.create_subprocess_exec(
                *SERVER, "--id", node, "--addr", f":{self._ports[node]}", "--data-dir", self._data, "--peers", peers,
                "--set", f"http.advertised=127.0.0.1:{self._relay_ports[node]}", stdout=log, stderr=log)

    async def until_whole(self) -> None:
        """Until every node takes a write that needs all three."""
        for node in NODES:
            while (await self._ask(node, "PATCH", "/kv/whole?add=1&w=all")).status_code != 200:
                await asyncio.sleep(0.2)

    async def _ask(self, node: str, method: str, path: str) -> httpx.Response:
        try:
            return await self._http.request(method, f"http://127.0.0.1:{self._ports[node]}{path}")
        except httpx.TransportError:
            return httpx.Response(503)

    async def stop(self, node: str) -> None:
        self._processes[node].terminate()
        await self._processes[node].wait()

    async def kill(self, node: str) -> None:
        self._processes[node].kill()
        await self._processes[node].wait()

    async def freeze(self, node: str) -> None:
        self._processes[node].send_signal(signal.SIGSTOP)

    async def wake(self, node: str) -> None:
        self._processes[node].send_signal(signal.SIGCONT)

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
        for node, process in self._processes.items():
            if process.returncode is None:
                await self.kill(node)
        for relay in self._relays:
            relay.close()
        await self._http.aclose()
