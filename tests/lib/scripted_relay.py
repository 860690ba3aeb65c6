"""An SMTP server on the loopback interface, for the answers that Postfix cannot be made to give."""
import base64
import contextlib
import email
import email.policy
import re
import socketserver
import ssl
import threading
from collections.abc import Callable, Iterator
from typing import Any

DROP = "drop"  # it closes without an answer; after the data, it keeps the message
Script = Callable[[str, str], str | None]


class Relay(socketserver.ThreadingTCPServer):
    """`script` gets the step (GREETING, MAIL, RCPT, DATA or END) and the recipient so far, and may
    return another answer than the usual one."""

    daemon_threads = allow_reuse_address = True

    def __init__(self, address: tuple[str, int] = ("127.0.0.1", 0)) -> None:
        super().__init__(address, Session)
        self.port: int = self.socket.getsockname()[1]
        self.script: Script = lambda step, to: None
        self.messages: list[tuple[str, bytes]] = []
        self.connections = 0
        self.tls: ssl.SSLContext | None = None
        self.implicit_tls: ssl.SSLContext | None = None  # before the greeting, as on port 465
        self.xoauth2: str | None = None  # the sign-in that it requires

    def recipients(self) -> list[str]:
        return [to.partition("@")[0] for to, _ in self.messages]

    def last_message(self) -> Any:
        return email.message_from_bytes(self.messages[-1][1], policy=email.policy.default)


class Session(socketserver.StreamRequestHandler):
    server: Relay
    disable_nagle_algorithm = True

    def say(self, reply: str) -> bool:
        if reply != DROP:
            self.wfile.write(f"{reply}\r\n".encode())
        return reply != DROP and reply[:3] not in ("221", "421")

    def receive(self, to: str) -> str:
        lines = iter(lambda: self.rfile.readline() or b".\r\n", b".\r\n")
        content = b"".join(line.removeprefix(b".") for line in lines)
        reply = self.server.script("END", to) or "250 ok"
        if reply in (DROP, "250 ok"):
            self.server.messages.append((to, content))
        return reply

    def authenticate(self, line: str) -> str:
        if base64.b64decode(line.split()[2]).decode() == self.server.xoauth2:
            return "235 2.7.0 accepted"
        self.say("334 " + base64.b64encode(b'{"status":"401"}').decode())
        self.rfile.readline()
        return "535 5.7.3 authentication unsuccessful"

    def handle(self) -> None:
        relay, to = self.server, ""
        relay.connections += 1
        if relay.implicit_tls:
            try:
                self.request = relay.implicit_tls.wrap_socket(self.request, server_side=True)
            except OSError:  # the client does not trust it
                return
            self.setup()
        reply, is_signed_in = relay.script("GREETING", "") or "220 relay", not relay.xoauth2
        while self.say(reply) and (line := self.rfile.readline().decode()):
            verb = line.split()[0].upper()
            if verb == "EHLO":
                reply = "250-relay\r\n" + "250-STARTTLS\r\n" * bool(relay.tls) + "250 AUTH XOAUTH2"
            elif verb == "STARTTLS" and relay.tls:
                self.say("220 ready")
                self.request = relay.tls.wrap_socket(self.request, server_side=True)
                self.setup()
                self.rfile.readline()  # the second EHLO
                reply = "250-relay\r\n250 AUTH XOAUTH2"
            elif verb == "AUTH":
                is_signed_in = (reply := self.authenticate(line)).startswith("235")
            elif verb == "QUIT":
                reply = "221 bye"
            elif not is_signed_in:
                reply = "530 5.7.0 authentication required"
            elif verb == "DATA":
                if not (reply := relay.script(verb, to) or ""):
                    self.say("354 go on")
                    reply = self.receive(to)
            else:
                to = re.findall("<(.*?)>", line)[0] if verb == "RCPT" else ""
                reply = relay.script(verb, to) or "250 ok"

    def finish(self) -> None:
        super().finish()
        self.request.close()


@contextlib.contextmanager
def serving(server: socketserver.BaseServer) -> Iterator[Any]:
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    with server:
        try:
            yield server
        finally:
            server.shutdown()
