"""The nodes of a ledger as one: a call goes from node to node until it has its answer."""
from __future__ import annotations

import contextlib
import os
import random
import threading
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .errors import BadArgument, ConcordatError, ProfileError, Unavailable, refusal
from .link import Failure, Link, inherited_grpc, turned_away
from .profile import NODES_MAX, Node
from .trust import Trust
from .values import shown
from .wire import METHODS, Message, Method

CONNECT_S, CONNECT_MAX_S = 2.0, 16.0  # doubles while a node takes longer: it may be merely slow
RECONNECT_S = 0.2
PAUSE_S, PAUSE_MAX_S = 0.02, 1.0  # between two rounds over all nodes
TIMEOUT_MAX_S = 366 * 86400
WISH_REMOVED = 3
# The node is well, so the next call begins there again.
OF_THE_CALL = {"NOT_COSIGNED", "OTHERS_DATA", "SESSION_ENDED", "UNIMPLEMENTED"}
MAY_STILL_ENTER = {"BLOCK_FULL", "PAUSED"}  # why a copy was void, though another can be recorded
LISTS = {"WatchRequest", "RowsRequest", "AccountsRequest", "TrialBalanceRequest", "TimersRequest"}
AWAY = "AWAY"  # the reason of an attempt that check_sight has ended


def to_timeout(value: object) -> float:
    if not isinstance(value, (int, float)) or not 0 < value <= TIMEOUT_MAX_S:
        raise BadArgument("timeout", f"{shown(value)} is out of range",
                          "give seconds: more than 0, at most a year")
    return float(value)


def merge(nodes: list[Node], rows: list[Message]) -> list[Node]:
    """The profile's nodes by the ledger's table, as in clients/core/addresses.h."""
    known = {row.client_address for row in rows}
    if not any(node.address in known for node in nodes):
        return nodes  # it goes ways of its own, such as a tunnel
    active = {row.client_address: row.name for row in rows if row.wish != WISH_REMOVED}
    kept = [Node(node.name if node.name.rpartition("/")[2] == active[node.address]
                 else active[node.address], node.address)
            for node in nodes if node.address in active]
    new = [Node(name, address) for address, name in active.items()
           if all(node.address != address for node in nodes)]
    joining = [node for node in nodes
               if node.address not in known and node.name not in active.values()]
    return [node for node in kept + new + joining if node.host_and_port][:NODES_MAX] or nodes


def check_sight(link: Link, request: Message, deadline: float) -> None:
    """With closed books another institution's node silently shortens an officer's lists.

    For before the call and after each reply: the books may be closed meanwhile.
    """
    status = METHODS["Operator/Status"]
    if (link.peer.home and request.DESCRIPTOR.name in LISTS
            and link.ask(status, status.request(), deadline).closed_books):
        raise Failure(f"access control: an officer reads this only at a node of {link.peer.home}",
                      AWAY)


@dataclass
class Slot:
    """One thread connects to a node; the others wait for what it finds."""

    lock: threading.Lock = field(default_factory=threading.Lock)
    link: Link | None = None
    failure: Failure = field(default_factory=lambda: Failure("no connection in time"))
    not_before: float = 0.0
    connect_s: float = CONNECT_S


class Nodes:
    def __init__(self, trust: Trust, timeout: float) -> None:
        self.trust, self.profile, self.timeout = trust, trust.profile, timeout
        self.known, self._revision = self.profile.nodes, (1, 0)
        self._written = [node.address for node in self.known]
        found = self.profile.recall("nodes")
        if found.get("instead_of") == self._written:
            with contextlib.suppress(ProfileError):
                self.known = self.profile.read_nodes(found.get("nodes"))
                if type(found.get("epoch")) is int:
                    self._revision = found["epoch"], found["height"]
        self.first = self.known[0]  # where calls begin
        self.closed = threading.Event()
        self._lock = threading.Lock()
        self._slots: dict[Node, Slot] = {}
        self._zone = ""
        self._pid = 0  # that has connected

    def close(self) -> None:
        self.closed.set()
        for slot in list(self._slots.values()) if self._pid == os.getpid() else ():
            if link := slot.link:
                link.close("the ledger was closed")

    def check_open(self) -> None:
        if self.closed.is_set():
            raise ConcordatError("the ledger is closed", "open another Ledger")
        if self._pid not in (0, os.getpid()) or inherited_grpc():
            raise ConcordatError("gRPC's connections do not outlast fork()", "start processes by "
                                 '"spawn", or let each open its own Ledger and the parent none')

    def ask(self, name: str, fields: Mapping[str, Any]) -> Message:
        method = METHODS[name]
        return Tries(self, self.timeout).ask(method, method.request(**fields))

    @property
    def zone(self) -> str:
        """Of the ledger's days."""
        self._zone = self._zone or self.ask("Operator/Status", {}).zone
        return self._zone

    def link(self, node: Node, deadline: float) -> Link:
        """Failure: there is none, and nothing was sent."""
        with self._lock:
            self._pid = os.getpid()
            slot = self._slots.get(node) or self._slots.setdefault(node, Slot())
        if not slot.lock.acquire(timeout=max(deadline - time.monotonic(), 0)):
            raise Failure("no connection in time")
        try:
            if slot.link and not slot.link.closed:
                self._keep_up(slot.link, deadline)
            if not slot.link or slot.link.closed:
                if time.monotonic() < slot.not_before:
                    raise Failure(slot.failure.text, slot.failure.reason, slot.failure.error)
                slot.link = self._connect(node, slot, deadline)
                if self.closed.is_set():
                    slot.link.close("the ledger was closed")
            return slot.link
        finally:
            slot.lock.release()

    def _connect(self, node: Node, slot: Slot, deadline: float) -> Link:
        link = None
        try:
            peer = self.trust.meet(node, min(deadline, time.monotonic() + slot.connect_s))
            slot.connect_s = CONNECT_S
            for name in peer.names[:-1]:
                link = Link(node, peer, name, self.trust)
                with contextlib.suppress(Failure):
                    return self._discover(link, deadline)
                link.close("not by this name")
            link = Link(node, peer, peer.names[-1], self.trust)
            return self._discover(link, deadline)
        except Failure as failure:
            slot.failure = Failure(failure.text, failure.reason,
                                   turned_away(failure, self.trust).error)
        except ConcordatError as error:
            slot.failure = Failure(error.text, error=error)
        except OSError as error:
            if isinstance(error, TimeoutError):
                slot.connect_s = min(2 * slot.connect_s, CONNECT_MAX_S)
            slot.failure = Failure(f"{node.address}: {error.strerror or error}")
        if link:
            link.close(slot.failure.text)
        slot.not_before = time.monotonic() + RECONNECT_S
        raise slot.failure

    def _announced(self, link: Link, trailer: str) -> tuple[int, int]:
        """The epoch and height of the last change."""
        height = link.changes[trailer]
        return (link.epoch or self._revision[0], height) if height else (1, 0)

    def _keep_up(self, link: Link, deadline: float) -> None:
        """Answers tell when nodes or authorities have changed."""
        if self._announced(link, "concordat-nodes") > self._revision:
            with contextlib.suppress(Failure):
                self._discover(link, deadline)
        told = self.trust.told
        proved = told.revision if told.charter else (1, 0)
        if (self._announced(link, "concordat-authorities") > proved
                or link.revocations > told.revocations):
            with contextlib.suppress(TimeoutError):
                self.trust.learn(link.node, min(deadline, time.monotonic() + CONNECT_S))
        if link.peer.revision < self.trust.told.revision:
            link.close("the authorities have changed")

    def _discover(self, link: Link, deadline: float) -> Link:
        method = METHODS["Operator/Nodes"]
        reply = link.ask(method, method.request(ever=True), deadline)
        if reply.ledger_id != self.profile.ledger_id:
            text = f"node {link.node.name} keeps another ledger, {reply.ledger_id.hex()}"
            raise Failure(text, error=ProfileError(
                f"{self.profile.name}: {text}", 'check "ledger_id" and "nodes" in the profile'))
        revision = self._announced(link, "concordat-nodes")
        with self._lock:
            if revision >= self._revision:
                self.known = merge(self.known, reply.nodes)
                self.first = self.first if self.first in self.known else self.known[0]
            if revision > self._revision:
                self._revision = revision
                self.profile.remember("nodes", {
                    "epoch": revision[0], "height": revision[1], "instead_of": self._written,
                    "nodes": [{"name": n.name, "address": n.address} for n in self.known]})
        return link


class Tries:
    """The patience of one call: rounds over all nodes with growing pauses, until the deadline."""

    def __init__(self, nodes: Nodes, timeout: float, stop: threading.Event | None = None) -> None:
        self.nodes, self.timeout, self.stop = nodes, timeout, stop or nodes.closed
        self.deadline = time.monotonic() + timeout
        self.unknown = False  # an attempt may have had its effect
        self.last: dict[Node, Failure] = {}
        self._round: dict[Node, Failure] = {}
        self._pause_s = PAUSE_S

    def ask(self, method: Method, request: Message) -> Message:
        while True:
            node = self.next()
            try:
                link = self.nodes.link(node, self.deadline)
                check_sight(link, request, self.deadline)
                reply = link.ask(method, request, self.deadline)
                check_sight(link, request, self.deadline)
                return reply
            except Failure as failure:
                if failure.reason in MAY_STILL_ENTER and method is METHODS["Ledger/GetOutcome"]:
                    raise refusal("NOT_FOUND", failure.text) from None  # its last copy was void
                self.failed(node, failure)

    def next(self) -> Node:
        """Whom to ask. Unavailable: the time is over."""
        known, first = self.nodes.known, self.nodes.first
        if all(node in self._round for node in known):
            self._end_round()
        self.nodes.check_open()
        if time.monotonic() >= self.deadline and self.last:
            away = any(failure.reason == AWAY for failure in self.last.values())
            raise Unavailable(f"no answer in {self.timeout:g} s ({self.said()})",
                              "bring a node of your institution back, or read as a client" if away
                              else "`concordat status` tells how the nodes are; ask again later")
        at = known.index(first) if first in known else 0
        return next(node for node in known[at:] + known[:at] if node not in self._round)

    def failed(self, node: Node, failure: Failure) -> None:
        """Raises what is final."""
        self.unknown |= failure.unknown
        if failure.final and failure.error:
            raise failure.error from None
        self._round[node] = failure
        # An attempt that the deadline has cut short tells less than the one before it.
        if failure.reason or time.monotonic() < self.deadline or node not in self.last:
            self.last[node] = failure
        known = self.nodes.known
        if node == self.nodes.first and node in known and failure.reason not in OF_THE_CALL:
            self.nodes.first = known[(known.index(node) + 1) % len(known)]

    def _end_round(self) -> None:
        failures, self._round = list(self._round.values()), {}
        asked = [f for f in failures if f.reason != AWAY]  # the others would never serve an officer
        errors = [f.error for f in asked if f.error]
        if 2 * len(errors) > len(asked) and not any(f.reason and not f.error for f in asked):
            raise errors[0]
        # Only her own institution's nodes get the question, so it needs no majority if one is down.
        denied = [f.error for f in failures if f.error and f.reason == "OTHERS_DATA"]
        if denied and any(f.reason == AWAY for f in failures):
            raise denied[0]
        pause_s = max(self._pause_s * random.uniform(0.5, 1), *(f.pause_s for f in failures))
        self._pause_s = min(2 * self._pause_s, PAUSE_MAX_S)
        self.stop.wait(max(min(pause_s, self.deadline - time.monotonic()), 0))

    def said(self) -> str:
        return "; ".join(f"{node.name}: {failure.text}" for node, failure in self.last.items())

    def lacks_quorum(self) -> bool:
        reasons = [failure.reason for failure in self.last.values() if failure.reason]
        return "NO_LEADER" in reasons or 2 * len(reasons) <= len(self.nodes.known)
