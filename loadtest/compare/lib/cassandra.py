"""The subject cassandra-3: three nodes from Cassandra's Maven artifacts, which only its driver can load."""

import ctypes.util
import functools
import re
import socket
import string
from pathlib import Path
from typing import Any

from client import JAVA
from machine import Server, free_ports
from subjects import Subject

FILES = Path(__file__).resolve().parents[1] / "cassandra"
# The nodes share their ports. Not 127.0.0.1, where an outgoing connection could take one of these while a node is down.
HOSTS = ("127.0.0.2", "127.0.0.3", "127.0.0.4")


class Cassandra3(Subject):
    name = "cassandra-3"
    title = "Cassandra, 3 nodes"
    load = "java"
    nodes = len(HOSTS)

    def start(self) -> None:
        storage_port, self.port = free_ports(2)
        shared = {"storage_port": storage_port, "native_port": self.port, "seeds": ",".join(HOSTS)}
        template = self.settings()
        for i, host in enumerate(HOSTS):
            directory = self.stage.directory(f"cassandra{i + 1}")
            token = 2**64 * i // self.nodes - 2**63 + 1
            (directory / "cassandra.yaml").write_text(template.substitute(shared, host=host, token=token))
            self.run(Server(directory.name, self.command(directory), directory))
        self.await_ready()

    def settings(self) -> string.Template:
        return string.Template((FILES / "cassandra.yaml").read_text())

    def command(self, directory: Path) -> list[Any]:
        jars = self.options.cassandra / "server"
        # Cassandra's own script also preloads it where it is installed. On Debian it comes with Redis.
        jemalloc = ctypes.util.find_library("jemalloc")
        command = ["env", f"LD_PRELOAD={jemalloc}", "java", f"-Dcassandra.libjemalloc={jemalloc}"] if jemalloc else ["java"]
        command += [f"@{FILES / 'jvm.options'}", f"-javaagent:{next(jars.glob('jamm-*.jar'))}"]
        command += [f"-Dcassandra.config={(directory / 'cassandra.yaml').as_uri()}", f"-Dcassandra.storagedir={directory}"]
        # Native libraries are unpacked there, and a node that is killed leaves them behind.
        command += [f"-Djava.io.tmpdir={directory}", f"-Dlogback.configurationFile={FILES / 'logback.xml'}"]
        return [*command, "-cp", jars / "*", "org.apache.cassandra.service.CassandraDaemon"]

    def await_ready(self) -> None:
        """Until each node takes clients. The driver then waits until the nodes know each other."""
        for server, host in zip(self.servers, HOSTS, strict=True):
            self.await_answer(server, functools.partial(self.listens, host))

    def listens(self, host: str) -> bool:
        with socket.create_connection((host, self.port), timeout=5):
            return True

    def driver_command(self, endpoints: int) -> list[Any]:
        """Of a load generator that asks the first so many nodes."""
        build = self.options.cassandra
        addresses = ",".join(f"{host}:{self.port}" for host in HOSTS[:endpoints])
        return [*JAVA, "-cp", f"{build / 'classes'}:{build / 'driver' / '*'}", "CassandraStore", addresses]

    def always_fsynced(self) -> bool:
        """A node logs the settings in force when it starts."""
        return all("commitlog_sync=batch" in server.log.read_text() for server in self.servers)

    def version(self) -> str:
        found = re.search(r"Cassandra version: (\S+)", self.servers[0].log.read_text())
        return found[1] if found else "unknown"
