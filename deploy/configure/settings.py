"""settings.yaml (docs/reference/settings.md). The services check their own sections later."""
import re
from dataclasses import dataclass, replace
from pathlib import Path

from . import document
from .document import Section
from .errors import EXIT_USAGE, Failure

KEYS = ("server second_server instance site url other_gateways registrar node "
        "second_node gateway proxy staff tokens mail backups").split()
RETIRED_KEYS = ["protections"]  # of release 0.6; ignored
FIRST_NODE_KEYS = ("node", "listen_client", "listen_peer")  # a second node does not inherit them
SERVER = r"\w[\w.@:/\[\]-]*"
A_SERVER = "an SSH destination such as root@ledger.ville.example, local or none"
SITE_PATH = "/[a-z][a-z0-9-]*"
NAME = "[a-z0-9][a-z0-9._-]*"
PARTY = "[a-z0-9][a-z0-9._:-]*"
HOST = r"(?:[a-z0-9][a-z0-9.-]*|\[[0-9a-f:]+\])(?::[1-9]\d{0,4})?"
WORD = r"[^\s\"'\\$%]+"  # means the same to Apache, systemd and a shell
URL, A_URL = rf"https?://{HOST}(?:/{WORD})?/?", "a URL such as https://ledger.ville.example"
A_FILE = "a file name without spaces or quotes"
LEDGER_BACKUPS, DIRECTORY_BACKUPS = "/var/lib/concordat-backup", "/var/backups/concordat-directory"


@dataclass(frozen=True)
class Reader:
    """Somebody with a client certificate of her own."""

    parties: list[str] | None  # None: as her certificate has them
    account: str = ""


@dataclass(frozen=True)
class Backups:
    ledger: str  # "": none
    encrypt: bool
    directory: str  # a restic repository; "": none
    environment: dict[str, str]
    second_ledger: str = ""  # on the second server


@dataclass(frozen=True)
class Settings:
    top: Section
    server: str
    second_server: str  # "": there is no second node
    instance: str
    site: str  # the folder of the ledger at /, relative to this one; "": a host name of its own
    url: str  # "": there is no gateway
    other_gateways: dict[str, str]
    registrar: str  # "": `desk`, if the gateway has `invitations`
    node: Section
    gateway: Section
    proxy: Section | None
    staff: dict[str, Reader]
    tokens: dict[str, Reader]
    mail: Section | None
    backups: Backups

    def for_second_server(self, institution: str) -> "Settings":
        """It runs a node and its backups. Its profile names the first server's gateway."""
        return replace(
            self, server=self.second_server, second_server="", site="", url="", registrar="",
            other_gateways=self.other_gateways | ({institution: self.url} if self.url else {}),
            node=self.top.section("second_node").inheriting(self.node, FIRST_NODE_KEYS),
            gateway=Section("", None), proxy=None, staff={}, tokens={}, mail=None,
            backups=Backups(self.backups.second_ledger, self.backups.encrypt, "", {}))

    def explain(self, failure: Failure, rendered: dict[str, bytes]) -> Failure:
        """Says where the settings have what a service refused in its own file."""
        name, text = failure.section, str(failure)
        if not name:
            return failure
        section = (self.node if name == "node" else
                   Section("", None) if self.top.is_none(name) else self.top.section(name))
        key = ""
        if found := re.search(rf"\S*{name}\.yaml:(\d+)(?::\d+)?: (.*)", text, re.S):
            own = rendered[f"{name}/{name}.yaml"].decode().split("\n")
            key, text = own[int(found[1]) - 1].partition(":")[0], found[2]
        text = re.sub(rf"^\S*{name}\.yaml: ", "", text)
        key = key or next((one for one in section if is_named(section, one, text)), "")
        place = section.place(key) if key in section else self.top.place(name)
        return Failure(f"{place}: {text}\nCorrect it and run this again. Nothing was changed.",
                       EXIT_USAGE)


def is_named(section: Section, key: str, message: str) -> bool:
    value = section.value(key)
    words = [key, value] if isinstance(value, str) and len(value) > 3 else [key]
    return any(re.search(rf"(?<![\w-]){re.escape(word)}(?![\w-])", message) for word in words)


def read_parties(section: Section) -> list[str] | None:
    return section.texts("parties", PARTY, "parties")


def read_readers(section: Section, accounts: bool) -> dict[str, Reader]:
    readers: dict[str, Reader] = {}
    for name in section:
        if not re.fullmatch(NAME, name):
            raise section.error(name, "write a name in lower-case letters, digits and . _ -")
        entry = section.section(name).allow(["parties", "account"] if accounts else ["parties"])
        account = entry.text("account", "(?!#)[!-~]+", "her `sub` claim at the identity provider",
                             None if accounts else "")
        for other, reader in readers.items():
            if account and reader.account == account:
                raise entry.error("account", f"{other} has the same; give each her own")
        readers[name] = Reader(read_parties(entry), account)
    return readers


def read_backups(top: Section, instance: str) -> Backups:
    if top.is_none("backups"):
        return Backups("", False, "", {})
    section = top.section("backups").allow(
        ["ledger", "second_ledger", "encrypt", "directory", "environment"])
    suffix = f"@{instance}" if instance else ""
    folder, a_folder = f"none|(/{WORD}){{2}}", "a folder such as /mnt/backup"
    ledger = section.text("ledger", folder, a_folder, LEDGER_BACKUPS + suffix).rstrip("/")
    # Another name by default, because both servers may mount the same share.
    second = section.text("second_ledger", folder, a_folder,
                          ledger if ledger == "none" else f"{ledger}-2").rstrip("/")
    directory = section.text("directory", rf"none|(/{WORD}){{2}}|[a-z0-9]+:[^\s\"\\]+",
                             "a folder such as /mnt/directory, or a restic repository",
                             DIRECTORY_BACKUPS + suffix).rstrip("/")
    if ledger != "none" and (Path(directory).is_relative_to(ledger)
                             or Path(ledger).is_relative_to(directory)):
        raise section.error("directory", "overlaps with `ledger`; give each its own folder")
    variables = section.section("environment")
    for name in variables:
        if not re.fullmatch("[A-Z][A-Z0-9_]*", name):
            raise variables.error(name, "write a name such as AWS_ACCESS_KEY_ID")
    return Backups("" if ledger == "none" else ledger, section.flag("encrypt", True),
                   "" if directory == "none" else directory,
                   {name: variables.text(name, r"[^\n\"\\]*", "one line without quotes")
                    for name in variables}, "" if second == "none" else second)


def optional(top: Section, key: str) -> Section | None:
    if top.is_none(key) or not list(top.section(key)):
        return None
    return top.section(key)


def read(path: Path) -> Settings:
    return interpret(document.read(path))


def interpret(top: Section) -> Settings:
    top.allow(KEYS + RETIRED_KEYS)
    instance = top.text("instance", "[a-z][a-z0-9-]{0,12}", "at most 13 lower-case letters", "")
    others = top.section("other_gateways")
    settings = Settings(
        top=top, instance=instance,
        server=top.text("server", SERVER, A_SERVER),
        second_server=top.text("second_server", SERVER, A_SERVER, ""),
        site=top.text("site", ".+", "the first ledger's folder, such as ../founding", ""),
        url=top.text("url", URL, A_URL, "").rstrip("/"),
        other_gateways={name: others.text(name, URL, A_URL).rstrip("/") for name in others},
        registrar=top.text("registrar", NAME, "an officer's name such as desk, or none", ""),
        node=top.section("node"), gateway=top.section("gateway"),
        proxy=optional(top, "proxy"), mail=optional(top, "mail"),
        staff=read_readers(top.section("staff"), accounts=True),
        tokens=read_readers(top.section("tokens"), accounts=False),
        backups=read_backups(top, instance))
    for key in ("gateway", "proxy", "staff", "tokens", "mail"):
        if not settings.url and optional(top, key):
            raise top.error(key, "needs a gateway; add its `url`, or remove this section")
    if settings.second_server == settings.server != "none":
        raise top.error("second_server", "is the same as `server`; name another machine, so that "
                                         "the ledger survives the loss of one")
    if optional(top, "second_node") and not settings.second_server:
        raise top.error("second_node", "needs a `second_server`; add it, or remove this section")
    if settings.site and not instance:
        raise top.error("site", "is for a host's further ledger; add its `instance`")
    if settings.site:
        top.text("url", rf"https?://{HOST}{SITE_PATH}/?",
                 "the site's URL with a path, such as https://ledger.ville.example/care")
    if settings.staff and settings.proxy and "staff" not in settings.proxy:
        raise top.error("staff", "needs an identity provider; add it as `staff` under `proxy`")
    return settings
