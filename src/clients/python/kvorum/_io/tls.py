"""TLS in memory. An SSLSocket cannot safely be shut down from another thread."""

import ssl
from contextlib import suppress

from .alpn import Http1Context

_RECORD_BYTES = 1 << 14


class Tls:
    def __init__(self, context: ssl.SSLContext, host: str) -> None:
        self._incoming = ssl.MemoryBIO()
        self._outgoing = ssl.MemoryBIO()
        self._session = Http1Context(context).wrap_bio(
            self._incoming, self._outgoing, server_hostname=host
        )
        self.is_established = False
        self.is_closed = False

    def handshake(self, received: bytes) -> bytes:
        """Takes the next step, and returns what to send."""
        self._incoming.write(received)
        with suppress(ssl.SSLWantReadError):
            self._session.do_handshake()
            self.is_established = True
        return self._outgoing.read()

    def encrypt(self, plaintext: bytes) -> bytes:
        rest = memoryview(plaintext)
        while rest:
            written = self._session.write(rest)
            rest = rest[written:]
        return self._outgoing.read()

    def decrypt(self, received: bytes) -> bytes:
        self._incoming.write(received)
        records = []
        with suppress(ssl.SSLWantReadError):
            while self._incoming.pending and not self.is_closed:
                record = self._session.read(_RECORD_BYTES)
                records.append(record)
                self.is_closed = not record
        return b"".join(records)
