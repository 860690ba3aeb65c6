"""The mail service's configuration file (docs/reference/mail.md)."""
import glob
import ipaddress
import os
import re
import ssl
from dataclasses import dataclass, field
from typing import Any

from .bridge_config import Section, read_yaml
from .errors import ProfileError
from .files import read_json
from .mail_oauth import Tokens

SEE = "see docs/reference/mail.md"
KEYS = ("relay from name gateway language profile contracts mailboxes documents directory "
        "presentations delivered state remind_days give_up_days interval_s")
RELAY_KEYS = "host port tls ca_file username password_file oauth"
OAUTH_KEYS = "token_url client_id client_secret_file scope refresh_token_file"
PORTS = {"starttls": 587, "implicit": 465, "none": 25}
DOCUMENT_KINDS = ["invoice", "notice", "reminder", "statement", "remittance"]
# As in apps/formats/document/mail.c. Without '?', no program can take it for an encoded word.
ADDRESS = (r"(?=.{,254}$)[A-Za-z0-9#$&'*+=^_~-]+(?:\.[A-Za-z0-9#$&'*+=^_~-]+)*"
           r"@[A-Za-z0-9-]+(?:\.[A-Za-z0-9-]+)+")
AN_ADDRESS = "one address such as office@ville.example"


@dataclass(frozen=True)
class Relay:
    host: str
    port: int
    tls: str
    context: ssl.SSLContext
    username: str
    password: str = field(repr=False)
    tokens: Tokens | None = None


@dataclass(frozen=True)
class Config:
    relay: Relay
    sender: str
    name: str
    gateway: str
    language: str
    profile: str
    contracts: list[str]
    mailboxes: dict[str, str]
    documents: list[str]
    directory: str
    presentations: list[dict[str, Any]]  # those with tasks, in order of precedence
    state: str
    remind_days: int
    give_up_days: int
    interval_s: int


def is_address(text: str) -> bool:
    return bool(re.fullmatch(ADDRESS, text))


def is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def read_secret(section: Section, key: str, parent: str) -> str:
    secret: str = section.secret(key, f"correct {parent}.{key}").decode("latin-1")
    if not re.fullmatch("[ -~]+", secret):
        raise section.error(key, "one line of ASCII is expected")
    return secret


def read_oauth(section: Section, context: ssl.SSLContext) -> Tokens:
    form = {"grant_type": "client_credentials", "client_id": section.text("client_id"),
            "client_secret": read_secret(section, "client_secret_file", "relay.oauth")}
    if "refresh_token_file" in section.nodes:
        form |= {"grant_type": "refresh_token",
                 "refresh_token": read_secret(section, "refresh_token_file", "relay.oauth")}
    if "scope" in section.nodes:
        form["scope"] = section.text("scope")
    return Tokens(section.matching("token_url", "https://[!-?A-~]+", "an https:// address"), form,
                  context)


def read_relay(section: Section) -> Relay:
    host = section.matching("host", r"(?:[\w-]{1,63}\.)*[\w-]{1,63}\.?|[0-9a-fA-F]*:[0-9a-fA-F]*:"
                            r"[0-9a-fA-F:]*", "a host name or IP address without a port")
    tls = section.matching("tls", "|".join(PORTS), "starttls, implicit or none", "starttls")
    if tls == "none" and not is_loopback(host):
        raise section.error("tls", f"none would send personal data to {host} unencrypted",
                            "use starttls or implicit, or a relay on localhost")
    try:
        context = ssl.create_default_context(cafile=section.file("ca_file", "") or None)
    except OSError as error:
        raise section.error("ca_file", str(error), "name a readable PEM file") from None
    username, password, tokens = "", "", None
    if section.nodes.keys() >= {"oauth", "password_file"}:
        raise section.error("oauth", "it replaces password_file", "remove one of them")
    if section.nodes.keys() & {"username", "password_file", "oauth"}:
        username = section.matching("username", "[ -~]+", "a name in ASCII")
        if "oauth" in section.nodes:
            tokens = read_oauth(section.section("oauth", OAUTH_KEYS), context)
        else:
            password = read_secret(section, "password_file", "relay")
    return Relay(host, section.number("port", 1, 65535, PORTS[tls]), tls, context, username,
                 password, tokens)


def is_task(task: Any) -> bool:
    return (isinstance(task, dict) and isinstance(task.get("match", {}), dict)
            and all(isinstance(task.get(key), str) for key in ("name", "table", "to"))
            and all(isinstance(task.get(key, ""), str) for key in ("due", "since")))


def read_presentation(path: str) -> dict[str, Any]:
    file: dict[str, Any] = read_json(path, "correct this presentation file")
    match, tasks = file.get("match"), file.get("tasks", [])
    names = match.get("events", match.get("contracts")) if isinstance(match, dict) else None
    if not isinstance(names, list) or not all(isinstance(name, str) for name in names):
        raise ProfileError(f"{path}: match: a list of events or of contracts is expected", SEE)
    if not isinstance(tasks, list) or not all(map(is_task, tasks)):
        raise ProfileError(f"{path}: tasks: each needs a name, table and to", SEE)
    return file


def read_presentations(top: Section, key: str, default: str) -> list[dict[str, Any]]:
    """Matches by name come first, then those with more events, as in the web UI."""
    if not (folder := top.file(key, default)):
        return []
    if not os.access(folder, os.R_OK) or not os.path.isdir(folder):
        raise top.error(key, f"cannot read the folder {folder}", "name that of the .ui.json files")
    files = [read_presentation(os.path.join(folder, name))
             for name in sorted(glob.glob("*.ui.json", root_dir=folder))]
    return sorted((file for file in files if "tasks" in file), key=lambda file: (
        "events" in file["match"], -len(file["match"].get("events", ()))))


def read_config(path: str) -> Config:
    top = read_yaml(path, KEYS, SEE)
    mailboxes = {}
    if "mailboxes" in top.nodes:
        boxes = top.section("mailboxes", None)
        mailboxes = {name: boxes.matching(name, ADDRESS, AN_ADDRESS) for name in boxes.nodes}
    kinds = top.texts("documents") if "documents" in top.nodes else DOCUMENT_KINDS
    if kinds != ["none"] and not set(kinds) <= set(DOCUMENT_KINDS):
        raise top.error("documents", f"none, or some of {', '.join(DOCUMENT_KINDS)} are expected")
    return Config(
        relay=read_relay(top.section("relay", RELAY_KEYS)),
        sender=top.matching("from", ADDRESS, AN_ADDRESS), name=top.text("name"),
        gateway=top.matching("gateway", "https?://[!-~]+", "the web UI's https:// address"),
        language=top.matching("language", "en|fr|nl|de", "en, fr, nl or de", "en"),
        profile=top.file("profile"), contracts=top.texts("contracts"), mailboxes=mailboxes,
        documents=kinds, directory=top.file("directory", "/var/lib/concordat-gateway/directory"),
        presentations=[*read_presentations(top, "presentations", ""),
                       *read_presentations(top, "delivered", "/usr/share/concordat/contracts")],
        state=top.file("state", "/var/lib/concordat-mail"),
        remind_days=top.number("remind_days", 0, 365, 5),
        give_up_days=top.number("give_up_days", 0, 365, 4),
        interval_s=top.number("interval_s", 1, 86400, 60))
