"""Assigns nodes to institutions, and creates the keys, the genesis and the client profiles."""
import hashlib
import os
import shlex
import shutil
from argparse import Namespace
from pathlib import Path
from typing import Any

from .ports import free_ports
from .programs import Failure, run
from .state import Lab, write_json

INSTITUTIONS = ["ville", "energie", "social", "reseau", "habitat", "commune", "region"]
ORIGIN = "concordat.example/lab"  # by this, cli/doctor/lab.c recognizes a lab
# Parties that sign requests, and the institution that registers each.
PARTIES = {"enedis": "energie", "pmo.roquefort": "ville", "supplier.surplus": "energie"}


def lay_out(lab: Lab, args: Namespace) -> None:
    """Records the nodes and gateways with their addresses. A first node has its host's name."""
    names = INSTITUTIONS[:args.nodes]
    hosts = args.hosts or names
    if not set(hosts) <= set(names) or len(set(hosts)) < len(hosts):
        raise Failure(f"--hosts {','.join(hosts)}: name different ones of {', '.join(names)}")
    if 2 * len(hosts) <= len(names):
        raise Failure(f"--hosts {','.join(hosts)}: name a majority of the {len(names)} "
                      "institutions, because a receipt needs their nodes' signatures")
    owners = {name: name for name in hosts}
    if len(hosts) == 2:  # with two voters each, every commit is on the disks of both
        owners |= {f"{name}2": name for name in hosts}
    if args.host and len(args.host) != len(owners):
        raise Failure(f"--host is given {len(args.host)} times for {len(owners)} nodes")
    os.makedirs(lab.folder, mode=0o700, exist_ok=True)
    ports = iter(free_ports((2 + args.metrics) * len(owners) + args.gateways * len(hosts),
                            args.base_port, lab.folder))
    lab.facts["non_hosting"] = [name for name in names if name not in hosts]
    lab.facts["nodes"] = {
        name: {"institution": owners[name], "client": f"{address}:{next(ports)}",
               "peer": f"{address}:{next(ports)}"}
        for name, address in zip(owners, args.host or ["127.0.0.1"] * len(owners))}
    for name in owners if args.metrics else []:
        lab.node(name)["metrics"] = f"127.0.0.1:{next(ports)}"
    if args.gateways:
        listen = [f"127.0.0.1:{port}" for port in reversed(list(ports))]
        lab.facts["gateways"] = {f"{name}/gateway": {"listen": address}
                                 for name, address in zip(hosts, listen)}
    lab.save()


def home_of(lab: Lab, party: str, args: Namespace) -> str:
    """The institution that registers a party. The first host replaces a non-hosting member."""
    hosts = lab.hosts()
    return PARTIES[party] if PARTIES[party] in hosts and args.apart else hosts[0]


def party_options(lab: Lab, name: str, args: Namespace) -> list[str]:
    """A host's certificate names its parties and the managers."""
    if name not in lab.hosts():
        return []
    own = [party for party in PARTIES if home_of(lab, party, args) == name or not args.apart]
    return [f"--party={party}" for party in own + args.manager]


def make_officer(lab: Lab, name: str, args: Namespace) -> None:
    folder = lab.path(name, "client")
    run([lab.facts["concordat"], "certificate", "new", "lab", "--officer", "--dir", folder,
         *party_options(lab, name, args), "--institution-dir", lab.path(name, "keys")])
    for ending in ("crt", "key"):
        os.replace(f"{folder}/officer.{ending}", f"{folder}/client.{ending}")


def make_keys(lab: Lab, origin: str, args: Namespace) -> None:
    cli = lab.facts["concordat"]
    for name in lab.institutions():
        keys = lab.path(name, "keys")
        os.makedirs(lab.path(name), mode=0o700)
        run([cli, "institution", "keygen", name, "--origin", origin, "--dir", keys,
             "--officer", "officer"])
        run([cli, "certificate", "new", "lab", "--institution-dir", keys,
             *party_options(lab, name, args), "--dir", lab.path(name, "client")])
    for name in lab.nodes():
        if name != lab.owner(name):  # a second node's folder is configured like a first one's
            os.makedirs(lab.path(name), mode=0o700)
            for shared in ("keys", "client"):
                os.symlink(os.path.join("..", lab.owner(name), shared), lab.path(name, shared))
        run([cli, "node", "keygen", name, "--institution-dir", lab.path(name, "keys"),
             "--dir", lab.path(name, "node"),
             "--host", lab.node(name)["client"].rpartition(":")[0], "--host", "localhost"])
    os.makedirs(lab.path("parties"), mode=0o700)
    for party in PARTIES:
        run([cli, "key", "new", party, "--out", lab.path("parties", party + ".key")])
    if not args.apart:
        make_officer(lab, lab.hosts()[0], args)


def make_genesis(lab: Lab, origin: str, args: Namespace) -> str:
    """Returns the ledger's ID."""
    cli = lab.facts["concordat"]
    spec = {
        "origin": origin,
        "zone": args.zone,
        "public_reading": args.public_reading,
        "head_interval_ms": args.head_interval_ms,
        "institutions": [
            {"name": n, "ca": [f"{n}/keys/ca.crt"], "governance": [f"{n}/keys/governance.key.pub"],
             "officers": {"officer": f"{n}/keys/officer-officer.key.pub"}}
            for n in lab.institutions()],
        "nodes": [
            {"id": i + 1, "institution": lab.owner(n), "name": n, "client": lab.node(n)["client"],
             "peer": lab.node(n)["peer"], "certificate": f"{n}/node/node.crt",
             "head_key": f"{n}/node/head.key.pub"} for i, n in enumerate(lab.nodes())],
        "parties": [
            {"name": p, "institution": home_of(lab, p, args), "keys": [f"parties/{p}.key.pub"]}
            for p in sorted(PARTIES)],
        "draft": args.draft,
    }
    write_json(lab.path("genesis.json"), spec)
    run([cli, "genesis", "new", "--from", lab.path("genesis.json"),
         "--out", lab.path("genesis.bin")])
    for name in lab.institutions():
        run([cli, "genesis", "sign", lab.path("genesis.bin"), "--institution", name,
             "--key", lab.path(name, "keys", "governance.key"), "--sig", lab.path("genesis.sig")])
    if rewrite := os.environ.get("CONCORDAT_LAB_GENESIS"):  # see tests/lib/earlier_genesis.py
        run([*shlex.split(rewrite), lab.folder])
    return hashlib.sha256(Path(lab.path("genesis.bin")).read_bytes()).hexdigest()


def profile_node(lab: Lab, name: str, args: Namespace) -> dict[str, str]:
    node = {"name": name, "address": lab.node(name)["client"]}
    if args.gateways or args.hosts:
        node["institution"] = lab.owner(name)
    if f"{name}/gateway" in lab.gateways():
        port = lab.node(f"{name}/gateway")["listen"].rpartition(":")[2]
        node["gateway"] = f"http://{args.gateway_host}:{port}"
    return node


def write_profiles(lab: Lab, public: dict[str, Any], args: Namespace) -> None:
    """Writes the lab's profile, which has every key, and one profile for each institution."""
    names = lab.institutions()
    write_json(lab.profile, {
        **public, "ca": [f"{n}/keys/ca.crt" for n in names],
        "cert": f"{names[0]}/client/client.crt", "key": f"{names[0]}/client/client.key",
        "parties": {p: f"parties/{p}.key" for p in PARTIES},
        "governance": {n: f"{n}/keys/governance.key" for n in names},
        "officers": {f"{n}.officer": f"{n}/keys/officer-officer.key" for n in names},
        **({"invitation_days": args.invitation_days} if args.invitation_days else {})})
    owners = {name: name for name in names} | {name: lab.owner(name) for name in lab.nodes()}
    for folder, owner in owners.items():
        os.makedirs(lab.path(folder, "authorities"))
        for other in names:
            shutil.copy(lab.path(other, "keys", "ca.crt"),
                        lab.path(folder, "authorities", f"{other}.crt"))
        write_json(lab.path(folder, "profile.json"), {
            **public, "ca": [f"authorities/{n}.crt" for n in names],
            "cert": "client/client.crt", "key": "client/client.key",
            "governance": {owner: "keys/governance.key"},
            "officers": {f"{owner}.officer": "keys/officer-officer.key"}})


def found(lab: Lab, args: Namespace) -> None:
    """`args` are the options of `deploy/lab up`."""
    origin = args.origin or "-".join([ORIGIN, *(args.hosts or [])])
    lay_out(lab, args)
    make_keys(lab, origin, args)
    write_profiles(lab, {"origin": origin, "ledger_id": make_genesis(lab, origin, args),
                         "nodes": [profile_node(lab, name, args) for name in lab.nodes()]}, args)
