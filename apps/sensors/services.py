"""The programs around a bridge, on loopback: an MQTT broker and a webhook receiver."""
import base64
import hmac
import http.server
import importlib
import json
import os
import shutil
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from apps.common.demo import Failure

HOST = "127.0.0.1"
WAIT_SECONDS = 180
REPLAY_SECONDS = 300


def wait_for(what: str, holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not holds():
        if time.monotonic() > deadline:
            raise Failure(f"timed out waiting for {what}")
        time.sleep(0.05)


def reserve_port() -> socket.socket:
    """Bound but not listening: a server can use its port, and nothing else is assigned it."""
    reserved = socket.socket()
    reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reserved.bind((HOST, 0))
    return reserved


class Process:
    def __init__(self, log: Path, *command: str | Path, **environment: str) -> None:
        self._log, self._command, self._environment = log, command, os.environ | environment
        self._process: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        with self._log.open("wb") as log:
            self._process = subprocess.Popen(self._command, stdin=subprocess.DEVNULL, stdout=log,
                                             stderr=log, env=self._environment)

    def log(self) -> str:
        """Since the last start."""
        text = self._log.read_text(encoding="utf-8", errors="replace")
        if self._process and self._process.poll() is not None:
            raise Failure(f"{self._log.stem} has ended:\n{text}")
        return text

    def wait_log(self, words: str, times: int = 1) -> None:
        wait_for(f"'{words}' in {self._log}", lambda: self.log().count(words) >= times)

    def stop(self, signal: int = 15) -> None:
        if self._process:
            self._process.send_signal(signal)
            self._process.wait()
        self._process = None


class Broker(Process):
    def __init__(self, folder: Path, more_settings: str = "") -> None:
        program = shutil.which("mosquitto") or shutil.which("/usr/sbin/mosquitto")
        if not program:
            raise Failure("mosquitto is not installed; run deploy/setup --demo")
        self._reserved = reserve_port()
        self.port: int = self._reserved.getsockname()[1]
        config = folder / "mosquitto.conf"
        # Started by root, it would switch to a user who cannot write to the folder.
        config.write_text(f"user root\npersistence true\npersistence_location {folder}/\n"
                          f"allow_anonymous true\nlistener {self.port} {HOST}\n{more_settings}",
                          encoding="utf-8")
        super().__init__(folder / "mosquitto.log", program, "-c", config)

    def start(self) -> None:
        super().start()
        self.wait_log(" running")

    def publish(self, messages: list[tuple[str, bytes]]) -> None:
        importlib.import_module("paho.mqtt.publish").multiple(
            [(topic, payload, 1) for topic, payload in messages], HOST, self.port)


class Receiver:
    """Verifies each request's signature, and keeps one order per idempotency key."""

    def __init__(self, secret_file: Path) -> None:
        self.orders: dict[str, Any] = {}
        self._secret = os.urandom(32)
        secret_file.touch(mode=0o600)
        secret_file.write_bytes(b"whsec_" + base64.b64encode(self._secret) + b"\n")
        self._reserved = reserve_port()
        self.port: int = self._reserved.getsockname()[1]

    def receive(self, headers: Any, body: bytes) -> int:
        key, sent = headers.get("Webhook-Id", ""), headers.get("Webhook-Timestamp", "")
        mac = hmac.digest(self._secret, f"{key}.{sent}.".encode() + body, "sha256")
        signed = hmac.compare_digest(b"v1," + base64.b64encode(mac),
                                     headers.get("Webhook-Signature", "").encode())
        if not signed or abs(time.time() - int(sent)) > REPLAY_SECONDS:
            return 401
        self.orders.setdefault(key, json.loads(body))
        return 204

    def start(self) -> None:
        receive = self.receive

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                self.send_response_only(receive(self.headers, body))
                self.end_headers()

        self._server = http.server.ThreadingHTTPServer((HOST, self.port), Handler)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def stop(self) -> None:
        self._server.shutdown()
        self._server.server_close()
