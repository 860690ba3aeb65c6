"""The mail service's outbox and delivery without a ledger, on a clock that the test moves."""
import contextlib
import json
import logging
import os
import ssl
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

import python_package

LIBRARY = python_package.installed(os.environ["CONCORDAT_BUILD"])
sys.path.insert(0, LIBRARY)
from concordat.mail_config import read_config  # noqa: E402
from concordat.mail_delivery import Delivery  # noqa: E402
from concordat.mail_message import Letter  # noqa: E402
from concordat.mail_outbox import Item, Outbox  # noqa: E402

MINUTE, HOUR, DAY = 60, 3600, 86400
START = 1_800_000_000.0


class Room:
    """An item's party is the local part of its address."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.now = folder, START
        self.problems: list[str] = []
        self.keep_alive = mock.Mock()
        self.outbox = self.open_outbox()

    def open_outbox(self) -> Any:
        outbox = Outbox(str(self.folder / "outbox.db"))
        outbox.db.execute("PRAGMA synchronous = OFF")
        return outbox

    def secret(self, name: str, text: str) -> str:
        (self.folder / name).write_text(text + "\n")
        (self.folder / name).chmod(0o600)
        return name

    def configure(self, port: int, name: str = "Ville", **relay: object) -> None:
        path = self.folder / "mail.yaml"
        path.write_text(json.dumps({
            "relay": {"host": "127.0.0.1", "port": port, "tls": "none", **relay}, "name": name,
            "from": "office@ville.example", "gateway": "https://ledger.ville.example", "state": ".",
            "profile": "none.json", "contracts": ["c"], "delivered": "."}))
        self.config = read_config(str(path))

    def command(self, *options: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [sys.executable, "-m", "concordat", "mail", str(self.folder / "mail.yaml"), *options],
            env={"PYTHONPATH": LIBRARY}, capture_output=True, text=True, timeout=300)

    def add(self, *parties: str, kind: str = "document", **detail: object) -> None:
        with self.outbox.db:
            for party in parties:
                self.outbox.add("test", Item(party, kind, "c", party, detail | {"name": party}))

    def prepare(self, item: Any) -> Any:
        address = f"{item.detail.get('to', item.party)}@members.example"
        if item.kind != "document":
            return Letter(item.id, address, "en", item.kind)
        return Letter(item.id, address, "en", "invoice", item.id, bytes(item.detail.get("size", 9)),
                      covers=tuple(item.detail.get("covers", ())))

    def delivery(self) -> Any:
        return Delivery(self.config, self.outbox, self.prepare,
                        lambda text, _: self.problems.append(text), self.keep_alive)

    def round(self, after_s: float = 0) -> None:
        self.now += after_s
        self.problems.clear()
        delivery = self.delivery()
        while delivery.take_turn(self.outbox.items("waiting")):
            pass

    def run_for(self, seconds: int, every_s: int) -> None:
        for _ in range(seconds // every_s):
            self.round(every_s)

    def waiting(self) -> dict[str, str]:
        return {item.id: item.reason for item in self.outbox.queue()}

    def by_post(self) -> dict[str, str]:
        return {item.id: item.reason for item in self.outbox.items("post")}

    def certificate(self) -> ssl.SSLContext:
        """Writes relay.crt and relay.key, and returns a server's context with them."""
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=r",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "relay.key", "-out",
                        "relay.crt"], cwd=self.folder, check=True, capture_output=True)
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        context.load_cert_chain(self.folder / "relay.crt", self.folder / "relay.key")
        return context


@contextlib.contextmanager
def post_room() -> Iterator[Room]:
    logging.getLogger("concordat.mail").disabled = True
    with tempfile.TemporaryDirectory(prefix="concordat-mail-") as folder:
        room = Room(Path(folder))
        with mock.patch("time.time", lambda: room.now):
            yield room
