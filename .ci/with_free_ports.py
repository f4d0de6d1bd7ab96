#!/usr/bin/env python3
"""Runs a command with CLUSTER_BASE_PORT set to the first of 250 free ports.

Like FreePorts in the Java tests, it claims the block by listening on the port below it. The command inherits that socket.
"""

import os
import signal
import socket
import sys
from contextlib import suppress

FIRST, END, BLOCK = 10_000, 32_000, 250


def claim_block() -> socket.socket:
    for port in range(FIRST, END - BLOCK, BLOCK + 1):
        with suppress(OSError):
            claim = socket.create_server(("127.0.0.1", port))
            for offset in range(1, BLOCK + 1):
                socket.create_server(("127.0.0.1", port + offset)).close()
            return claim
    sys.exit(f"No block of {BLOCK} ports is free from {FIRST} to {END}")


def main() -> None:
    claim = claim_block()
    claim.set_inheritable(True)
    os.environ["CLUSTER_BASE_PORT"] = str(claim.getsockname()[1] + 1)
    # Python ignores this signal, and the command would inherit that.
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    os.execvp(sys.argv[1], sys.argv[1:])


if __name__ == "__main__":
    main()
