"""The processes of a cluster on loopback, which can be stopped, killed and frozen."""

import asyncio
import os
import signal
import socket
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path

import httpx

JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx200m",
        "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages"]
JAR = os.environ.get("CLUSTER_JAR", "target/kvorum.jar")
# A node starts sooner with the class archive that deploy/local-cluster leaves, and also starts without it.
KVORUM = [f"-XX:SharedArchiveFile={JAR.removesuffix('.jar')}.jsa", "-jar", JAR]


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


async def output_of(*command: object) -> str:
    pipe = asyncio.subprocess.PIPE
    process = await asyncio.create_subprocess_exec(*map(str, command), stdout=pipe, stderr=pipe)
    try:
        output, errors = await process.communicate()
    finally:
        if process.returncode is None:
            process.kill()
            await process.wait()
    assert process.returncode == 0, f"{' '.join(map(str, command))} exited with {process.returncode}: {(output + errors).decode()}"
    return output.decode()


class Nodes:
    def __init__(self, ports: dict[str, int], data: Path, logs: Path, scheme: str, http: httpx.AsyncClient) -> None:
        self._ports, self._data, self._logs, self._scheme, self._http = ports, data, logs, scheme, http
        self._processes: dict[str, asyncio.subprocess.Process] = {}

    async def _launch(self, node: str, flags: Sequence[str], java: Sequence[str] = JAVA) -> None:
        with (self._logs / f"{node}.log").open("ab") as log:
            self._processes[node] = await asyncio.create_subprocess_exec(
                *java, *KVORUM, "server", "--id", node, "--addr", f":{self._ports[node]}", "--data-dir", self._data, *flags,
                stdout=log, stderr=log)

    def pid(self, node: str) -> int:
        return self._processes[node].pid

    async def until_whole(self) -> None:
        """Until every node says that it is serving, and takes a write that needs all replicas."""
        for node in self._ports:
            while not (await self._ask(node, "GET", "/health/serving")).is_success:
                await asyncio.sleep(0.5)
        for node in self._ports:
            while (await self._ask(node, "PATCH", "/kv/whole?add=1&w=all")).status_code != 200:
                await asyncio.sleep(0.2)

    async def _ask(self, node: str, method: str, path: str) -> httpx.Response:
        assert self._processes[node].returncode is None, f"{node} has exited; see {self._logs / node}.log"
        try:
            return await self._http.request(method, f"{self._scheme}://127.0.0.1:{self._ports[node]}{path}")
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

    async def close(self) -> None:
        for node, process in self._processes.items():
            if process.returncode is None:
                await self.kill(node)
        await self._http.aclose()
