"""The processor time of a request in a cluster of twelve nodes, beside that of other builds of Kvorum.

With so many peers, few requests share a call between nodes. Each build's nodes share one JVM: two dozen JVMs would compile for half an
hour, and then measure how they drive each other out of the processor's caches.
"""

import contextlib
import functools
from collections.abc import Iterator
from typing import Any

import builds
from client import client_of, compile_client, java_client
from fill import fill
from generators import timed
from machine import Failure, Server, free_ports
from measure import load_of
from report import progress
from settling import compilers_first, processes_of, until_compilers_rest
from subjects import Kvorum3, java

CALLS_PER_NODE = 16
JAVA_OPTS = ["-Xmx3g"]
# Nodes that share a JVM share its log too, and each of them would write every line.
FLAGS = [f"--set={setting}" for setting in (*builds.SETTINGS, "log.requests=errors")]
# What the manifest of the jar opens, which counts only with -jar.
OPENS = [f"--add-opens=java.base/{package}=ALL-UNNAMED" for package in ("java.nio", "sun.nio.ch", "java.lang")]


class Kvorum12(Kvorum3):
    name = "kvorum-12"
    title = "Kvorum, 12 nodes in one JVM"
    nodes = 12

    def start(self) -> None:
        self.ports = free_ports(self.nodes)
        self.url = self.url_of(0)
        commands = [self.command(index) for index in range(self.nodes)]
        arguments = [word for command in commands for word in ("--and", *command[command.index("server") :], *FLAGS)][1:]
        command = [*java(self.options), *OPENS, "-cp", f"{self.options.classes}:{self.jar}", "ManyNodes", *arguments]
        self.run(Server(self.name, command, self.stage.directory(f"{self.prefix}jvm")))
        for index in range(self.nodes):
            self.await_answer(self.servers[0], functools.partial(self.complete, self.url_of(index)))


def run(context: Any) -> None:
    options = context.options
    jars = builds.jars_of(options)
    kinds = [type("Build", (Kvorum12,), {"jar": jar, "name": f"build{i}", "prefix": f"build{i}-"}) for i, jar in enumerate(jars)]
    cells: list[dict[str, Any]] = [{"subject": Kvorum12.name, "op": op, "cpu_us": []} for op in options.ops]
    with context.started_together(kinds, java_opts=JAVA_OPTS) as clusters, contextlib.ExitStack() as clients:
        subjects = [clients.enter_context(by_own_client(cluster)) for cluster in clusters]
        for subject in subjects:
            fill(subject, options.keys, options.value_bytes, CALLS_PER_NODE * subject.nodes)
            settle(subject, options)
        for number in range(options.rounds):
            for cell in cells:
                order = [(number + place) % len(subjects) for place in range(len(subjects))]
                found = {i: cost(subjects[i], cell["op"], options, options.seconds) for i in order}
                cell["cpu_us"].append([found[i] for i in range(len(subjects))])
                progress(f"round {number + 1}, {cell['op']}: " + ", ".join(f"{us:.1f} µs" for us in cell["cpu_us"][-1]))
            context.save({"jars": [str(jar) for jar in jars], "cells": cells})
    builds.show(cells, jars)


@contextlib.contextmanager
def by_own_client(cluster: Any) -> Iterator[Any]:
    jar, sources = client_of(cluster)
    classes = compile_client(jar, cluster.stage.directory(f"{cluster.prefix}client"), sources)
    with java_client(cluster, cluster.nodes, classes, jar) as subject:
        subject.name = cluster.name
        yield subject


def settle(subject: Any, options: Any) -> None:
    processes = processes_of(subject)

    def send_all() -> None:
        for op in options.ops:
            cost(subject, op, options, options.warmup, may_fail=True)

    with compilers_first(processes):
        until_compilers_rest(subject.name, processes, send_all, options.settle * len(options.ops))


def cost(subject: Any, op: str, options: Any, seconds: int, may_fail: bool = False) -> float:
    """Microseconds of all nodes for a request, without the compilers."""
    before = builds.all_seconds(subject) - builds.compiling_seconds(subject)
    result = timed(subject, load_of(options, op, CALLS_PER_NODE * subject.nodes), seconds, seed=1)
    if result["failed"] > 0 and not may_fail:
        raise Failure(f"{subject.jar}: {result['failed']} of {result['requests']} requests failed {result['failures']}")
    return float(1e6 * (builds.all_seconds(subject) - builds.compiling_seconds(subject) - before) / result["requests"])
