"""Cassandra's replacement of a node that lost its disk, with the documents of the mode `operations`."""

import functools
import shutil
import string
import subprocess
from collections.abc import Hashable
from pathlib import Path
from typing import Any

from cassandra import HOSTS, Cassandra3
from client import JAVA
from disk_cluster import patience
from documents import Documents
from machine import Failure, Server, ended, lines_of, start_client
from memory import PATIENCE_SECONDS
from meter import KEEP_COMPILERS, Meter
from operations_report import Figures
from report import progress

REPLACED = 2
IDLE_CORES = 0.1
# Kvorum's nodes have no rate limits by default either.
UNTHROTTLED = "".join(f"{name}: 0MiB/s\n" for name in ("stream_throughput_outbound", "entire_sstable_stream_throughput_outbound"))
UNTHROTTLED += "compaction_throughput: 0MiB/s\n"


class Replaced(Cassandra3):
    def settings(self) -> string.Template:
        return string.Template(super().settings().template + UNTHROTTLED)

    def command(self, directory: Path, *flags: str) -> list[Any]:
        command = super().command(directory)
        at = command.index("-cp")
        return [*command[:at], KEEP_COMPILERS, *flags, *command[at:]]

    def client(self, action: str, index: int) -> list[Any]:
        build = self.options.cassandra
        return [*JAVA, "-cp", f"{build / 'classes'}:{build / 'driver' / '*'}", "CassandraDocuments", action, HOSTS[index], self.port]

    def state(self) -> Hashable:
        """The size of all tables, in steps that the system tables do not reach."""
        return tuple(sum(file.stat().st_size for file in server.directory.glob("data/compare/*/*")) >> 20 for server in self.servers)

    def meter(self) -> Meter:
        return Meter(self, self.state, patience(self.options.data_mib))

    def fill(self, documents: Documents) -> None:
        """The restart flushes the memtables, and leaves the nodes as cold as Kvorum's are."""
        with ended(start_client(self.client("put", 0), stdin=subprocess.PIPE)) as client:
            for rank in documents.in_load_order():
                key = documents.key(rank)
                client.stdin.buffer.write(b"%b %b\n" % (key, plain(documents.value(rank, key))))
            client.stdin.close()
            if client.wait(PATIENCE_SECONDS) != 0:
                raise Failure(f"{self.name} could not be loaded")
        for server in self.servers:
            server.stop(PATIENCE_SECONDS)
        for server in self.servers:
            server.start()
        self.await_ready()
        self.meter().until_rest(lambda: "", IDLE_CORES)

    def replace(self) -> dict[str, Any]:
        lost, host = self.servers.pop(REPLACED), HOSTS[REPLACED]
        logged = {server: len(server.log.read_text()) for server in self.servers}
        lost.kill()
        settings = (lost.directory / "cassandra.yaml").read_text()
        shutil.rmtree(lost.directory)
        lost.directory.mkdir()
        # A seed does not bootstrap.
        settings = settings.replace(",".join(HOSTS), ",".join(HOSTS[:REPLACED])).replace("auto_bootstrap: false", "auto_bootstrap: true")
        (lost.directory / "cassandra.yaml").write_text(settings)
        self.meter().until("the node to count as down", lambda: all("is now DOWN" in s.log.read_text()[at:] for s, at in logged.items()))
        meter = self.meter()
        self.run(Server(lost.name, self.command(lost.directory, f"-Dcassandra.replace_address_first_boot={host}"), lost.directory))
        done = meter.until("the replacement", functools.partial(self.listens, host))
        return meter.until_rest(lambda: "", IDLE_CORES).figures(done)

    def compare(self, documents: Documents) -> None:
        """With the other nodes gone, the new one can answer only from its own files."""
        log, others = self.servers[-1].log, len(self.servers) - 1
        logged = len(log.read_text())
        while len(self.servers) > 1:
            self.servers.pop(0).kill()
        # Until then it sends some reads to the dead nodes, and those time out.
        self.meter().until("the other nodes to count as down", lambda: log.read_text()[logged:].count("is now DOWN") >= others)
        found = bytearray(documents.count)
        with ended(start_client(self.client("print", REPLACED), stdout=subprocess.PIPE)) as client:
            for line in lines_of(client, PATIENCE_SECONDS):
                key, _, value = line.encode().partition(b" ")
                rank = documents.rank(key)
                if key != documents.key(rank) or value != plain(documents.value(rank, key)):
                    raise Failure(f"{self.name}: the new node has a wrong document: {line}")
                found[rank] = 1
        if not all(found):
            raise Failure(f"{self.name}: the new node lacks {found.count(0):,} of {documents.count:,} documents")
        progress(f"{self.name}: {documents.count:,} values on the new node are right")


def plain(value: bytes) -> bytes:
    """The text of a JSON string whose only escapes are those of quotes."""
    return value[1:-1].replace(b'\\"', b'"')


def measure(context: Any, figures: Figures) -> None:
    documents = Documents(context.options.data_mib)
    with context.started(Replaced) as cluster:
        progress(f"{cluster.name}: loading {documents.count:,} documents")
        cluster.fill(documents)
        progress(f"{cluster.name}: rebuild")
        figures.note(cluster.name, "rebuild", cluster.replace())
        cluster.compare(documents)
        figures.save()
