"""Each feature as a command of kvorum, etcdctl or valkey-cli. Files are written to the caller's own directory."""

import json
import os
import subprocess
from pathlib import Path
from typing import Any

from row import RATE, RATE_SECONDS, Row


class CommandCalls(Row):
    def __init__(self, program: list[str], **arguments: Any) -> None:
        super().__init__(**arguments)
        self.program = program

    def run(self, *arguments: object, source: str = os.devnull, target: str = os.devnull) -> None:
        """It has no timeout, because Python would then poll for the command's end."""
        with open(source, "rb") as stdin, open(target, "wb") as stdout:
            ended = subprocess.run([*self.program, *map(str, arguments)], stdin=stdin, stdout=stdout, stderr=subprocess.PIPE, check=False)
        if ended.returncode != 0:
            raise AssertionError(f"status {ended.returncode}: {ended.stderr.decode().strip()}")


class KvorumCommandCalls(CommandCalls):
    async def call_put(self) -> None:
        self.run("put", self.key, "-", source=self.file)

    async def call_get(self) -> None:
        self.run("get", self.key)

    async def call_add(self) -> None:
        self.run("add", self.key, 1)

    async def call_rate_limit(self) -> None:
        self.run("rate-limit", self.key, "--rate", RATE, "--per", f"{RATE_SECONDS}s")

    async def call_lock(self) -> None:
        self.run("lock", self.key, "--", "true")

    async def call_keys(self) -> None:
        self.run("list", self.key)

    async def call_entries(self) -> None:
        self.run("list", self.key, "--values")

    async def call_count(self) -> None:
        self.run("count", self.key)

    async def call_delete_prefix(self) -> None:
        self.run("delete", "--prefix", self.key, "--yes")

    async def call_watch(self) -> None:
        command = [*self.program, "watch", self.key, "-o", "json"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as watch:
            assert watch.stdout
            line = ""
            for line in watch.stdout:
                if '"synced"' in line:
                    watch.kill()
                    return
        raise AssertionError(f"the watch ended before it was synced, with {line}")

    async def call_export(self) -> None:
        self.run("export", "--prefix", self.key, "exported")

    async def call_backup(self) -> None:
        self.run("backup", "--prefix", self.key, f"{self.count}.backup")

    async def before_import(self) -> None:
        Path("records").write_text("".join(json.dumps({"key": key, "value": self.value}) + "\n" for key in self.keys))

    async def call_import(self) -> None:
        self.run("import", "records")

    async def before_restore(self) -> None:
        if not Path(f"{self.count}.backup").exists():
            await self.call_backup()

    async def call_restore(self) -> None:
        self.run("restore", f"{self.count}.backup", "--overwrite")


class EtcdctlCalls(CommandCalls):
    async def call_put(self) -> None:
        self.run("put", self.key, source=self.file)

    async def call_get(self) -> None:
        self.run("get", self.key)

    async def call_lock(self) -> None:
        self.run("lock", self.key, "true")

    async def call_keys(self) -> None:
        self.run("get", "--prefix", self.key, "--keys-only")

    async def call_entries(self) -> None:
        self.run("get", "--prefix", self.key)

    async def call_count(self) -> None:
        self.run("get", "--prefix", self.key, "--limit", 1, "--keys-only", "-w", "fields")

    async def call_delete_prefix(self) -> None:
        self.run("del", "--prefix", self.key)

    async def call_export(self) -> None:
        self.run("get", "--prefix", self.key, "-w", "json", target="exported")

    async def call_backup(self) -> None:
        self.run("snapshot", "save", "snapshot")


class ValkeyCliCalls(CommandCalls):
    async def call_add(self) -> None:
        self.run("INCR", self.key)

    async def call_rate_limit(self) -> None:
        self.run("FCALL", "rate_limit", 1, self.key, RATE, RATE_SECONDS)

    async def before_import(self) -> None:
        Path("commands").write_text("".join(f"SET {key} {json.dumps(self.value)}\r\n" for key in self.keys))

    async def call_import(self) -> None:
        self.run("--pipe", source="commands")

    before_restore, call_restore = before_import, call_import
