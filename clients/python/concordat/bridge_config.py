"""The bridge's configuration file (docs/reference/bridge.md)."""
from __future__ import annotations

import base64
import importlib
import os
import re
import ssl
import zoneinfo
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import SplitResult, urlsplit

from .bridge_mapping import Input, Source
from .errors import ProfileError
from .files import read_file
from .schema import nearest
from .values import shown

SEE = "see docs/reference/bridge.md"
NEW_SECRET = 'create one with: (umask 077; echo "whsec_$(openssl rand -base64 32)" > FILE)'
SECRET_BYTES_MIN = 24  # Standard Webhooks 1.0.0, "Signature scheme"
TOPIC_FILTER = r"(?:(?:\+|[^/+#\0]*)/)*(?:[+#]|[^/+#\0]*)"  # MQTT 3.1.1, 4.7


@dataclass(frozen=True)
class Broker:
    host: str
    port: int
    tls: ssl.SSLContext | None
    client_id: str
    username: str
    password: bytes | None = field(repr=False)


@dataclass(frozen=True)
class Webhook:
    name: str
    url: SplitResult = field(repr=False)
    tls: ssl.SSLContext | None
    secret: bytes = field(repr=False)
    events: list[str]
    profile: str
    replays: bool


@dataclass(frozen=True)
class Config:
    contract: str
    profile: str
    party: str
    state: str
    reorder_s: int
    broker: Broker | None
    inputs: list[Input]
    webhooks: list[Webhook]


def optional_module(name: str) -> Any:
    try:
        return importlib.import_module(name)
    except ImportError:
        raise ProfileError(f"this command needs the module {name}", "run `apt install python3-yaml "
                           "python3-paho-mqtt` or `pip install PyYAML paho-mqtt`") from None


class Section:
    """A YAML mapping. Scalars stay text, so that `no` and `010` mean what was typed."""

    def __init__(self, path: str, node: Any, keys: str | None, see: str = SEE) -> None:
        self._path, self._node, self._see = path, node, see
        self.nodes: dict[str, Any] = {}
        if node is None or node.id != "mapping":
            raise self.error("", "lines of the form `key: value` are expected")
        for key, value in node.value:
            name = str(key.value) if key.id == "scalar" else "?"
            repeated, self.nodes[name] = name in self.nodes, value
            if repeated:
                raise self.error(name, "given twice")
            if keys and name not in keys.split():
                raise self.error(name, f"unknown key{nearest(name, keys.split())}")

    def error(self, key: str, text: str, remedy: str = "") -> ProfileError:
        node = self.nodes.get(key, self._node)
        line = node.start_mark.line + 1 if node else 1
        return ProfileError(f"{self._path}:{line}: {key + ': ' if key else ''}{text}",
                            remedy or self._see)

    def _get(self, key: str) -> Any:
        if key not in self.nodes:
            raise self.error(key, "missing")
        return self.nodes[key]

    def section(self, key: str, keys: str | None) -> Section:
        return Section(self._path, self._get(key), keys, self._see)

    def _items(self, key: str) -> list[Any]:
        node = self._get(key)
        return list(node.value) if node.id == "sequence" else [node]

    def sections(self, key: str, keys: str) -> list[Section]:
        items = self._items(key) if key in self.nodes else []
        return [Section(self._path, node, keys, self._see) for node in items]

    def texts(self, key: str) -> list[str]:
        items = self._items(key)
        if not items or any(node.id != "scalar" or not node.value for node in items):
            raise self.error(key, "a value is expected; quote one that starts with #, [ or {")
        return [node.value for node in items]

    def text(self, key: str, default: str | None = None) -> str:
        if key not in self.nodes and default is not None:
            return default
        if len(texts := self.texts(key)) > 1:
            raise self.error(key, "one value is expected")
        return texts[0]

    def matching(self, key: str, pattern: str, expected: str, default: str | None = None) -> str:
        if not re.fullmatch(pattern, text := self.text(key, default)):
            raise self.error(key, f"{expected} is expected, not {shown(text)}")
        return text

    def number(self, key: str, least: int, most: int, default: int = 0) -> int:
        if key not in self.nodes:
            return default
        text = self.text(key)
        if not re.fullmatch("[0-9]{1,18}", text) or not least <= int(text) <= most:
            raise self.error(key, f"a whole number from {least} to {most} is expected")
        return int(text)

    def file(self, key: str, default: str | None = None) -> str:
        name = os.path.expanduser(self.text(key, default))
        return name and os.path.join(os.path.dirname(os.path.abspath(self._path)), name)

    def secret(self, key: str, remedy: str = SEE) -> bytes:
        data = read_file(self.file(key), remedy, secret=True)
        return data.removeprefix(b"\xef\xbb\xbf").rstrip(b"\r\n")


def read_endpoint(section: Section, scheme: str) -> tuple[SplitResult, ssl.SSLContext | None]:
    text = section.text("url")
    try:
        url = urlsplit(text)
        valid = url.port != 0 and bool((url.hostname or "").encode("idna"))
    except ValueError:
        valid = False
    # The message does not quote the URL, which may hold a password.
    if (not valid or url.scheme not in (scheme, f"{scheme}s") or "@" in url.netloc
            or not re.fullmatch("[!-~]+", text)):
        raise section.error("url", f"{scheme}s://HOST[:PORT] or {scheme}://HOST[:PORT] is "
                            "expected, in ASCII and without a user or password")
    ca, cert, key = (section.file(name, "") for name in ("ca_file", "cert_file", "key_file"))
    if url.scheme == scheme:
        if ca or cert or key:
            raise section.error("url", f"certificates need {scheme}s://")
        return url, None
    try:
        tls = ssl.create_default_context(cafile=ca or None)
        if cert or key:
            tls.load_cert_chain(section.file("cert_file"), key or None, password="")
    except OSError as error:
        files = ", ".join(filter(None, (ca, cert, key)))
        raise section.error("", f"cannot load {files}: {error}") from None
    return url, tls


def read_broker(section: Section) -> Broker:
    url, tls = read_endpoint(section, "mqtt")
    password = section.secret("password_file") if "password_file" in section.nodes else None
    return Broker(str(url.hostname), url.port or (8883 if tls else 1883), tls,
                  section.text("client_id", ""),
                  section.text("username", "" if password is None else None), password)


def read_source(args: Section, name: str) -> Source:
    if args.nodes[name].id == "scalar":
        return Source(field=args.text(name))
    section = args.section(name,
                           "field topic_level value prefix unit zone interval zero_below decimals")
    if len(section.nodes.keys() & {"field", "topic_level", "value"}) != 1:
        raise args.error(name, "exactly one of field, topic_level and value is expected")
    try:
        zone = zoneinfo.ZoneInfo(section.text("zone")) if "zone" in section.nodes else None
    except (KeyError, ValueError, OSError):
        raise section.error("zone", "a name such as Europe/Paris is expected") from None
    return Source(field=section.text("field", ""), value=section.text("value", ""),
                  topic_level=section.number("topic_level", 1, 100), zone=zone,
                  prefix=section.text("prefix", ""), unit=section.text("unit", ""),
                  interval=section.number("interval", 1, 10**9),
                  zero_below=section.number("zero_below", 1, 10**9),
                  decimals=section.number("decimals", 0, 18) if "decimals" in section.nodes
                  else None)


def read_input(section: Section) -> Input:
    args = section.section("args", None)
    topic = section.matching("topic", TOPIC_FILTER, "a filter such as city/+/counts")
    input_ = Input(topic, section.text("event"),
                   {name: read_source(args, name) for name in args.nodes})
    if input_.filter.split("/")[0] == "$share":
        raise section.error("topic", f"$share/GROUP/FILTER is expected, not {shown(topic)}")
    for name, source in input_.args.items():
        if source.topic_level > len(input_.filter.split("/")) and not topic.endswith("#"):
            raise args.error(name, f"{input_.filter} has no level {source.topic_level}")
    return input_


def read_webhook(section: Section, profile: str) -> Webhook:
    name = section.matching("name", "[a-z0-9_-]{1,64}", "a name of a-z, 0-9, _ and -")
    url, tls = read_endpoint(section, "http")
    before, _, encoded = section.secret("secret_file", NEW_SECRET).strip().partition(b"whsec_")
    try:
        secret = base64.b64decode(encoded, validate=True)
    except ValueError:
        secret = b""
    if before or len(secret) < SECRET_BYTES_MIN:
        raise section.error("secret_file", f"whsec_ and at least {SECRET_BYTES_MIN} bytes in "
                            "base64 are expected", NEW_SECRET)
    start = section.matching("start", "now|beginning", "now or beginning", "now")
    return Webhook(name, url, tls, secret, section.texts("events"),
                   section.file("profile", profile), start == "beginning")


def read_yaml(path: str, keys: str, see: str = SEE) -> Section:
    yaml = optional_module("yaml")
    try:
        node = yaml.compose(read_file(path, see), Loader=yaml.BaseLoader)
    except (yaml.YAMLError, RecursionError) as error:
        mark = getattr(error, "problem_mark", None)
        problem = f"{mark.line + 1}: {getattr(error, 'problem')}" if mark else " not UTF-8 text"
        raise ProfileError(f"{path}:{problem}", "save it as YAML, indented with spaces") from None
    return Section(path, node, keys, see)


def read_config(path: str) -> Config:
    top = read_yaml(path, "contract profile party state reorder_s mqtt inputs webhooks")
    profile, endpoint = top.file("profile", ""), "url ca_file cert_file key_file"
    inputs = [read_input(section) for section in top.sections("inputs", "topic event args")]
    webhooks = [read_webhook(section, profile) for section in
                top.sections("webhooks", f"name {endpoint} secret_file events profile start")]
    if not inputs and (not webhooks or "mqtt" in top.nodes):
        raise top.error("inputs", "missing")
    if len({webhook.name for webhook in webhooks}) < len(webhooks):
        raise top.error("webhooks", "two have the same name")
    broker = (read_broker(top.section("mqtt", f"{endpoint} client_id username password_file"))
              if inputs else None)
    stem = os.path.splitext(os.path.basename(path))[0]
    state = os.environ.get("STATE_DIRECTORY") or f"{stem}.state"  # systemd sets the variable
    return Config(top.text("contract"), profile, top.text("party", ""), top.file("state", state),
                  top.number("reorder_s", 0, 3600, 2), broker, inputs, webhooks)
