"""Kvorum with TLS and tokens, set up as an operator does it."""

import ssl
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

import builds
from machine import Failure, run_client
from subjects import Kvorum

MAKE_CERTIFICATES = Path(__file__).resolve().parents[3] / "deploy" / "make-certificates"


def secured(kind: Any, way: str) -> Any:
    """A subject with the nodes of this kind, and with those of tls and tokens that the way names: "tls+tokens"."""
    given = {"name": f"{kind.name} {way}", "prefix": f"{way}-", "nodes": kind.nodes, "guards": way.split("+")}
    return type(kind.__name__, (Secured,), {**given, "settings": builds.SETTINGS})


class Secured(Kvorum):
    name: str
    guards: list[str]

    def start(self) -> None:
        self.files: Path = self.stage.directory(f"{self.prefix}files")
        self.trust: ssl.SSLContext | None = None
        self.headers: dict[str, str] = {}
        if "tls" in self.guards:
            run_client([MAKE_CERTIFICATES, self.files, *map(self.node, range(self.nodes))], 60)
            self.trust = ssl.create_default_context(cafile=self.files / "ca.pem")
        if "tokens" in self.guards:
            command = ["java", "-jar", self.options.jar, "token", "create", "load", "--read", "key-", "--write", "key-", "--monitor"]
            token = run_client([*command, "--file", self.files / "accounts.json"], 60).strip()
            self.headers = {"Authorization": f"Bearer {token}"}
            self.private_file("token", token)
        super().start()
        if "tokens" in self.guards:
            self.require_refusal()

    def private_file(self, name: str, text: str) -> None:
        (self.files / name).touch(0o600)
        (self.files / name).write_text(text)

    def require_refusal(self) -> None:
        """Tokens that nobody looks at would be cheap."""
        try:
            urllib.request.urlopen(f"{self.url}/kv/key-", timeout=30, context=self.trust).close()
        except urllib.error.HTTPError as refusal:
            if refusal.code == 401:
                return
        raise Failure(f"{self.name} does not ask for a token")

    def command(self, index: int) -> list[Any]:
        own = self.files / self.node(index)
        certificate = [f"tls.certificateFile={own}.pem", f"tls.keyFile={own}-key.pem"]
        settings = {
            "tls": ["tls.mode=required", *certificate, f"tls.authoritiesFile={self.files}/ca.pem"],
            "tokens": [f"access.accountsFile={self.files}/accounts.json"],
        }
        return [*super().command(index), *(f"--set={setting}" for guard in self.guards for setting in settings.get(guard, []))]

    def url_of(self, index: int) -> str:
        return f"{'https' if self.trust else 'http'}://127.0.0.1:{self.ports[index]}"

    def ask(self, url: str, seconds: int = 5) -> str:
        with urllib.request.urlopen(urllib.request.Request(url, headers=self.headers), timeout=seconds, context=self.trust) as answer:
            return str(answer.read().decode())

    def credentials(self) -> list[str]:
        return [f"tokenfile={self.files}/token"] if self.headers else []
