"""Writes each node's settings.yaml, and has `concordat-configure` make the services' files."""
import concurrent.futures
import json
import os
import pathlib
import re
import secrets
import shutil
from argparse import Namespace
from collections.abc import Iterable
from typing import Any

from .programs import ROOT, run
from .state import Lab, read_json, write_json

NODE_PATHS = ("data", "genesis", "genesis_signatures", "certificate", "private_key")


def pairs(assignments: Iterable[str]) -> dict[str, str]:
    return dict(assignment.partition("=")[::2] for assignment in assignments)


def node_pairs(assignments: Iterable[str]) -> dict[str, str]:
    """Their paths are relative to the lab's node.yaml, which lies one folder higher."""
    return {key: os.path.join("..", value) if key in NODE_PATHS else value
            for key, value in pairs(assignments).items()}


def gateway_settings(lab: Lab, name: str, args: Namespace) -> dict[str, str]:
    """All gateways know one token, which stands for the profile's certificate."""
    client = f"../../{lab.nodes()[0]}/client/client"
    settings = {
        "authority": "../keys/ca.crt", "listen": lab.node(f"{name}/gateway")["listen"],
        "trusted_proxies": "~", "metrics": "~", "origins": '["*"]', "profile": "../../profile.json",
        "pages": json.dumps(lab.facts["pages"] or "none", ensure_ascii=False),
        # The variable is that of tests/runner/on_date.py.
        "desk": json.dumps(os.environ.get("CONCORDAT_LAB_DESK", lab.facts["concordat"]),
                           ensure_ascii=False),
        "directory": "directory", "require_passkey": "false",  # browsers offer none to 127.0.0.1
        "managers": json.dumps(["pmo.roquefort", "enedis", *args.manager]),
        "tokens": f"[{{token_file: ../../gateway.token, certificate: {client}.crt, "
                  f"private_key: {client}.key}}]"}
    if args.invitations:
        settings["invitations"] = json.dumps(args.invitations)
    return settings | pairs(args.set_gateway)


def make_settings(lab: Lab, name: str, args: Namespace) -> dict[str, dict[str, Any]]:
    """The sections of a node's settings.yaml, with values in YAML."""
    own = lab.node(name)
    urls = {node["name"]: node["gateway"] for node in read_json(lab.profile)["nodes"]
            if "gateway" in node}
    top = {"server": "none", "backups": "none"}
    node = {"data": "../data", "genesis": "../../genesis.bin",
            "genesis_signatures": "../../genesis.sig", "listen_client": own["client"],
            "listen_peer": own["peer"], "election_timeout_ms": args.election_ms,
            "heartbeat_ms": max(10, args.election_ms // 10),
            "metrics": own.get("metrics", "~"), **node_pairs(args.set)}
    if name not in urls:
        return {"": top, "node": node}
    top.update(url=urls.pop(name), registrar="officer" if args.invitations else "none")
    if args.invitations:  # the genesis has this officer, so nothing needs registering
        os.makedirs(lab.path(name, "gateway", "registrar"), mode=0o700)
        for ending in ("", ".pub"):
            shutil.copy(lab.path(name, "keys", f"officer-officer.key{ending}"),
                        lab.path(name, "gateway", "registrar", f"officer.key{ending}"))
    return {"": top, "node": node, "gateway": gateway_settings(lab, name, args),
            "other_gateways": urls}


def move_up(lab: Lab, name: str) -> None:
    """A lab has node.yaml and the registrar's profile in the institution's own folder."""
    def rebased(folder: str, path: str) -> str:
        return os.path.normpath(os.path.join(folder, path))

    with open(lab.path(name, "node", "node.yaml"), encoding="utf-8") as f:
        text = re.sub(rf"(?m)^({'|'.join(NODE_PATHS)}): ([\w.].*)",
                      lambda line: f"{line[1]}: {rebased('node', line[2])}", f.read())
    with open(lab.path(name, "node.yaml"), "w", encoding="utf-8") as f:
        f.write(text.partition("\n")[2])
    os.remove(lab.path(name, "node", "node.yaml"))
    source = "gateway/registrar"
    if os.path.exists(lab.path(name, source)):
        profile = read_json(lab.path(name, source, "profile.json"))
        profile.update(cert=rebased(source, profile["cert"]), key=rebased(source, profile["key"]),
                       ca=[rebased(source, path) for path in profile["ca"]],
                       officers={who: rebased(source, key)
                                 for who, key in profile["officers"].items()})
        write_json(lab.path(name, "registrar.json"), profile)
        os.remove(lab.path(name, source, "profile.json"))
        config = pathlib.Path(lab.path(name, "gateway", "gateway.yaml"))
        config.write_bytes(config.read_bytes().replace(b"registrar/profile", b"../registrar"))


def configure(lab: Lab, name: str) -> None:
    """With the command that configures a server, so that a lab has what production has."""
    with open(lab.path(name, "settings.yaml"), "w", encoding="utf-8") as f:
        for section, values in lab.facts["settings"][name].items():
            f.write(f"{section}:\n" if section else "")
            f.writelines(f"{'  ' if section else ''}{key}: {value}\n"
                         for key, value in values.items())
    run([os.path.join(ROOT, "deploy", "concordat-configure"), lab.path(name), "--offline",
         "--force", "--program", lab.facts["concordat"]])
    move_up(lab, name)


def configure_all(lab: Lab, names: list[str]) -> None:
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(lambda name: configure(lab, name), names))


def write_files(lab: Lab, args: Namespace) -> None:
    if args.gateways:
        with open(os.open(lab.path("gateway.token"), os.O_WRONLY | os.O_CREAT, 0o600), "w",
                  encoding="utf-8") as f:
            f.write(secrets.token_hex(32) + "\n")
    lab.facts["settings"] = {name: make_settings(lab, name, args) for name in lab.nodes()}
    lab.save()
    configure_all(lab, lab.nodes())
