"""Makes every fsync take longer, as on the network volumes of a cloud.

etcd calls the kernel without the C library, so a preloaded library would miss it. Instead a seccomp filter suspends each call
until a supervising process lets it continue: see seccomp_unotify(2).
"""

import collections
import contextlib
import ctypes
import ctypes.util
import errno
import fcntl
import multiprocessing
import os
import select
import signal
import struct
import time
from collections.abc import Iterator

from machine import LIBC, PR_SET_PDEATHSIG, Failure

# From seccomp.h and linux/seccomp.h.
ACT_ALLOW = 0x7FFF0000
ACT_NOTIFY = 0x7FC00000
ACT_ERRNO = 0x00050000
NOTIF_RECV = 0xC0502100
NOTIF_SEND = 0xC0182101
NOTIF_BYTES = 80
FLAG_CONTINUE = 1
# A filter cannot see the synced writes in an io_uring, so Kvorum must do without one, as it does in Docker.
ACTIONS = {b"fsync": ACT_NOTIFY, b"fdatasync": ACT_NOTIFY, b"io_uring_setup": ACT_ERRNO | errno.EPERM}


def lacks() -> str | None:
    """What this machine lacks for such a delay, if anything."""
    if os.geteuid() != 0:
        return "root"
    return None if ctypes.util.find_library("seccomp") else "the package libseccomp2"


@contextlib.contextmanager
def delayed(delay_ms: int) -> Iterator[None]:
    """Applies to this process and all that it starts. A filter cannot be removed, so after the block their fsyncs fail."""
    listener = load_filter()
    supervisor = multiprocessing.get_context("fork").Process(target=supervise, args=(listener, delay_ms / 1000))
    supervisor.start()
    os.close(listener)
    try:
        yield
    finally:
        supervisor.kill()
        supervisor.join()


def load_filter() -> int:
    """Returns the descriptor on which the kernel reports the suspended calls."""
    seccomp = ctypes.CDLL(ctypes.util.find_library("seccomp"))
    seccomp.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(seccomp.seccomp_init(ACT_ALLOW))
    for name, action in ACTIONS.items():
        checked(seccomp.seccomp_rule_add_array(rules, action, seccomp.seccomp_syscall_resolve_name(name), 0, None))
    checked(seccomp.seccomp_load(rules))
    return checked(seccomp.seccomp_notify_fd(rules))


def checked(result: int) -> int:
    if result < 0:
        raise Failure(f"--fsync-ms could not load its seccomp filter ({os.strerror(-result)}): it needs Linux 5.7 and libseccomp 2.5")
    return result


def supervise(listener: int, delay_seconds: float) -> None:
    """Lets each call continue after the delay. Calls wait side by side, as if each node had its own disk."""
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    # After Ctrl-C the stores still need their disks to stop.
    os.setpgid(0, 0)
    # A disk does not slow down when the processors are busy.
    os.nice(-20)
    calls: collections.deque[tuple[float, int]] = collections.deque()
    while True:
        wait = calls[0][0] - time.monotonic() if calls else None
        # The kernel forgets a call whose thread was killed or interrupted.
        with contextlib.suppress(FileNotFoundError):
            if wait is not None and wait <= 0:
                fcntl.ioctl(listener, NOTIF_SEND, struct.pack("QqiI", calls.popleft()[1], 0, 0, FLAG_CONTINUE))
            elif select.select([listener], [], [], wait)[0]:
                (call_id,) = struct.unpack_from("Q", fcntl.ioctl(listener, NOTIF_RECV, bytes(NOTIF_BYTES)))
                calls.append((time.monotonic() + delay_seconds, call_id))
