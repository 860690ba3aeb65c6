"""The connection to one node, and what an attempt on it can end in."""
from __future__ import annotations

import contextlib
import functools
import os
import re
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import grpc  # type: ignore[import]

from .errors import CertificateError, ConcordatError, refusal
from .profile import Node
from .sessions import open_session
from .trust import RENEW, Peer, Trust
from .wire import METHODS, Message, Method

SILENCE_S = 2.0  # a call that has waited so long makes us ask how the node is
HEALTH_S = 3.0  # and so long it has for the answer
SERVING = 1
# Final, though `concordat-retry` says "later": asking again at once changes nothing.
FINAL = {"NOT_FOUND", "LEDGER_FORKED", "CHANGE_PENDING", "QUORUM_AT_RISK", "CHANGE_REFUSED",
         "PAUSED"}
CHANNEL = [
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.enable_retries", 0),
    ("grpc.enable_http_proxy", 0),
    ("grpc.default_authority", "concordat"),
    ("grpc.keepalive_time_ms", 30_000),  # for a watch whose reader is busy; nodes allow one in 9 s
]


def inherited_grpc() -> bool:
    """Whether this process was forked from one that has used gRPC, and so may hang in any call.

    That happens with grpcio 1.80 even if all channels were closed, but not with Debian's 1.51.
    """
    return Link.pid not in (0, os.getpid()) and not grpc.__version__.startswith("1.51.")


@dataclass(eq=False)
class Failure(Exception):
    """An attempt without the wanted answer."""

    text: str
    reason: str = ""  # empty: the node said nothing in the ledger's name
    error: ConcordatError | None = None  # for the caller, if the other nodes say the same
    final: bool = False  # no other node needs to be asked
    unknown: bool = False  # a request may have entered all the same
    pause_s: float = 0.0  # that the node asks for


def failure_of(node: Node, error: Any) -> Failure:
    """By the three kinds of answer of concordat/v1/ledger.proto."""
    trailers = dict(error.trailing_metadata() or ())
    reason = trailers.get("concordat-reason", "")
    if not reason and error.code() == grpc.StatusCode.UNIMPLEMENTED:
        reason = "UNIMPLEMENTED"
    if not reason:
        late = error.code() == grpc.StatusCode.DEADLINE_EXCEEDED
        return Failure("no answer in time" if late else error.details() or error.code().name,
                       unknown=True)
    text = f"{reason}: {error.details()}"
    final = trailers.get("concordat-retry") == "never" or reason in FINAL
    refused = final or reason in ("OTHERS_DATA", "UNIMPLEMENTED")
    pause = trailers.get("grpc-retry-pushback-ms", "")
    return Failure(text, reason, refusal(reason, f"refused by {node.name}: {text}") if refused
                   else None, final, reason == "UNKNOWN_OUTCOME",
                   int(pause) / 1000 if pause.isdecimal() else 0.0)


class Link:
    """Shared by all threads. One that has failed is closed for good, with all its calls."""

    pid = 0  # of the process that last made one

    def __init__(self, node: Node, peer: Peer, name: str, trust: Trust) -> None:
        self.node, self.peer, self._trust = node, peer, trust
        self.closed = ""  # why
        self.changes = {"concordat-nodes": 0, "concordat-authorities": 0}  # heights, by trailers
        self.epoch = 0  # of those heights; 0: the node has not stated it
        self.revocations = 0  # of governance keys
        self.well_at = 0.0  # when it last said that it serves
        self._lock, self._login = threading.Lock(), threading.Lock()
        self._waiting: dict[object, float] = {}  # calls, since when
        self._watched = False
        self._session, self._renew_at = "", 0.0
        Link.pid = os.getpid()
        self._channel = grpc.secure_channel(
            peer.target, grpc.ssl_channel_credentials(peer.roots, peer.own_key, peer.own_chain),
            [*CHANNEL, ("grpc.ssl_target_name_override", name)])
        self._stubs = {m.path: functools.cache(functools.partial(
            self._channel.unary_stream if m.streams else self._channel.unary_unary, m.path,
            m.request.SerializeToString, m.reply.FromString)) for m in METHODS.values()}

    def close(self, why: str) -> None:
        with self._lock:
            was, self.closed = self.closed, self.closed or why
        if not was:
            self._channel.close()

    def ask(self, method: Method, request: Message, deadline: float) -> Message:
        return self._ask(method, request, deadline, self._metadata(deadline))

    def stream(self, method: Method, request: Message, deadline: float) -> Any:
        """A call for `receive`, which the caller cancels; the deadline is that of its start."""
        metadata = self._metadata(deadline)
        with self._attempt():
            return self._stubs[method.path]()(request, metadata=metadata)

    def receive(self, call: Any) -> Message | None:
        with self._attempt():
            return next(call, None)

    def _ask(self, method: Method, request: Message, deadline: float,
             metadata: tuple[Any, ...] = ()) -> Message:
        with self._attempt():
            reply, call = self._stubs[method.path]().with_call(
                request, timeout=deadline - time.monotonic(), metadata=metadata)
        self._note(call)
        return reply

    def _note(self, call: Any) -> None:
        for name, value in call.trailing_metadata() or ():
            if name in self.changes and value.isdecimal():
                self.changes[name] = max(int(value), self.changes[name])
            elif name == "concordat-charter" and re.fullmatch(r"[0-9]+(\.[0-9]+){2}", value):
                self.epoch, height, self.revocations = map(int, value.split("."))
                known = self.changes["concordat-authorities"]
                self.changes["concordat-authorities"] = max(height, known)

    @contextlib.contextmanager
    def _attempt(self) -> Iterator[None]:
        call = object()
        with self._lock:
            if self.closed:
                raise Failure(self.closed)
            self._waiting[call] = time.monotonic()
            if not self._watched:
                threading.Thread(target=self._watch, name="concordat", daemon=True).start()
                self._watched = True
        try:
            yield
        except grpc.RpcError as error:
            raise self._failed(error) from None
        except ValueError:  # how grpcio says that another thread has closed the channel
            if not self.closed:
                raise
            raise Failure(self.closed, unknown=True) from None
        finally:
            with self._lock:
                del self._waiting[call]

    def _failed(self, error: Any) -> Failure:
        failure = failure_of(self.node, error)
        if failure.reason == "SESSION_ENDED":
            self._renew_at = 0.0
        elif not failure.reason and self.closed:
            failure.text = self.closed
        elif error.code() == grpc.StatusCode.UNAVAILABLE and not failure.reason:
            self.close(failure.text)
        elif failure.reason == "DENIED" and self._trust.own()[1] != self.peer.own_chain:
            self.close("this client has a new certificate")
            return Failure(self.closed)
        return failure

    def _metadata(self, deadline: float) -> tuple[Any, ...]:
        signer = self._trust.signer
        if signer is None:
            return ()
        if not self._login.acquire(timeout=max(deadline - time.monotonic(), 0)):
            raise Failure("no session in time")
        try:
            if (now := time.monotonic()) >= self._renew_at:
                self._session, lasts_s = open_session(
                    functools.partial(self._ask, deadline=deadline), self._trust.profile, signer,
                    self.peer.key)
                self._renew_at = now + lasts_s * 3 / 4
            return (("concordat-session", self._session),)
        except ConnectionError as error:
            raise Failure(f"no session: {error}") from None
        except Failure as failure:
            # Nothing was sent yet. A node may not have heard of the key, or have a new one itself.
            failure.final = failure.unknown = False
            if failure.reason == "DENIED":
                self.close(failure.text)
            raise
        finally:
            self._login.release()

    def _watch(self) -> None:
        """A slow node is waited for; one that is paused, or cut off from the others, is left."""
        while True:
            time.sleep(SILENCE_S / 4)
            with self._lock:
                if self.closed or not self._waiting:
                    self._watched = False
                    return
                since = max(min(self._waiting.values()), self.well_at)
            if time.monotonic() - since >= SILENCE_S and (why := self._illness()):
                self.close(why)

    def _illness(self) -> str:
        check = METHODS["Health/Check"]
        metadata = (("concordat-session", self._session),) if self._session else ()
        try:
            reply, call = self._stubs[check.path]().with_call(
                check.request(service="readiness"), timeout=HEALTH_S, metadata=metadata)
        except ValueError:
            return self.closed
        except grpc.RpcError as error:
            if not failure_of(self.node, error).reason:
                return "connected, but it gives no sign of life"
            time.sleep(SILENCE_S)  # it is there, and too busy to tell
            return ""
        self._note(call)
        if reply.status != SERVING:
            return "it does not serve: it is cut off from a leader, behind, or stopping"
        self.well_at = time.monotonic()
        return ""


def turned_away(failure: Failure, trust: Trust) -> Failure:
    """A call that is open to every client was denied: that is about the certificate."""
    if failure.reason == "DENIED" and not trust.signer:
        failure.error = CertificateError(f"{trust.profile.cert}: {failure.text}",
                                         f"if it has expired or was revoked, {RENEW}")
    return failure
