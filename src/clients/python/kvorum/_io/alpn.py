"""Offers only HTTP/1.1, with an SSLContext that the application may also use for HTTP/2.

The ssl module can neither copy a context, nor tell its ALPN protocols, nor set those of one
connection. But a connection copies them when it is created, and shows them in its ClientHello. So
they are read from there, replaced for that instant, and put back.
"""

import os
import ssl
from contextlib import suppress
from io import BytesIO

from .._mutex import create_mutex

_HTTP1 = ["http/1.1"]
_ALPN_EXTENSION = b"\x00\x10"
# The headers of the record and the message, the version and the random bytes: RFC 8446, 4.1.2.
_FIXED_HELLO_BYTES = 5 + 4 + 2 + 32


class Http1Context:
    """Stands in for an SSLContext, of which event loops call only this method."""

    # One for the process, because clients can share a context.
    _mutex = create_mutex()

    def __init__(self, context: ssl.SSLContext) -> None:
        self._context = context

    def wrap_bio(
        self,
        incoming: ssl.MemoryBIO,
        outgoing: ssl.MemoryBIO,
        server_side: bool = False,
        server_hostname: str | None = None,
    ) -> ssl.SSLObject:
        with self._mutex:
            original = _offered_protocols(self._context, server_hostname)
            try:
                self._context.set_alpn_protocols(_HTTP1)
                return self._context.wrap_bio(
                    incoming, outgoing, server_side=server_side, server_hostname=server_hostname
                )
            finally:
                self._context.set_alpn_protocols(original)

    @classmethod
    def reset_after_fork(cls) -> None:
        cls._mutex = create_mutex()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=Http1Context.reset_after_fork)


def _offered_protocols(context: ssl.SSLContext, host: str | None) -> list[str]:
    outgoing = ssl.MemoryBIO()
    with suppress(ssl.SSLWantReadError):
        context.wrap_bio(ssl.MemoryBIO(), outgoing, server_hostname=host).do_handshake()
    hello = BytesIO(outgoing.read()[_FIXED_HELLO_BYTES:])
    _session_id, _ciphers, _compressions, extensions = [
        _read_vector(hello, length_bytes) for length_bytes in (1, 2, 1, 2)
    ]
    while kind := extensions.read(2):
        extension = _read_vector(extensions, 2)
        if kind == _ALPN_EXTENSION:
            names = _read_vector(extension, 2)
            protocols = []
            while name := _read_vector(names, 1).read():
                protocols.append(name.decode())
            return protocols
    return []


def _read_vector(source: BytesIO, length_bytes: int) -> BytesIO:
    return BytesIO(source.read(int.from_bytes(source.read(length_bytes), "big")))
