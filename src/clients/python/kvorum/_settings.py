"""A client's arguments, checked and resolved once, so that a forked child sees the same."""

import os
import re
import ssl
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

from ._endpoints import parse_urls
from ._time import Duration, to_seconds

File = str | os.PathLike[str]


class Settings:
    def __init__(
        self,
        endpoints: Sequence[str | Iterable[str]],
        *,
        timeout: Duration,
        connect_timeout: Duration,
        token: str | Callable[[], object] | None,
        token_file: File | None,
        authorities: File | None,
        certificate: File | tuple[File, File] | None,
        ssl_context: ssl.SSLContext | None,
        connections: int,
        wait_queue: int,
        retry_writes: bool,
        max_answer_bytes: int,
    ) -> None:
        has_tls_files = authorities is not None or certificate is not None
        if ssl_context and has_tls_files:
            raise ValueError("Set either ssl_context, or authorities and certificate")
        if token is not None and token_file is not None:
            raise ValueError("Set either token or token_file")
        if connections < 1:
            raise ValueError(f"connections must be at least 1, got {connections}")
        if wait_queue < 0:
            raise ValueError(f"wait_queue must be at least 0, got {wait_queue}")

        self.timeout = to_seconds("timeout", timeout)
        self.connect_timeout = to_seconds("connect_timeout", connect_timeout)
        self.connections = connections
        self.wait_queue = wait_queue
        self.retry_writes = retry_writes
        self.max_answer_bytes = max_answer_bytes

        scheme = "https" if has_tls_files or ssl_context else "http"
        self.urls = parse_urls(endpoints or ["localhost:8080"], default_scheme=scheme)
        self.ssl_context = ssl_context
        # Loading the system's authorities takes time that plain HTTP can save.
        uses_tls = any(url.lower().startswith("https:") for url in self.urls)
        if not ssl_context and (has_tls_files or uses_tls):
            self.ssl_context = _create_ssl_context(authorities, certificate)

        self.token = ""
        self.token_supplier: Callable[[], object] | None = None
        if token_file is not None:
            path = Path(token_file).absolute()
            self.token_supplier = lambda: _read_token(path)
            self.token = _read_token(path)
        elif callable(token):
            self.token_supplier = token
        elif token is not None:
            self.token = check_token(token)

    def resolve_timeout(self, timeout: Duration | None) -> float:
        return self.timeout if timeout is None else to_seconds("timeout", timeout)


def check_token(token: object) -> str:
    if not isinstance(token, str) or not re.fullmatch(r"[!-~]+", token.strip()):
        raise ValueError("A token must be one word of printable ASCII characters")
    return token.strip()


def _read_token(path: Path) -> str:
    try:
        return check_token(path.read_text("utf-8-sig"))
    except ValueError:
        # A UnicodeDecodeError would carry the file's bytes.
        raise ValueError(
            f"The token file {path} must hold one word of printable ASCII characters. "
            "Check its content, and save it as UTF-8"
        ) from None


def _create_ssl_context(
    authorities: File | None, certificate: File | tuple[File, File] | None
) -> ssl.SSLContext:
    try:
        context = ssl.create_default_context(cafile=authorities)
    except OSError as error:
        raise ValueError(f"authorities must name a PEM file with certificates: {error}") from None
    if certificate is None:
        return context
    chain, key = certificate if isinstance(certificate, tuple) else (certificate, None)
    try:
        # Without a password, OpenSSL would prompt for one on the terminal.
        context.load_cert_chain(chain, key, password="")
    except OSError as error:
        raise ValueError(
            f"certificate must name PEM files with a certificate and its unencrypted key: {error}"
        ) from None
    return context
