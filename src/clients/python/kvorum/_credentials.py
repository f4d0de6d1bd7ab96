"""Tokens and TLS files. No message shows a token."""

import asyncio
import math
import os
import re
import ssl
from collections.abc import Callable
from pathlib import Path

from ._errors import UnavailableError
from ._time import now

File = str | os.PathLike[str]


def _checked(token: object) -> str:
    # The HTTP library would quote an invalid header in its error.
    if not isinstance(token, str) or not re.fullmatch(r"[!-~]+", token.strip()):
        raise ValueError("A token must be one word of printable ASCII characters")
    return token.strip()


class Token:
    """A fixed token, or one that a file or function supplies once it is a second old or was rejected."""

    def __init__(self, token: str | Callable[[], str] | None, file: File | None) -> None:
        if token is not None and file is not None:
            raise ValueError("Set either token or token_file")
        self._supplier = token if callable(token) else None
        self._text = "" if token is None or callable(token) else _checked(token)
        self.file = path = None if file is None else Path(file).absolute()
        if path:
            self._supplier = lambda: path.read_text("utf-8-sig")
            self._text = _checked(self._supplier())
        self._renewed_at = -math.inf
        self._renewal: asyncio.Future[None] | None = None
        self._trouble = ""

    def rejected(self) -> None:
        self._renewed_at = -math.inf

    async def headers(self) -> dict[str, str]:
        if self._supplier and now() - self._renewed_at > 1:
            if not self._renewal or self._renewal.done():
                self._renewal = asyncio.get_running_loop().run_in_executor(None, self._renew, self._supplier)
            await asyncio.shield(self._renewal)
        if self._supplier and not self._text:
            raise UnavailableError(f"The request was not sent, because the token function failed with {self._trouble}")
        return {"Authorization": f"Bearer {self._text}"} if self._text else {}

    def _renew(self, supplier: Callable[[], str]) -> None:
        """Keeps the previous token if the supplier fails."""
        try:
            self._text = _checked(supplier())
        except Exception as failure:
            self._trouble = type(failure).__name__
        self._renewed_at = now()


def tls_context(authorities: File | None, certificate: File | tuple[File, File] | None) -> ssl.SSLContext:
    try:
        context = ssl.create_default_context(cafile=None if authorities is None else os.fspath(authorities))
    except OSError as failure:
        raise ValueError(f"authorities must name a PEM file with certificates: {failure}") from None
    if certificate is not None:
        chain, key = certificate if isinstance(certificate, tuple) else (certificate, None)
        try:
            # Without a password, OpenSSL would prompt for one on the terminal.
            context.load_cert_chain(chain, key, password="")
        except OSError as failure:
            raise ValueError(f"certificate must name PEM files with a certificate and its unencrypted key: {failure}") from None
    return context
