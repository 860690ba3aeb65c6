"""A gateway in front of a node of a lab, and callers of it, for tests.

    with Gateway(bench, "ville", tokens={"desk": "ville/client/client"}, origins=["*"]) as gateway:
        gateway.call("Operator/Status", {}, gateway.bearer("desk")).json()

Tokens name a certificate of the lab without its ending; other keywords are keys of the settings.
"""
import http.client
import json
import os
import re
import secrets
import signal
import ssl
import struct
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import harness
from harness import wait_for

PATIENCE = 120  # seconds: the machine may be busy
Headers = dict[str, str]


@dataclass
class Answer:
    status: int
    headers: Headers
    body: bytes

    def json(self) -> Any:
        return json.loads(self.body)

    def brief(self) -> tuple[int, str | None]:
        return self.status, self.headers.get("concordat-reason")


def frame(message: bytes) -> bytes:
    return struct.pack(">BI", 0, len(message)) + message


def frames(body: bytes) -> tuple[list[bytes], Any]:
    """The messages of a Connect stream, and its end."""
    messages, at = [], 0
    while True:
        flag, size = struct.unpack_from(">BI", body, at)
        messages.append(body[at + 5:at + 5 + size])
        at += 5 + size
        if flag != 0:
            assert (flag, at) == (2, len(body)), "a stream ends with its one last frame"
            return messages[:-1], json.loads(messages[-1])


def events(lines: Any) -> Iterator[dict[str, Any]]:
    """Server-sent events; their data are parsed."""
    event: dict[str, Any] = {}
    for line in lines:
        name, _, value = line.decode().rstrip("\n").partition(": ")
        if name in ("id", "event", "data"):
            event[name] = json.loads(value) if name == "data" else value
        elif event:
            yield event
            event = {}


class Gateway:
    def __init__(self, bench: Any, node: str = "ville", tls: bool = False,
                 tokens: dict[str, str] | None = None, **settings: Any) -> None:
        lab = bench.lab
        self.program = harness.lab_module.binary(bench.build, "concordat-gateway")
        self.folder = tempfile.mkdtemp(prefix="gateway-", dir=bench.folder)
        self.tokens = {name: secrets.token_hex(16) for name in tokens or {}}
        self.authority = lab.path(node, "keys", "ca.crt")
        self.context = ssl.create_default_context(cafile=self.authority) if tls else None
        with open(lab.profile, encoding="utf-8") as f:
            address = next(n["address"] for n in json.load(f)["nodes"] if n["name"] == node)
        self.settings = {
            "node_address": address, "institution": node, "node": node, "listen": "127.0.0.1:0",
            "authority": self.authority, "log_level": "debug",
            "tokens": [{"token_file": self.write(f"{i}.token", self.tokens[name] + "\n"),
                        "certificate": lab.path(own + ".crt"),
                        "private_key": lab.path(own + ".key")}
                       for i, (name, own) in enumerate((tokens or {}).items())]}
        if tls:  # a node's certificate names this machine
            self.settings.update(certificate=lab.path(node, "node", "node.crt"),
                                 private_key=lab.path(node, "node", "node.key"))
        if settings.get("desk") == bench.cli:  # under --date, a wrapper sets the jobs' clock
            settings["desk"] = os.environ.get("CONCORDAT_LAB_DESK", bench.cli)
        self.settings.update(settings)
        self.config = self.write("gateway.yaml", "".join(
            f"{key}: {json.dumps(value)}\n" for key, value in self.settings.items()))

    def write(self, name: str, text: str) -> str:
        path = os.path.join(self.folder, name)
        with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w",
                  encoding="utf-8") as f:
            f.write(text)
        return path

    def __enter__(self) -> "Gateway":
        with open(os.path.join(self.folder, "log"), "wb") as log:
            self.process = subprocess.Popen([self.program, "--config", self.config], stderr=log)

        def listens() -> Any:
            assert self.process.poll() is None, self.log()
            return re.search(r"listening on (\S+:(\d+)) ", self.log())
        said = wait_for(listens, "the gateway listens")
        self.url, self.port = said[1], int(said[2])
        return self

    def __exit__(self, kind: Any, *_: Any) -> None:
        """It must stop well, also in the eyes of a sanitizer, and have logged no token."""
        self.process.send_signal(signal.SIGTERM)
        try:
            self.process.wait(PATIENCE)
        finally:
            self.process.kill()
        log = self.log()
        if kind is not None:
            print(f"--- the end of a gateway's log\n{log[-600:]}")
            return
        assert self.process.returncode == 0 and "runtime error" not in log, log[-5000:]
        assert not any(token in log for token in self.tokens.values())

    def log(self) -> str:
        with open(os.path.join(self.folder, "log"), encoding="utf-8", errors="replace") as f:
            return f.read()

    def bearer(self, name: str) -> Headers:
        return {"authorization": "Bearer " + self.tokens[name]}

    def connect(self) -> http.client.HTTPConnection:
        if self.context is None:
            return http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)
        return http.client.HTTPSConnection("127.0.0.1", self.port, timeout=PATIENCE,
                                           context=self.context)

    def begin(self, method: str, path: str, headers: Headers | None = None,
              body: Any = None) -> http.client.HTTPResponse:
        """Closing the response closes its connection."""
        connection = self.connect()
        connection.request(method, path, body, {"connection": "close", **(headers or {})})
        return connection.getresponse()

    def ask(self, method: str, path: str, headers: Headers | None = None,
            body: Any = None) -> Answer:
        with self.begin(method, path, headers, body) as response:
            return Answer(response.status, dict(response.getheaders()), response.read())

    def call(self, call: str, message: Any, headers: Headers | None = None) -> Answer:
        """message: bytes as they are, anything else as JSON."""
        return self.ask("POST", "/concordat.v1." + call,
                        {"content-type": "application/json", **(headers or {})},
                        message if isinstance(message, bytes) else json.dumps(message))
