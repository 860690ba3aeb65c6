"""Calls a node's HTTPS routes and its health service with curl."""
import json
import os
import struct
import subprocess


def curl(bench, name, path, *options):
    """Status, headers and body of a request to a node."""
    with open(bench.lab.profile, encoding="utf-8") as f:
        address = {n["name"]: n["address"] for n in json.load(f)["nodes"]}[name]
    head = os.path.join(bench.folder, "head")
    done = subprocess.run(
        ["curl", "--silent", "--http2", "--path-as-is", "--max-time", "30", "--cacert",
         bench.lab.path(name, "keys", "ca.crt"), "--dump-header", head, *options,
         f"https://{address}{path}"], capture_output=True, check=False)
    if done.returncode != 0:
        return None, "", f"curl: exit {done.returncode}".encode()
    with open(head, encoding="latin-1") as f:
        text = f.read()
    return int(text.split()[1]), text.lower(), done.stdout


def certified(bench, name):
    """Options of curl: a client's certificate of the institution that runs the node."""
    return ["--cert", bench.lab.path(name, "client", "client.crt"), "--key",
            bench.lab.path(name, "client", "client.key")]


def health(bench, name, service):
    """The health service's answer (1 is serving, 2 is not), its headers and its trailers."""
    message = os.path.join(bench.folder, "message")
    asked = b"\x0a" + bytes([len(service)]) + service.encode()
    with open(message, "wb") as f:
        f.write(struct.pack(">BI", 0, len(asked)) + asked)
    _, head, body = curl(bench, name, "/grpc.health.v1.Health/Check", "--request", "POST",
                         "--header", "content-type: application/grpc", "--header", "te: trailers",
                         "--data-binary", "@" + message, *certified(bench, name))
    return body[6] if body[:6] == b"\0\0\0\0\2\x08" else None, head
