"""Asks any call of the gRPC schema with a certificate of the lab, at a node or a gateway."""
import importlib
import json
import os
import sys

import gateways
import harness
from harness import check

try:
    import grpc
    import lab_client
except ImportError as skip:
    print(f"SKIP: {skip}")
    raise SystemExit(77) from skip
SERVICES = ("archive", "contracts", "ledger", "operator", "persons", "proposals", "query")


class Schema:
    """All calls, from the .proto files alone."""

    def __init__(self, scratch):
        proto = lab_client.stock.PROTO
        harness.subprocess.run(["protoc", "-I" + proto, "--python_out=" + scratch, *(
            os.path.join(proto, "concordat", "v1", f"{name}.proto")
            for name in (*SERVICES, "rules"))], check=True)
        sys.path.insert(0, scratch)
        self.modules = [importlib.import_module(f"concordat.v1.{name}_pb2") for name in SERVICES]
        self.calls = {f"{service}/{method.name}": method for module in self.modules
                      for service, found in module.DESCRIPTOR.services_by_name.items()
                      for method in found.methods}

    def message(self, descriptor, **fields):
        module = next(m for m in self.modules if hasattr(m, descriptor.name))
        return getattr(module, descriptor.name)(**fields)


class Asker:
    """One who asks, with a certificate of the lab."""

    def __init__(self, bench, schema, role):
        def read(name):
            return lab_client.stock.read(os.path.join(bench.lab.folder, name))
        with open(bench.lab.profile, encoding="utf-8") as f:
            profile = json.load(f)
        own = f"{role}/{role.split('/')[1]}"
        credentials = grpc.ssl_channel_credentials(b"".join(read(p) for p in profile["ca"]),
                                                   read(own + ".key"), read(own + ".crt"))
        address = next(n["address"] for n in profile["nodes"] if n["name"] == "ville")
        self.schema, self.role = schema, role
        self.channel = grpc.secure_channel(address, credentials, lab_client.CHANNEL)

    def ask(self, call, fields):
        """What it is told, as bytes, or why not."""
        method = self.schema.calls[call]
        request = self.schema.message(method.input_type, **fields)
        stream = call == "Ledger/Watch"
        kind = self.channel.unary_stream if stream else self.channel.unary_unary
        ask = kind("/concordat.v1." + call, type(request).SerializeToString, bytes)
        try:
            answer = ask(request, timeout=20)
            return b"".join(answer) if stream else answer
        except grpc.RpcError as error:
            return dict(error.trailing_metadata() or ()).get("concordat-reason") or str(error)


class GatewayAsker:
    """The same through a gateway, with a token for that certificate."""

    def __init__(self, gateway, schema, role):
        self.gateway, self.schema, self.role = gateway, schema, role

    def ask(self, call, fields):
        wire = self.schema.message(self.schema.calls[call].input_type, **fields).SerializeToString()
        stream = call == "Ledger/Watch"
        answer = self.gateway.call(call, gateways.frame(wire) if stream else wire, {
            **self.gateway.bearer(self.role),
            "content-type": "application/connect+proto" if stream else "application/proto"})
        if not stream:
            return answer.body if answer.status == 200 else answer.brief()[1] or str(answer)
        messages, end = gateways.frames(answer.body)
        return end["error"].get("reason", str(end)) if "error" in end else b"".join(messages)


def party(bench, name, institution):
    key = os.path.join(bench.lab.folder, name + ".key")
    bench.run("key", "new", name, "--out", key)
    bench.run("party", "add", name, "--key", key + ".pub", "--as", institution + ".officer")
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    profile["parties"][name] = key
    with open(bench.lab.profile, "w", encoding="utf-8") as f:
        json.dump(profile, f)


def agree(bench, number, action, **arguments):
    """Two of three institutions vote for it."""
    def key(name):
        return f"{name}={bench.lab.path(name, 'keys', 'governance.key')}"
    words = [w for name, value in arguments.items() for w in ("--arg", f"{name}={value}")]
    bench.run("proposal", "new", "action", action, *words, "--key", key("energie"))
    bench.run("proposal", "vote", str(number), "yes", "--key", key("ville"))
    state = bench.json("proposal", "show", str(number))["state"]
    check(state == "executed", f"{action} {' '.join(arguments.values())}: {state}")
