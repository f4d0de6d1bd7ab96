"""HTTP/1.1 without I/O. httptools parses the responses."""

from __future__ import annotations

from collections.abc import Callable

import httptools

from ._endpoints import Endpoint
from ._time import now

_MAX_HEAD_BYTES = 1 << 20


class Exchange:
    """One request and its response. With `build_body` it is a POST, and otherwise a GET.

    The body is built only once there is a connection, so a write that finds none is never in doubt.
    """

    def __init__(
        self,
        endpoint: Endpoint,
        path: str,
        headers: dict[str, str],
        *,
        on_head: Callable[[Exchange], None],
        build_body: Callable[[], bytes] | None = None,
    ) -> None:
        self.endpoint = endpoint
        self._path = path
        self._request_headers = headers
        self._on_head = on_head
        self._build_body = build_body
        self._parser: httptools.HttpResponseParser | None = None
        # The IP address of a connection that was opened for this exchange.
        self._address: str | None = None

        self.is_sent = False
        self.sent_at = 0.0
        self.responded_at = 0.0
        self.active_at = now()
        self.received_bytes = 0
        self.status = 0
        self.headers: dict[bytes, bytes] = {}
        # What has arrived of the body. Its reader removes what it has consumed.
        self.body = bytearray()
        self.is_complete = False
        self.keeps_alive = False
        self.error: str | None = None

    @property
    def has_ended(self) -> bool:
        return self.is_complete or self.error is not None

    def try_address(self, address: str) -> None:
        """Notes an attempt to connect, which follows the failure of any earlier one."""
        if self._address:
            self.endpoint.try_last(self._address)
        self._address = address

    def serialize(self) -> bytes:
        """The request, which counts as sent from now on."""
        self._parser = httptools.HttpResponseParser(self)
        self.is_sent = True
        self.sent_at = self.active_at = now()
        method = "GET"
        body = b""
        headers = {"Host": self.endpoint.authority, **self._request_headers}
        if self._build_body:
            method = "POST"
            body = self._build_body()
            headers["Content-Length"] = str(len(body))
        fields = "".join([f"{name}: {value}\r\n" for name, value in headers.items()])
        head = f"{method} {self.endpoint.base_path}{self._path} HTTP/1.1\r\n{fields}\r\n"
        return head.encode("ascii") + body

    def receive(self, data: bytes) -> None:
        if self.has_ended or not self._parser:
            self.keeps_alive = False
            return
        self.active_at = now()
        self.received_bytes += len(data)
        self.endpoint.record_data()
        try:
            self._parser.feed_data(data)
        except httptools.HttpParserCallbackError as error:
            # The parser wraps even a KeyboardInterrupt.
            raise error.__context__ or error from None
        except (httptools.HttpParserError, httptools.HttpParserUpgrade):
            self.fail("the response is not valid HTTP")
        if not self.status and self.received_bytes > _MAX_HEAD_BYTES:
            self.fail("the response's headers are too long")

    def receive_eof(self) -> None:
        is_framed = b"content-length" in self.headers or b"transfer-encoding" in self.headers
        if self.status and not is_framed and not self.error:
            self.is_complete = True
        self.fail("the connection was closed")

    def fail(self, cause: str | Exception) -> None:
        """Ends the exchange through the fault of the endpoint."""
        self.keeps_alive = False
        if not self.has_ended:
            self.endpoint.is_unresponsive = True
            summary = "no response" if self.is_sent else "no connection"
            self.error = f"{summary} ({str(cause) or type(cause).__name__})"

    def abort(self, reason: str) -> None:
        """Ends the exchange by the client's choice."""
        self.keeps_alive = False
        if not self.has_ended:
            self.error = reason

    def close(self) -> None:
        if self._address and not self.status:
            self.endpoint.try_last(self._address)
        # Breaks the reference cycles, so that large bodies are freed at once.
        self._parser = None
        self._build_body = None

    # The parser's callbacks.

    def on_header(self, name: bytes, value: bytes) -> None:
        if not self.status:
            self.headers[name.lower()] = value

    def on_headers_complete(self) -> None:
        assert self._parser
        status = self._parser.get_status_code()
        if status >= 200 and not self.status:
            self.status = status
            self.responded_at = now()
            self._on_head(self)

    def on_body(self, data: bytes) -> None:
        if not self.is_complete:
            self.body += data

    def on_message_complete(self) -> None:
        assert self._parser
        if self.status:
            self.keeps_alive = self._parser.should_keep_alive() and not self.is_complete
            self.is_complete = True
