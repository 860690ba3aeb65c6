"""The files of node, gateway, mail, proxy and backups, by their names in the folder."""
from pathlib import PurePosixPath
from typing import Any

from . import credentials, document, proxy, site
from .document import Section, Value
from .folder import Folder, as_json
from .joining import GENESIS_FILES
from .layout import Layout
from .ledger import Ledger, authorities, profile
from .settings import Settings

HEADER = "# Written by concordat-configure. Change settings.yaml instead.\n"
CLIENT_PORT, GATEWAY_PORT, NODE_METRICS_PORT, GATEWAY_METRICS_PORT = 7101, 7180, 9464, 9465
RETIRED_GATEWAY_KEYS = ("invitations_only", "signed_changes")  # of release 0.6; ignored
CERTIFICATE = {"cert": "client.crt", "key": "client.key"}


def listen_at(address: str) -> str:
    """All of the machine, since its address for others is often a router's."""
    host, _, port = address.rpartition(":")
    if host.startswith("127.") or host == "[::1]":
        return address
    return f"[::]:{port}" if host.startswith("[") else f"0.0.0.0:{port}"


def reach(listen: str) -> str:
    host, _, port = listen.rpartition(":")
    return f"{({'0.0.0.0': '127.0.0.1', '[::]': '[::1]'}).get(host, host)}:{port}"


def overridden(defaults: dict[str, Value], section: Section) -> dict[str, Value]:
    """`~` removes a default."""
    return {key: value for key, value in (defaults | section.values()).items() if value is not None}


def yaml_file(values: dict[str, Value]) -> bytes:
    return (HEADER + document.lines(values)).encode()


class Renderer:
    def __init__(self, settings: Settings, folder: Folder, ledger: Ledger,
                 further: site.Site | None = None) -> None:
        """`further`: the other ledgers on its site."""
        self.settings, self.folder, self.ledger = settings, folder, ledger
        self.further = dict(sorted((further or {}).items()))
        self.layout = Layout(settings.instance)
        self.own = ledger.own(folder)
        institutions = sorted({node.institution for node in ledger.nodes})
        for name in settings.other_gateways:
            if name not in institutions:
                raise settings.top.section("other_gateways").error(
                    name, f"is no host of the ledger; these are {', '.join(institutions)}. "
                    "If it has left, or its node was removed, delete this line")
            if name != folder.institution and settings.other_gateways[name] == settings.url:
                raise settings.top.error("url", f"is the gateway of {name}; write your own")
        self.urls = settings.other_gateways | (
            {folder.institution: settings.url} if settings.url else {})
        self.public_parties = ", ".join(f"{name}.public" for name in institutions)

    def _local(self, port: int) -> str:
        """A host's further ledgers shift their ports as their client port is shifted."""
        shift = int(self.own.client.rpartition(":")[2]) - CLIENT_PORT
        return f"127.0.0.1:{port + (shift if self.settings.instance else 0)}"

    def node_defaults(self) -> dict[str, Value]:
        settings = self.settings
        values: dict[str, Value] = {
            "institution": self.own.institution, "node": self.own.name,
            "data": "data" if settings.server == "none" else self.layout.data,
            "genesis": "genesis.bin", "genesis_signatures": "genesis.sig",
            "listen_client": listen_at(self.own.client), "listen_peer": listen_at(self.own.peer),
            "certificate": "node.crt", "private_key": "node.key"}
        if self.folder.has("node/nodes.txt"):
            values["bootstrap"] = "nodes.txt"
        if settings.backups.ledger:
            values["backups"] = settings.backups.ledger
        values |= {"service_parties": self.public_parties,
                   "metrics": self._local(NODE_METRICS_PORT)}
        return values

    def node(self) -> dict[str, Value]:
        return overridden(self.node_defaults(), self.settings.node)

    def gateway_defaults(self) -> dict[str, Value]:
        settings, folder = self.settings, self.folder
        values: dict[str, Value] = {
            "node_address": reach(str(self.node().get("listen_client"))),
            "institution": self.own.institution, "node": self.own.name,
            "authority": f"{self.own.institution}.crt", "profile": "profile.json",
            "listen": self._local(GATEWAY_PORT)}
        if "certificate" not in settings.gateway:
            values["trusted_proxies"] = ["127.0.0.1"]
        if credentials.registrar(settings):
            values["registrar"] = "registrar/profile.json"
        if party := credentials.public_party(settings, folder):
            values |= {"public_party": party, "public_party_key": "public.key"}
        if credentials.needs_credential_key(settings):
            values["credential_key"] = "credential.key"
        if self._has_staff():
            values["token_dir"] = "staff"
        if settings.mail:
            state = str(settings.mail.values().get("state") or self.layout.mail_state)
            values["mail_status"] = str(PurePosixPath("../mail", state, "status.json"))
        if settings.site:
            values["site_root"] = "/"
        if self.further:
            values["site_paths"] = [entry.path for entry in self.further.values()]
        values["metrics"] = self._local(GATEWAY_METRICS_PORT)
        return values

    def _has_staff(self) -> bool:
        return bool(self.settings.staff or self.settings.proxy and "staff" in self.settings.proxy)

    def gateway(self) -> dict[str, Value]:
        values = overridden(self.gateway_defaults(), self.settings.gateway)
        for key in RETIRED_GATEWAY_KEYS:
            values.pop(key, None)
        tokens = [{"token_file": f"tokens/{name}/token", "certificate": f"tokens/{name}/client.crt",
                   "private_key": f"tokens/{name}/client.key"} for name in self.settings.tokens]
        if tokens and not isinstance(values.get("tokens", []), list):
            raise self.settings.gateway.error("tokens", "write a list in brackets")
        return values | ({"tokens": values.get("tokens", []) + tokens} if tokens else {})

    def gateway_address(self) -> str:
        return reach(str(self.gateway().get("listen")))

    def mail(self, section: Section) -> dict[str, Value]:
        defaults = {"gateway": self.settings.url, "profile": "client.json",
                    "name": self.gateway().get("institution_name")}
        if self.settings.instance:  # the service's own defaults are the first ledger's
            defaults |= {"state": self.layout.mail_state, "directory": self._gateway_directory()}
        values = overridden(defaults, section)
        values.pop("parties", None)
        return values

    def _profile(self, prefix: str, **more: Any) -> bytes:
        return as_json(profile(self.folder, self.ledger, self.urls, prefix) | more)

    def _authorities(self, prefix: str) -> dict[str, bytes]:
        return {prefix + name: pem for name, pem in authorities(self.folder).items()}

    def _drop_in(self, unit: str, *lines: str) -> dict[str, bytes]:
        """Its name lets it win over `systemctl edit`."""
        name = f"systemd/{self.layout.named(unit)}.service.d/zz-settings.conf"
        return {name: (HEADER + "".join(f"{line}\n" for line in ("[Service]", *lines))).encode()}

    def _node_files(self) -> dict[str, bytes]:
        node, backups = self.node(), self.settings.backups
        files = {"node/node.yaml": yaml_file(node)}
        if self.folder.is_second:
            files |= {name: self.folder.first.read(name)
                      for name in (f"node/{one}" for one in GENESIS_FILES)
                      if self.folder.first.has(name)}
        if self.folder.has("node/client.crt") or backups.ledger:
            files |= self._authorities("node/ca-")
            files["node/profile.json"] = self._profile("ca-", **CERTIFICATE)
        if backups.ledger:
            key = f"--key={self.layout.path('node/backup.key')}" if backups.encrypt else ""
            files |= self._drop_in("concordat-backup", f"Environment=BACKUP_DIR={backups.ledger}",
                                   f"Environment=BACKUP_KEY={key}",
                                   f"ReadWritePaths={backups.ledger}")
        data = str(node.get("data"))
        if data.startswith("/") and data != self.layout.data and self.settings.server != "none":
            files |= self._drop_in("concordat-node", f'ReadWritePaths="{data}"')
        return files

    def _directory_backup_files(self) -> dict[str, bytes]:
        backups = self.settings.backups
        variables = {"RESTIC_REPOSITORY": backups.directory,
                     "RESTIC_PASSWORD_FILE": self.layout.path("gateway/backup.password"),
                     **backups.environment}
        local = [f"ReadWritePaths={backups.directory}"] if backups.directory[0] == "/" else []
        return {"gateway/backup.env": "".join(f'{name}="{value}"\n'
                                              for name, value in variables.items()).encode(),
                **self._authorities("node/ca-"),
                "node/lists/profile.json": self._profile("../ca-", **CERTIFICATE),
                **self._drop_in("concordat-directory-backup",
                                f'Environment="DIRECTORY={self.directory()}"', *local,
                                f'ReadWritePaths="{self.directory()}"')}

    def _gateway_directory(self) -> str:
        return self.settings.gateway.text(
            "directory", r"none|/[^\"\\%\n]+", "an absolute path, or none",
            f"{self.layout.gateway_state}/directory")

    def directory(self) -> str:
        """That of people lists and issued documents, if it is backed up; else ""."""
        if not self.settings.url or not self.settings.backups.directory:
            return ""
        path = self._gateway_directory()
        return "" if path == "none" else path

    def _gateway_files(self) -> dict[str, bytes]:
        settings, folder, gateway = self.settings, self.folder, self.gateway()
        files = {"gateway/gateway.yaml": yaml_file(gateway),
                 "gateway/profile.json": self._profile(""), **self._authorities("gateway/")}
        if officer := credentials.registrar(settings):
            files["gateway/registrar/profile.json"] = self._profile(
                "../", **CERTIFICATE, officers={f"{folder.institution}.{officer}": "officer.key"})
        if self._has_staff():
            files["proxy/staff.map"] = proxy.accounts(settings, folder)
            files["gateway/staff/.keep"] = b""
        for name, reader in settings.staff.items():
            files[f"gateway/staff/{name}/account"] = f"{reader.account}\n".encode()
        if settings.proxy:
            files["proxy/apache.conf"] = proxy.configuration(
                settings, folder, self.layout, self.gateway_address(), self.further)
        if self.directory():
            files |= self._directory_backup_files()
        return files

    def files(self) -> dict[str, bytes]:
        files = self._node_files() | site.files(self.further)
        if self.settings.url:
            files |= self._gateway_files()
        if mail := self.settings.mail:
            files["mail/mail.yaml"] = yaml_file(self.mail(mail))
            if (directory := str(self.mail(mail).get("directory", ""))).startswith("/"):
                files |= self._drop_in("concordat-mail", f'ReadWritePaths="-{directory}/@mailed"')
            if "profile" not in mail:
                files |= self._authorities("mail/")
                files["mail/client.json"] = self._profile("", **CERTIFICATE)
        return files
