"""A client of HTTP/2 (python3-h2) that reads a stream only when it is told to."""
import socket
import ssl
from typing import Any

import h2.connection
import h2.events
from gateways import PATIENCE, Answer, Headers


class Http2:
    def __init__(self, port: int, context: ssl.SSLContext | None = None) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if context is not None:
            context.set_alpn_protocols(["h2"])
            self.socket = context.wrap_socket(self.socket, server_hostname="127.0.0.1")
        self.scheme = "http" if context is None else "https"
        self.h2 = h2.connection.H2Connection()
        self.h2.initiate_connection()
        self.h2.increment_flow_control_window(1 << 30)
        self.headers: dict[int, Headers] = {}
        self.bodies: dict[int, bytearray] = {}
        self.ends: dict[int, Any] = {}  # the event that has ended it

    def close(self) -> None:
        self.socket.close()

    def begin(self, method: str, path: str, headers: Headers, body: bytes = b"",
              end: bool = True) -> int:
        """The stream's window takes 64 KiB of the answer, until `release`."""
        stream = int(self.h2.get_next_available_stream_id())
        self.bodies[stream] = bytearray()
        self.h2.send_headers(stream, [(":method", method), (":path", path),
                                      (":scheme", self.scheme), (":authority", "127.0.0.1"),
                                      *headers.items()])
        self.h2.send_data(stream, body, end_stream=end)
        self.socket.sendall(self.h2.data_to_send())
        return stream

    def release(self, stream: int) -> None:
        self.h2.increment_flow_control_window(1 << 28, stream)
        self.socket.sendall(self.h2.data_to_send())

    def step(self) -> None:
        data = self.socket.recv(1 << 18)
        assert data, "the connection has ended"
        for event in self.h2.receive_data(data):
            if isinstance(event, (h2.events.ResponseReceived, h2.events.TrailersReceived)):
                self.headers.setdefault(event.stream_id, {}).update(
                    (name.decode(), value.decode()) for name, value in event.headers)
            elif isinstance(event, h2.events.DataReceived):
                self.bodies[event.stream_id] += event.data
            elif isinstance(event, (h2.events.StreamEnded, h2.events.StreamReset)):
                self.ends.setdefault(event.stream_id, event)
        if out := self.h2.data_to_send():
            self.socket.sendall(out)

    def answer(self, stream: int) -> Answer:
        while stream not in self.ends:
            self.step()
        headers = self.headers.pop(stream)
        return Answer(int(headers[":status"]), headers, bytes(self.bodies.pop(stream)))
