"""Writes the first settings.yaml, for a new installation or from the files of a running one."""
import base64
import io
import json
import shlex
import string
import tarfile
from pathlib import Path
from typing import Any

from . import changes, document, settings as settings_file
from .document import Value
from .errors import Failure
from .folder import Folder
from .layout import Layout
from .ledger import last_known
from .render import Renderer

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
NEW_BACKUPS = {"ledger": "/mnt/backup/ledger", "directory": "/mnt/backup/directory"}


def block(key: str, value: Value) -> str:
    if isinstance(value, dict):
        return f"{key}:\n{document.lines(value, '  ')}"
    return document.lines({key: value})


def text_of(folder: Folder, values: dict[str, Any]) -> bytes:
    blocks = EXAMPLES | {key: block(key, value) for key, value in values.items() if value}
    blocks["server"] += blocks.get("instance", "")
    if "protections" in blocks:
        blocks["server"] += ("\n# Adopted as it ran. See docs/how-to/operate/protect-sign-in.md.\n"
                             + blocks["protections"] + blocks.get("registrar", ""))
    template = string.Template(TEMPLATE.read_text(encoding="utf-8"))
    return template.substitute(blocks, institution=folder.institution).rstrip().encode() + b"\n"


def values_of(folder: Folder, service: str) -> dict[str, Value]:
    name = f"{service}/{service}.yaml"
    return document.read(folder.path / name).values() if folder.has(name) else {}


def gateway_urls(folder: Folder, profile: str) -> dict[str, Any]:
    nodes = folder.json(profile)["nodes"]
    urls = {node["institution"]: node["gateway"] for node in nodes if "gateway" in node}
    return {"url": urls.pop(folder.institution, ""), "other_gateways": urls}


def renderer_of(folder: Folder, values: dict[str, Any]) -> Renderer:
    text = document.lines({key: value for key, value in values.items() if value})
    settings = settings_file.interpret(document.parse("settings.yaml", text.encode()))
    return Renderer(settings, folder, last_known(folder, "genesis.bin"))


def differences(actual: dict[str, Value], defaults: dict[str, Value]) -> dict[str, Value]:
    return {key: value for key, value in actual.items() if defaults.get(key) != value}


def finish(folder: Folder, values: dict[str, Any]) -> None:
    """The folder's files are now the command's own, to be replaced."""
    folder.remember(written={name: changes.digest(folder.read(name)) for name in (
        "node/node.yaml", "gateway/gateway.yaml", "mail/mail.yaml") if folder.has(name)})
    folder.write("settings.yaml", text_of(folder, values))


def start(folder: Folder, instance: str) -> None:
    """For a new installation. What the operator gave to `founding finish` stays."""
    own = last_known(folder, "genesis.bin").own(folder)
    host = own.client.rpartition(":")[0]
    suffix = f"-{instance}" if instance else ""
    values: dict[str, Any] = {
        "server": f"root@{host.strip('[]')}", "instance": instance,
        "backups": {key: path + suffix for key, path in NEW_BACKUPS.items()},
        **gateway_urls(folder, "profile.json")}
    values["url"] = values["url"] or f"https://{host}"
    renderer = renderer_of(folder, values)
    values["node"] = differences(values_of(folder, "node"), renderer.node_defaults() | {
        "head_key": "head.key"})
    if values["node"].get("data") == "data":
        del values["node"]["data"]
    values["gateway"] = differences(values_of(folder, "gateway"), renderer.gateway_defaults() | {
        "node_address": own.client, "listen": "127.0.0.1:7180"})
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
        "server": server, "instance": instance, "protections": "off", "proxy": "none",
        "registrar": "none" if has_gateway and "registrar" not in gateway else "",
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
