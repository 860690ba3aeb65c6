"""Writes the first settings.yaml, for a new installation or from the files of a running one."""
import base64
import io
import json
import os
import shlex
import string
import tarfile
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from . import changes, document, settings as settings_file
from .document import Value
from .errors import EXIT_USAGE, Failure
from .folder import Folder
from .layout import Layout
from .ledger import Node, last_known
from .render import Renderer
from .settings import Settings

TEMPLATE = Path(__file__).with_name("template.yaml")
EXAMPLES = {
    "url": "# url: https://ledger.ville.example\n",
    "other_gateways": "# other_gateways:\n#   energie: https://ledger.energie.example\n",
    "proxy": "proxy:\n  certificate: tls.crt\n  private_key: tls.key\n"
             "  # staff:\n  #   url: https://staff.ledger.ville.example\n"
             "  #   issuer: https://login.ville.example\n  #   client_id: concordat\n"
             "  #   client_secret_file: client.secret\n  #   acr: eidas2\n",
    "staff": "# staff:\n#   anna: {account: 7f3c9a1e, parties: [pmo.roquefort]}\n",
    "gateway": "gateway:\n  # institution_name: Ville de Roquefort\n"
               "  # institution_address: 1 place de la Mairie, 12250 Roquefort\n"
               "  # institution_email: accueil@ville.example\n",
    "node": "node:\n  # memory_mib: 512\n",
    "mail": "# mail:\n#   relay: {host: smtp.ville.example, username: ledger, "
            "password_file: smtp.password}\n#   from: office@ville.example\n"
            "#   language: fr\n#   contracts: [solar.roquefort]\n"}
# Only the settings of a further ledger, or of a host with two nodes, have these.
FURTHER = {
    "second_server": "# The machine of your second node, which runs nothing else of this ledger.\n",
    "second_node": "# Where its node.yaml differs from that of the first node.\n",
    "site": "# The folder of the ledger whose host name and proxy this one shares.\n"}
NEW_BACKUPS = {"ledger": "/mnt/backup/ledger", "directory": "/mnt/backup/directory"}


def block(key: str, value: Value) -> str:
    if isinstance(value, dict):
        return f"{key}:\n{document.lines(value, '  ')}"
    return document.lines({key: value})


def text_of(folder: Folder, values: dict[str, Any]) -> bytes:
    blocks = EXAMPLES | {key: block(key, value) for key, value in values.items() if value}
    blocks["server"] += blocks.get("instance", "")
    blocks["further"] = "".join(f"{comment}{blocks[key]}\n" for key, comment in FURTHER.items()
                                if key in blocks)
    if "site" in blocks:  # that site's proxy serves the residents
        blocks["proxy"] = "".join(f"# {line.replace('# ', '')}"
                                  for line in EXAMPLES["proxy"].splitlines(True))
    template = string.Template(TEMPLATE.read_text(encoding="utf-8"))
    return template.substitute(blocks, institution=folder.institution).rstrip().encode() + b"\n"


def values_of(folder: Folder, service: str) -> dict[str, Value]:
    name = f"{service}/{service}.yaml"
    return document.read(folder.locate(name)).values() if folder.has(name) else {}


def gateway_urls(folder: Folder, profile: str) -> dict[str, Any]:
    nodes = folder.json(profile)["nodes"]
    urls = {node["institution"]: node["gateway"] for node in nodes if "gateway" in node}
    return {"url": urls.pop(folder.institution, ""), "other_gateways": urls}


def renderer_of(folder: Folder, values: dict[str, Any]) -> Renderer:
    text = document.lines({key: value for key, value in values.items() if value})
    settings = settings_file.interpret(document.parse("settings.yaml", text.encode()))
    if folder.is_second:
        settings = settings.for_second_server(folder.institution)
    return Renderer(settings, folder, last_known(folder.first, "genesis.bin"))


def differences(actual: dict[str, Value], defaults: dict[str, Value]) -> dict[str, Value]:
    return {key: value for key, value in actual.items() if defaults.get(key) != value}


def finish(folder: Folder, values: dict[str, Any]) -> None:
    """The folder's files are now the command's own, to be replaced."""
    folder.remember(written={name: changes.digest(folder.read(name)) for name in (
        "node/node.yaml", "gateway/gateway.yaml", "mail/mail.yaml") if folder.has(name)})
    if (second := folder.second()).has(config := "node/node.yaml"):
        second.remember(written={config: changes.digest(second.read(config))})
    folder.write("settings.yaml", text_of(folder, values))


def server_of(node: Node) -> str:
    return f"root@{node.client.rpartition(':')[0].strip('[]')}"


def own_node_values(folder: Folder, values: dict[str, Any]) -> dict[str, Value]:
    renderer = renderer_of(folder, values)
    own = differences(values_of(folder, "node"), renderer.node() | {"head_key": "head.key"})
    return {key: value for key, value in own.items() if (key, value) != ("data", "data")}


def branding(folder: Folder, model: Folder, settings: Settings) -> dict[str, Value]:
    """Also copies the logo."""
    values = {key: value for key, value in settings.gateway.values().items()
              if key.startswith("institution_")}
    logo = str(values.get("institution_logo") or "/")
    if not logo.startswith("/"):
        values["institution_logo"] = name = Path(logo).name
        folder.write(f"gateway/{name}", model.read(f"gateway/{logo}"))
    return values


def like(folder: Folder, instance: str, model: Folder, given: dict[str, Any]) -> dict[str, Any]:
    """The settings that put a further ledger on the server and the site of `model`."""
    settings = settings_file.read(model.path / "settings.yaml")
    if not folder.may_share_site(model) or urlsplit(settings.url).path:
        raise Failure(f"--like: {model.path} is not the first ledger of {folder.institution}; name "
                      "the folder of the ledger whose gateway is at /", EXIT_USAGE)
    ledger = last_known(folder, "genesis.bin")
    if ledger.own(folder).client == last_known(model, "genesis.bin").own(model).client:
        raise Failure(f"this ledger and that of {model.path} have the same address; found it again "
                      "with another --client-port and --peer-port", EXIT_USAGE)
    stores = {"ledger": settings.backups.ledger, "directory": settings.backups.directory}
    values: dict[str, Any] = {
        "server": settings.server, "gateway": branding(folder, model, settings),
        "backups": given["backups"] | {key: f"{place}-{instance}"
                                       for key, place in stores.items() if place}}
    url = given["url"] or f"{settings.url}/{instance}"
    if settings.url and url.startswith(f"{settings.url}/"):
        hosts = {node.institution for node in ledger.nodes} - {folder.institution}
        others = {name: other + url.removeprefix(settings.url)
                  for name, other in settings.other_gateways.items() if name in hosts}
        values |= {"site": os.path.relpath(model.path.resolve(), folder.path.resolve()),
                   "url": url, "other_gateways": others | given["other_gateways"]}
    return values


def start(folder: Folder, instance: str, model: Folder | None) -> None:
    """For a new installation. What the operator gave to `founding finish` stays."""
    ledger, second = last_known(folder, "genesis.bin"), folder.second()
    own = ledger.own(folder)
    suffix = f"-{instance}" if instance else ""
    values: dict[str, Any] = {
        "server": server_of(own), "instance": instance,
        "backups": {key: path + suffix for key, path in NEW_BACKUPS.items()},
        **gateway_urls(folder, "profile.json")}
    values |= like(folder, instance, model, values) if model else {}
    values["url"] = values["url"] or f"https://{own.client.rpartition(':')[0]}"
    defaults = renderer_of(folder, values).gateway_defaults()
    values["node"] = own_node_values(folder, values)
    values["gateway"] = values.get("gateway", {}) | differences(
        values_of(folder, "gateway"),
        defaults | {"node_address": own.client, "listen": "127.0.0.1:7180"})
    if second.has_node():
        has_server = values["server"] != "none"
        values["second_server"] = server_of(ledger.own(second)) if has_server else "none"
        values["second_node"] = own_node_values(second, values)
    (folder.path / "proxy").mkdir(0o700, exist_ok=True)
    finish(folder, values)


def copy_into(folder: Folder, files: dict[str, bytes]) -> None:
    """The server's files count. Those that they replace go into an archive."""
    replaced = [name for name, data in files.items()
                if folder.has(name) and folder.read(name) != data]
    if replaced and not folder.has("before-adoption.tar"):
        archive = io.BytesIO()
        with tarfile.open(fileobj=archive, mode="w") as tar:
            for name in replaced:
                tar.add(folder.path / name, name)
        folder.write("before-adoption.tar", archive.getvalue())
    for name, data in files.items():
        folder.write(name, data)


def adopted_backups(folder: Folder, found: dict[str, Any]) -> dict[str, Value]:
    backups: dict[str, Value] = {"ledger": found["ledger_backups"] or "none", "directory": "none"}
    if found["ledger_backups"] and not folder.has("node/backup.key"):
        backups["encrypt"] = "false"
    if folder.has("gateway/backup.env"):
        words = shlex.split(folder.read("gateway/backup.env").decode(), comments=True)
        variables = dict(word.partition("=")[::2] for word in words)
        variables.pop("RESTIC_PASSWORD_FILE", None)
        backups["directory"] = variables.pop("RESTIC_REPOSITORY", "none")
        backups |= {"environment": variables} if variables else {}
    return backups


def adopt(folder: Folder, server: str, instance: str, found: dict[str, Any]) -> None:
    """The settings describe the server as it runs. Its proxy stays the operator's."""
    files = {name: base64.b64decode(data) for name, data in found["files"].items()}
    if files.get("node/genesis.bin", folder.read("node/genesis.bin")) != folder.read(
            "node/genesis.bin") or "node/node.yaml" not in files:
        raise Failure(f"{server} has no node of this ledger in {Layout(instance).folder('node')}; "
                      "check the name and --instance")
    copy_into(folder, files)
    has_gateway = "gateway/gateway.yaml" in files
    node, gateway = values_of(folder, "node"), values_of(folder, "gateway") if has_gateway else {}
    values: dict[str, Any] = {
        "server": server, "instance": instance, "proxy": "none",
        "second_server": "none" if folder.second().has_node() else "",
        "backups": adopted_backups(folder, found), "mail": values_of(folder, "mail"),
        "staff": {path.parent.name: {"account": path.read_text().strip()}
                  for path in sorted(folder.path.glob("gateway/staff/*/account"))}}
    if has_gateway:
        public = "gateway/" + str(gateway.get("profile", "")).rpartition("/")[2]
        values |= gateway_urls(folder, public if public in files else "profile.json")
        if not values["url"]:
            raise Failure("the gateway's profile has no URL for it; add \"institution\" and "
                          "\"gateway\" to its node there, and run this again")
    for service, actual in (("node", node), ("gateway", gateway))[:1 + has_gateway]:
        renderer = renderer_of(folder, values | {service: actual})
        defaults = renderer.node_defaults() if service == "node" else renderer.gateway_defaults()
        values[service] = differences(dict.fromkeys(defaults) | actual, defaults)
    head_key = folder.read("node/head.key.pub").decode()
    folder.remember(installed={name: changes.digest(data) for name, data in files.items()},
                    node_started=head_key,
                    has_directory_backup="gateway/backup.env" in files)
    finish(folder, values)
    outside = sorted(value for value in json.dumps([node, gateway]).split('"')
                     if value.startswith("/") and value.endswith((".key", ".crt", ".pem"))
                     and not value.startswith("/etc/concordat"))
    for path in outside:
        folder.report({"action": "note", "text": f"{path} is not in the folder; keep a copy of it"})
