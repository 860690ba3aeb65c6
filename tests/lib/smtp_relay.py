"""A real SMTP server with STARTTLS and a login, on the loopback interface."""
import asyncio
import contextlib
import email
import email.policy
import socket
import ssl
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any


class Relay:
    """Refuses member 7, and has member 9 try again once."""

    def __init__(self, folder: Path) -> None:
        self.certificate, key = folder / "relay.crt", folder / "relay.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=r",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key,
                        "-out", self.certificate], check=True, capture_output=True)
        self.tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        self.tls.load_cert_chain(self.certificate, key)
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        self.received: list[Any] = []
        self.answers = {"m7@members.example": ["550 5.1.1 <m7@members.example> is unknown"],
                        "m9@members.example": ["450 4.2.0 try again later"]}
        self.hang_at = 0  # it keeps the message of this number, but does not say so

    async def handle_RCPT(self, _server: Any, _session: Any, envelope: Any, address: str,
                          _options: Any) -> str:
        if self.answers.get(address):
            return self.answers[address].pop()
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, _server: Any, _session: Any, envelope: Any) -> str:
        message = email.message_from_bytes(envelope.content, policy=email.policy.default)
        assert [message["To"]] == envelope.rcpt_tos
        self.received.append(message)
        if len(self.received) == self.hang_at:
            await asyncio.sleep(600)
        return "250 OK"

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        from aiosmtpd.controller import Controller
        from aiosmtpd.smtp import AuthResult
        server = Controller(
            self, hostname="127.0.0.1", port=self.port, server_hostname="relay", ready_timeout=60,
            tls_context=self.tls, require_starttls=True, auth_required=True,
            authenticator=lambda *given: AuthResult(success=given[-1] == (b"ledger", b"secret"),
                                                    handled=False))
        server.start()
        try:
            yield
        finally:
            server.stop()

    def take(self) -> list[Any]:
        taken, self.received = self.received, []
        return taken
