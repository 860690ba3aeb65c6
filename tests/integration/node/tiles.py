#!/usr/bin/env python3
"""The tree over HTTPS GET, read with curl by somebody without a certificate: every record is fetched,
every hash computed again (RFC 6962, c2sp.org/tlog-tiles) and compared; nothing else is open."""
import base64
import hashlib
import os
import shutil
import socket
import ssl
import struct
import time

import harness
import transfer_load as restart
from gateways import Gateway
from harness import check
from node_https import certified, curl, health

FILES = 1024    # the hard limit too, as some hosts have it
PLACES = 64     # for clients at once
STRANGERS = 600


def get(bench, name, path):
    status, head, body = curl(bench, name, path)
    check(status == 200, f"{name}: GET {path}: {status}, {len(body)} bytes")
    return head, body


def leaf(record):
    return hashlib.sha256(b"\0" + record).digest()


def root(hashes):
    """MTH of RFC 6962 section 2.1, from leaf hashes."""
    if not hashes:
        return hashlib.sha256(b"").digest()
    if len(hashes) == 1:
        return hashes[0]
    k = 1
    while 2 * k < len(hashes):
        k *= 2
    return hashlib.sha256(b"\1" + root(hashes[:k]) + root(hashes[k:])).digest()


def tile_name(n, width):
    text = f"{n % 1000:03}"
    while n >= 1000:
        n //= 1000
        text = f"x{n % 1000:03}/{text}"
    return text + (f".p/{width}" if width < 256 else "")


def records(body):
    out = []
    while body:
        size = struct.unpack(">H", body[:2])[0]
        out.append(body[2:2 + size])
        if len(out[-1]) != size:
            raise AssertionError(f"an entry of {size} bytes is cut off")
        body = body[2 + size:]
    return out


def read_tree(bench, name, size):
    """All leaf hashes, from the entries; each tile of level 0 must hold the same."""
    leaves = []
    for n in range(0, (size + 255) // 256):
        width = min(256, size - 256 * n)
        head, entries = get(bench, name, "/tile/entries/" + tile_name(n, width))
        check("immutable" in head and "application/octet-stream" in head, "said to stay as it is")
        hashes = [leaf(r) for r in records(entries)]
        _, tile = get(bench, name, "/tile/0/" + tile_name(n, width))
        check(tile == b"".join(hashes), f"tile {n} holds the hashes of its {width} records")
        leaves += hashes
    full = size // 256
    if full:
        _, tile = get(bench, name, f"/tile/1/000.p/{full}")
        check(tile == b"".join(root(leaves[256 * i:256 * i + 256]) for i in range(full)),
              "the tile above holds their roots")
    return leaves


def wait_checkpoint(bench, name, least, seconds=60):
    deadline = time.time() + seconds
    while time.time() < deadline:
        status, _, body = curl(bench, name, "/checkpoint")
        if status == 200 and int(body.split(b"\n")[1]) >= least:
            return body.decode()
        time.sleep(0.3)
    raise AssertionError(f"{name}: no checkpoint of {least} records after {seconds} s")


def refused(bench, name):
    for path, status in (("/", 404), ("/metrics", 404), ("/tile/0/00", 400), ("/tile/0/x000", 400),
                         ("/tile/8/000", 400), ("/tile/0/../../checkpoint", 400),
                         ("/tile/0/000?x=1", 400), ("/tile/0/x999/999", 404),
                         ("/tile/5/000.p/1", 404), ("/tile/0/000.p/0", 400)):
        is_status, _, _ = curl(bench, name, path)
        check(is_status == status, f"GET {path}: {is_status}")
    for method in ("PUT", "DELETE", "HEAD"):
        extra = ["--head"] if method == "HEAD" else ["--request", method]
        is_status, _, _ = curl(bench, name, "/checkpoint", *extra)
        check(is_status == 405, f"{method} /checkpoint: {is_status}")
    message = os.path.join(bench.folder, "message")
    with open(message, "wb") as f:
        f.write(bytes(5))
    status, head, body = curl(bench, name, "/concordat.v1.Query/Balance", "--request", "POST", "--header",
                      "content-type: application/grpc", "--header", "te: trailers",
                      "--data-binary", "@" + message)
    # the stream may be closed while curl still sends, which then shows no header at all (exit 92)
    check("grpc-status: 16" in head or (status is None and b"exit 92" in body),
          "a call without a certificate is UNAUTHENTICATED, or closed at once")


def idle(bench, name, who=None):
    """A connection on which nothing is asked; who: with that institution's client certificate."""
    tls = ssl.create_default_context(cafile=bench.lab.path(name, "keys", "ca.crt"))
    tls.check_hostname = False
    tls.set_alpn_protocols(["h2"])
    if who:
        tls.load_cert_chain(*(bench.lab.path(who, "client", "client." + x) for x in ("crt", "key")))
    line = tls.wrap_socket(socket.create_connection(restart.client_address(bench, name), 10))
    line.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes([0, 0, 0, 4, 0, 0, 0, 0, 0]))
    return line


def crowded(bench, name):
    """Idle readers beyond any limit: the node goes on, its clients are served, or hear why not."""
    bench.kill(name, 15)
    bench.lab.facts["nodes"][name]["within"] = ["prlimit", f"--nofile={FILES}:{FILES}"]
    bench.start(name)
    bench.wait_well()
    kept = [idle(bench, name) for _ in range(STRANGERS)]
    files = len(os.listdir(f"/proc/{bench.lab.pid(name)}/fd"))
    check(files < FILES / 2, f"{STRANGERS} idle strangers: {files} files are open")
    check(bench.status(name)[0] == 0, "a client is served beside them")
    kept += [idle(bench, name, "social") for _ in range(PLACES)]
    done = bench.run("status", "--node", name, code=3)
    check("no place for more connections" in done.stderr + done.stdout,
          f"{PLACES} idle clients: the next one hears why it is turned away")
    for line in kept:
        line.close()
    bench.wait_well()


def through_gateway(bench, name, checkpoint):
    """The same bytes over HTTP/1.1, without credentials."""
    with Gateway(bench, name) as gateway:
        answer = gateway.ask("GET", "/checkpoint")
        check(answer.body.decode().split("\n\n")[0] == checkpoint.split("\n\n")[0] and
              answer.headers["content-type"] == "text/plain; charset=utf-8" and
              answer.headers["cache-control"] == "no-store", "the gateway serves the checkpoint")
        for path in ("/tile/0/000", "/tile/0/001.p/7", "/tile/1/000.p/1", "/tile/entries/000"):
            answer, head = gateway.ask("GET", path), gateway.ask("HEAD", path)
            check(answer.body == get(bench, name, path)[1] and
                  "immutable" in answer.headers["cache-control"] and
                  int(head.headers["content-length"]) == len(answer.body), f"and {path}")
        for method, path, status in (("GET", "/tile/0/x999/999", 404), ("GET", "/tile/0/00", 400),
                                     ("POST", "/checkpoint", 405)):
            answer = gateway.ask(method, path)
            check((answer.status, answer.headers["cache-control"]) == (status, "no-store"),
                  f"{method} {path} at the gateway: {answer.status}")


def closed_at_gateway(bench, name):
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"),
              "--node", name)
    with Gateway(bench, name, tokens={"app": f"{name}/client/client"}) as gateway:
        for path in ("/checkpoint", "/tile/0/000.p/1"):
            check(gateway.ask("GET", path).status == (503 if bench.level == 1 else 403),
                  f"the gateway does not make {path} public")
        answer = gateway.ask("GET", "/tile/0/000.p/1", gateway.bearer("app"))
        check(len(answer.body) == 32 and answer.headers["cache-control"] == "no-store",
              "a token reads a tile, which caches must not keep")


def opened(bench):
    """Anybody may read: the whole tree, and nothing else."""
    bench.up(3, options=["--public-reading"], clients_max=PLACES)
    name = bench.nodes[0]
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    load = restart.start_load(bench, bench.leader(), os.path.join(bench.folder, "acks"))
    load.communicate(timeout=120)
    bench.wait_level()
    size = bench.json("account", "show", "transfer.roquefort/wallet[a]", "--node", name)["at"]["size"]
    check(size > 300, f"{size} records")
    leaves = read_tree(bench, name, size)
    text = wait_checkpoint(bench, name, size)
    origin, count, digest = text.split("\n")[:3]
    check(int(count) == size and base64.b64decode(digest) == root(leaves),
          f"the cosigned root of {origin} at {count} records is the one computed from the entries")
    through_gateway(bench, name, text)
    refused(bench, name)
    crowded(bench, name)


def closed(bench):
    """Without public reading nobody gets in who has no certificate; a client's opens the tree."""
    bench.up(3)
    name = bench.nodes[0]
    status, _, _ = curl(bench, name, "/checkpoint")
    if bench.level == 1:
        check(status is None, "no certificate: the handshake fails")
    else:  # persons connect without one, to open sessions
        check([status] + [curl(bench, name, f"/tile/{kind}/000.p/1")[0] for kind in (0, "entries")]
              == [403] * 3, "no certificate: the head, tiles and entries are refused")
    closed_at_gateway(bench, name)
    own = certified(bench, name)
    status, _, _ = curl(bench, name, "/tile/0/x999/999", *own)
    check(status == 404, "a client's certificate: answered")
    for service in ("Ledger", "Query", "Contracts", "Archive", "Operator"):
        status, _ = health(bench, name, "concordat.v1." + service)
        check(status == 1, f"health of {service}: serving")
    status, _, _ = curl(bench, name, "/tile/0/x999/999", "--cert", bench.lab.path(name, "node", "node.crt"),
                        "--key", bench.lab.path(name, "node", "node.key"))
    check(status == 403, "a node's certificate: refused, as for calls")


def main(bench, _args):
    """Tiles, entries and checkpoint by curl, with and without a certificate."""
    closed(bench)
    bench.down()
    shutil.rmtree(bench.lab.folder)
    opened(bench)


if __name__ == "__main__":
    harness.main(main)
