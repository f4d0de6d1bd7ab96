"""Five nodes with TLS, accounts and default timeouts, whose members change. Nodes with an even number use the disk engine."""

import asyncio
import os
import shutil
import ssl
from pathlib import Path

import httpx
from nodes import JAVA, KVORUM, Nodes, free_ports, output_of
from usage import MEASURED_JAVA

# One node of each engine never restarts, so that its leaks add up.
PERMANENT = ["node1", "node2"]
FOUNDERS = ["node3", "node4", "node5", *PERMANENT]


async def make_secrets(secrets: Path) -> None:
    await output_of("deploy/make-certificates", secrets, *FOUNDERS)
    (secrets / "cluster.secret").touch(0o600)
    (secrets / "cluster.secret").write_text(os.urandom(32).hex())
    for account, rights in {"application": ["--read", "", "--write", ""], "operator": ["--all"]}.items():
        token = await output_of(*JAVA, *KVORUM, "token", "create", account, *rights, "--file", secrets / "accounts.json")
        file = secrets / f"{account}.token"
        file.touch(0o600)
        file.write_text(token.strip())


class SecuredCluster(Nodes):
    def __init__(self, data: Path, logs: Path, secrets: Path) -> None:
        ports = free_ports(len(FOUNDERS) + 1)
        http = httpx.AsyncClient(trust_env=False, verify=ssl.create_default_context(cafile=secrets / "ca.pem"),
                                 headers={"Authorization": f"Bearer {(secrets / 'operator.token').read_text()}"})
        super().__init__(dict(zip(FOUNDERS, ports[1:], strict=True)), data, logs, "https", http)
        self._secrets, self._spare_port = secrets, ports[0]
        self._founders = {node: self._address(node) for node in FOUNDERS}
        # Python and JavaScript prefer the first address that works, so the nodes that come and go are listed first.
        self.endpoints = ",".join(f"localhost:{port}" for port in ports)
        self.permanent_endpoints = ",".join(map(self._address, PERMANENT))

    def _address(self, node: str) -> str:
        return f"localhost:{self._ports[node]}"

    def replaceable(self) -> list[str]:
        """Oldest first."""
        return [node for node in self._ports if node not in PERMANENT]

    async def open(self) -> None:
        for node in FOUNDERS:
            await self.start(node)
        await self.until_whole()

    async def start(self, node: str) -> None:
        settings = {
            "http.advertised": self._address(node),
            "log.requests": "errors",
            "access.accountsFile": self._secrets / "accounts.json",
            "access.clusterSecretFile": self._secrets / "cluster.secret",
            "tls.mode": "required",
            "tls.authoritiesFile": self._secrets / "ca.pem",
            "tls.certificateFile": self._secrets / f"{node}.pem",
            "tls.keyFile": self._secrets / f"{node}-key.pem",
        }
        if int(node.removeprefix("node")) % 2 == 0:
            # A larger cache would still be filling at the end, and look like a leak.
            settings |= {"storage.engine": "disk", "storage.cacheBytes": "16MiB"}
        peers = ",".join(f"{peer}={address}" for peer, address in self._founders.items() if peer != node)
        seeds = ["--peers", peers] if node in FOUNDERS else ["--join", self._address(PERMANENT[0])]
        await self._launch(node, [*seeds, *(f"--set={name}={value}" for name, value in settings.items())], MEASURED_JAVA)

    async def until_whole(self) -> None:
        """Also waits until all members are up."""
        while await self._states() != dict.fromkeys(self._ports, "up"):
            await asyncio.sleep(1)
        await super().until_whole()

    async def _states(self) -> dict[str, str]:
        status = await self._ask(PERMANENT[0], "GET", "/cluster/status")
        return {member["id"]: member["state"] for member in status.json()["nodes"]} if status.is_success else {}

    async def add(self, node: str) -> None:
        """The node takes the address of the one that was removed last, which the clients already know."""
        await output_of("deploy/make-certificates", self._secrets, node)
        self._ports[node] = self._spare_port
        await self.start(node)

    async def remove(self, node: str) -> None:
        await self.command("cluster", "leave", node, "--wait")
        await self.stop(node)
        self._spare_port = self._ports.pop(node)
        shutil.rmtree(self._data / node)

    async def command(self, *arguments: object) -> None:
        """At a lower priority, because its cold JVM would have the operator's machine, and here shares that of all nodes."""
        await output_of("nice", "-n", 5, *JAVA, *KVORUM, *arguments, "--server", self.permanent_endpoints,
                        "--cacert", self._secrets / "ca.pem", "--token-file", self._secrets / "operator.token")
