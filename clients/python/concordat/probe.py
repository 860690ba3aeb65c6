"""A look at a node over plain TLS, before gRPC connects.

grpcio shows neither the other side's certificate nor why a handshake failed, and cannot speak to a
node whose authority it does not know. So this has just enough HTTP/2 for a unary call.
"""
from __future__ import annotations

import socket
import ssl
import struct
import time

from .profile import Node
from .wire import Message, Method, varint

DATA, HEADERS, RST_STREAM, SETTINGS, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 7, 8
END_STREAM, END_HEADERS, ACK = 1, 4, 1
WINDOW = 1 << 30
REPLY_BYTES_MAX = (4 << 20) + 5


def frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def literal(text: str) -> bytes:
    """A string of HPACK, without Huffman's code (RFC 7541, 5.2)."""
    data = text.encode()
    return (bytes([len(data)]) if len(data) < 127 else b"\x7f" + varint(len(data) - 127)) + data


class NoReply(ConnectionError):
    """The node has refused a call. Its reason is in headers, which a probe does not decode."""


class Probe:
    """A connection on which the node has taken this client. OSError (also ssl.SSLError)."""

    def __init__(self, node: Node, context: ssl.SSLContext, deadline: float) -> None:
        self._deadline, self._stream = deadline, -1
        address = node.host_and_port
        assert address is not None
        try:
            plain = socket.create_connection(address, self._left())
        except UnicodeError:
            raise OSError(f"{address[0]!r} is no name of a host") from None
        with plain:
            plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self._socket = context.wrap_socket(plain)
        try:
            self.certificate = self._socket.getpeercert(binary_form=True) or b""
            host, port = self._socket.getpeername()[:2]
            self.target = f"ipv6:[{host}]:{port}" if ":" in host else f"ipv4:{host}:{port}"
            # In TLS 1.3 a refusal of our certificate comes in the place of the node's first frame.
            self._socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
                                 + frame(SETTINGS, 0, 0, struct.pack(">HI", 4, WINDOW))
                                 + frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", WINDOW)))
            self._read_frame()
            self._socket.sendall(frame(SETTINGS, ACK, 0, b""))
        except BaseException:
            self.close()
            raise

    def close(self) -> None:
        self._socket.close()

    def _left(self) -> float:
        left = self._deadline - time.monotonic()
        if left <= 0:
            raise TimeoutError("timed out")
        return left

    def _read(self, size: int) -> bytes:
        data = bytearray()
        while len(data) < size:
            self._socket.settimeout(self._left())
            piece = self._socket.recv(min(size - len(data), 1 << 16))
            if not piece:
                raise ConnectionError("it closed the connection")
            data += piece
        return bytes(data)

    def _read_frame(self) -> tuple[int, int, int, bytes]:
        head = self._read(9)
        kind, flags, stream = struct.unpack(">BBI", head[3:])
        return kind, flags, stream, self._read(int.from_bytes(head[:3], "big"))

    def ask(self, method: Method, request: Message, session: str = "") -> Message:
        """For small requests. The reply's headers are not read: a refusal is a missing message."""
        headers = {":method": "POST", ":scheme": "https", ":path": method.path,
                   ":authority": "concordat", "content-type": "application/grpc", "te": "trailers",
                   **({"concordat-session": session} if session else {})}
        block = b"".join(b"\0" + literal(name) + literal(value) for name, value in headers.items())
        data = request.SerializeToString()
        self._stream += 2
        self._socket.sendall(
            frame(HEADERS, END_HEADERS, self._stream, block)
            + frame(DATA, END_STREAM, self._stream, struct.pack(">BI", 0, len(data)) + data))
        reply = bytearray()
        while len(reply) <= REPLY_BYTES_MAX:
            kind, flags, stream, payload = self._read_frame()
            if kind == GOAWAY or (kind == RST_STREAM and stream == self._stream):
                break
            if stream == self._stream and kind in (DATA, HEADERS):
                reply += payload if kind == DATA else b""
                if flags & END_STREAM:
                    break
        if reply[:5] != struct.pack(">BI", 0, max(len(reply) - 5, 0)):
            raise NoReply(f"it did not answer {method.path}")
        return method.reply.FromString(bytes(reply[5:]))
