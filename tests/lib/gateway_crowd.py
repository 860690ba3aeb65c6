"""Many slow readers at one gateway, and what it adds to a call."""
import contextlib
import json
import re
import resource
import socket
import ssl
import statistics
import time
import urllib.parse
from typing import Any

from gateway_h2 import Http2
from gateway_rights import Caller
from gateways import PATIENCE, Gateway, events, frame
from harness import check
from persons_town import PAY, Town

WATCH = "/concordat.v1.Ledger/Watch"
WALLET = {"account": {"contract": PAY, "place": "wallet[lea]"}, "local": True}
MEMORY_MIB_MAX = 200


def watch_url(**request: Any) -> str:
    return f"{WATCH}?message={urllib.parse.quote(json.dumps(request))}"


def pay(town: Town, count: int) -> int:
    """Returns the last position."""
    for done in range(0, count, 500):
        last = town.enter("pmo.roquefort", PAY, "pay", *(
            {"debtor": f"d{i}", "creditor": "eva", "amount": 1}
            for i in range(min(500, count - done))))
    return int(last.position)


def positions(stream: bytes | bytearray) -> list[int]:
    return [int(p) for p in re.findall(rb'"position":"(\d+)"', stream)]


def peak_mib(pid: int) -> int:
    with open(f"/proc/{pid}/status", encoding="utf-8") as f:
        facts = dict(line.split(":", 1) for line in f)
    return int((facts.get("VmHWM") or facts["VmRSS"]).split()[0]) >> 10


class Slow:
    """Has asked, and reads when it is told to; HTTP/1.0 has no chunks to undo."""

    def __init__(self, gateway: Gateway, url: str, session: str) -> None:
        self.socket = socket.create_connection(("127.0.0.1", gateway.port), PATIENCE)
        self.socket.sendall(f"GET {url} HTTP/1.0\r\nconcordat-session: {session}\r\n\r\n".encode())

    def read_through(self, position: int) -> list[int]:
        stream, mark, at = bytearray(), b'"position":"%d"' % position, 0
        while stream.find(mark, at) < 0:
            at = max(0, len(stream) - len(mark))
            data = self.socket.recv(1 << 18)
            assert data, f"cut off after {stream[-300:]!r}"
            stream += data
        return positions(stream)


def read_through(client: Http2, stream: int, position: int) -> list[int]:
    body, mark, at = client.bodies[stream], b'"position":"%d"' % position, 0
    while body.find(mark, at) < 0:
        assert stream not in client.ends, f"ended after {body[-300:]!r}"
        at = max(0, len(body) - len(mark))
        client.step()
    found = positions(body)
    body.clear()
    return found


def check_crowd(town: Town, count: int, records: int, judge: bool) -> None:
    """A tenth of them share a connection of HTTP/2."""
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    last = pay(town, records)
    wanted = list(range(last - records + 1, last + 1))
    url = watch_url(contract=PAY, fromPosition=wanted[0])
    with contextlib.ExitStack() as stack:
        gateway = stack.enter_context(Gateway(
            town.bench, person_streams=count + 1, person_calls_per_s=100000, stall_s=3600,
            address_connections=count + 10))
        office = Caller(town, gateway).open("pmo.roquefort")
        slow = [Slow(gateway, url, office.session) for _ in range(count - count // 10)]
        client = Http2(gateway.port)
        stack.callback(client.close)
        for reader in slow:
            stack.enter_context(reader.socket)
        streams = [client.begin("GET", url, office.headers()) for _ in range(count // 10)]
        assert all(r.socket.recv(12, socket.MSG_PEEK) == b"HTTP/1.1 200" for r in slow)
        while len(client.headers) < len(streams):
            client.step()
        began = time.monotonic()
        whole = gateway.ask("GET", watch_url(contract=PAY, fromPosition=wanted[0], untilNow=True),
                            office.headers()).body
        *_, end = events(whole.splitlines(True))
        check(positions(whole) == wanted and "error" not in end["data"] and
              office.ask("Query/Balance", **WALLET).at,
              f"while {count} readers take nothing, another gets {len(whole) >> 10} KiB "
              f"in {time.monotonic() - began:.2f} s, and a balance")
        time.sleep(3 if judge else 0)
        for stream in streams:
            client.release(stream)
            assert read_through(client, stream, last) == wanted
        assert all(reader.read_through(last) == wanted for reader in slow)
        news = pay(town, 1)
        check(all(read_through(client, stream, news) == [news] for stream in streams) and
              all(reader.read_through(news) == [news] for reader in slow),
              f"each of them then gets all {records} records once, in order, and the next one")
        for reader in slow:
            reader.socket.close()
        news = pay(town, 1)
        check(all(read_through(client, stream, news) == [news] for stream in streams),
              "most leave at once, and the others lose nothing by it")
        check("does not answer" not in gateway.log(), "the node has cut no connection")
        peak = peak_mib(gateway.process.pid)
        check(peak <= MEMORY_MIB_MAX or not judge,
              f"{count} slow readers of {len(whole) >> 10} KiB each: the gateway took {peak} MiB")


def check_cost(town: Town, calls: int) -> None:
    """One client, HTTP/2 and TLS on both ways, taking turns: a local read of a balance."""
    def client(port: int) -> Http2:
        return Http2(port, ssl.create_default_context(cafile=gateway.authority))

    with Gateway(town.bench, tls=True, person_calls_per_s=1000000, log_level="info") as gateway:
        session = Caller(town, gateway).open("lea").headers()
        request = town.schema.message(town.schema.calls["Query/Balance"].input_type, **WALLET)
        ways = [(client(int(town.addresses["ville"].rpartition(":")[2])), "application/grpc",
                 frame(request.SerializeToString())),
                (client(gateway.port), "application/json", json.dumps(WALLET).encode())]
        times: list[list[float]] = [[], []]
        for _ in range(calls):
            for (way, kind, body), took in zip(ways, times):
                began = time.perf_counter()
                answer = way.answer(way.begin("POST", "/concordat.v1.Query/Balance",
                                              {**session, "content-type": kind}, body))
                took.append(1000 * (time.perf_counter() - began))
                assert b"EUR" in answer.body, answer
        for way, _, _ in ways:
            way.close()
    direct, through = (statistics.median(took) for took in times)
    check(through - direct < 1,
          f"median of {calls} calls: {direct:.3f} ms by gRPC, {through:.3f} ms as JSON through the "
          f"gateway, which adds {through - direct:.3f} ms")
