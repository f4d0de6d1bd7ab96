"""A private network in which every packet is delayed, as between the zones of a region.

Many kernels of containers and virtual machines lack netem, so a process holds the packets back.
"""

import collections
import contextlib
import fcntl
import multiprocessing
import os
import select
import shutil
import signal
import socket
import statistics
import struct
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from machine import LIBC, PR_SET_PDEATHSIG, Failure

DEVICE = "delayed"
# Nearly that of loopback, so that a message takes as few packets as there.
MTU = 65_000
# Further packets wait in the device's queue, which drops them once it is full, as a router does.
MOST_PACKETS = 4096
CLONE_NEWNET = 0x40000000
TUNSETIFF = 0x400454CA
IFF_TUN_WITHOUT_HEADER = 0x1001
# Routing rules cannot name a process. So a client that may share a node's zone runs as this user, who has an address of its own.
CLIENT_USER = 65534
CLIENT_ADDRESS = "127.0.0.100"
# Goes before such a client's command. The client keeps root's access to the files of the run.
AS_CLIENT = ("setpriv", f"--reuid={CLIENT_USER}", "--inh-caps=+dac_override", "--ambient-caps=+dac_override", "--pdeathsig=keep")
# What a process sends goes into the device. What comes out of the device is delivered.
ROUTING = f"""
link set lo up
link set {DEVICE} mtu {MTU} up
route add default dev {DEVICE} src 127.0.0.1 table 100
route add default dev {DEVICE} src {CLIENT_ADDRESS} table 101
rule add priority 4 lookup local
rule add priority 3 iif lo ipproto tcp lookup 100
rule add priority 2 iif lo ipproto tcp uidrange {CLIENT_USER}-{CLIENT_USER} lookup 101
rule delete priority 0
"""


def lacks() -> str | None:
    """What this machine lacks for such a network, if anything."""
    if os.geteuid() != 0:
        return "root"
    if not shutil.which("ip"):
        return "the package iproute2"
    return None if os.path.exists("/dev/net/tun") else "/dev/net/tun"


@contextlib.contextmanager
def delayed(round_trip_ms: int) -> Iterator[float]:
    """Moves this process, and all that it starts, into the network for good. Yields the measured round trip in milliseconds."""
    if LIBC.unshare(CLONE_NEWNET) != 0:
        raise Failure("--round-trip-ms could not create a network namespace: in a container, add the capabilities SYS_ADMIN and NET_ADMIN")
    try:
        device = open_device()
    except (OSError, subprocess.CalledProcessError) as cause:
        raise Failure(f"--round-trip-ms could not set up its network: {cause}") from cause
    carrier = multiprocessing.get_context("fork").Process(target=carry, args=(device, round_trip_ms / 2000))
    carrier.start()
    try:
        yield measure_round_trip_ms()
    finally:
        carrier.kill()
        carrier.join()
        os.close(device)


@contextlib.contextmanager
def sharing_zone(port: int) -> Iterator[None]:
    """Meanwhile no packet is delayed between this port and the clients that run AS_CLIENT, even on open connections."""
    rules = [f"from {CLIENT_ADDRESS} dport {port}", f"to {CLIENT_ADDRESS} sport {port}"]
    configure("".join(f"rule add priority 1 ipproto tcp {rule} lookup local\n" for rule in rules))
    try:
        yield
    finally:
        configure("".join(f"rule delete priority 1 ipproto tcp {rule}\n" for rule in rules))


def configure(commands: str) -> None:
    subprocess.run(["ip", "-batch", "-"], input=commands, text=True, check=True)


def open_device() -> int:
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), IFF_TUN_WITHOUT_HEADER))
    # The kernel would drop packets with loopback addresses on any other device.
    for scope in ("all", DEVICE):
        for name, value in {"route_localnet": "1", "accept_local": "1", "rp_filter": "0"}.items():
            Path("/proc/sys/net/ipv4/conf", scope, name).write_text(value)
    configure(ROUTING)
    return device


def carry(device: int, one_way_seconds: float) -> None:
    """Returns each packet to the kernel after the delay."""
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    # After Ctrl-C the stores still need the network to stop.
    os.setpgid(0, 0)
    # A network does not slow down when the stores are busy.
    os.nice(-20)
    packets: collections.deque[tuple[float, bytes]] = collections.deque()
    while True:
        wait = packets[0][0] - time.monotonic() if packets else None
        if wait is not None and wait <= 0:
            os.write(device, packets.popleft()[1])
        elif select.select([device] if len(packets) < MOST_PACKETS else [], [], [], wait)[0]:
            packets.append((time.monotonic() + one_way_seconds, os.read(device, MTU)))


def measure_round_trip_ms() -> float:
    """Opening a connection takes one round trip."""
    times = []
    with socket.create_server(("127.0.0.1", 0)) as server:
        for _ in range(21):
            with socket.socket() as client:
                client.settimeout(10)
                began = time.monotonic()
                if client.connect_ex(server.getsockname()) != 0:
                    raise Failure("the network of --round-trip-ms opened no connection within 10 s")
                times.append(1000 * (time.monotonic() - began))
    return statistics.median(times)
