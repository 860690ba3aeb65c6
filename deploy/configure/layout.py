"""Where the files of a folder go on the server, and which service they concern."""
from dataclasses import dataclass
from pathlib import PurePosixPath

SERVICES = ("node", "gateway", "mail", "proxy", "systemd")  # subfolders that go to the server
# What programs write while they run from the folder itself.
RUNTIME_NAMES = ("data", "directory", "state", "log.txt")
RUNTIME_SUFFIXES = (".nodes", ".authorities", "~", ".swp")


@dataclass(frozen=True)
class Layout:
    """With an instance, that of the template units."""

    instance: str = ""

    def named(self, name: str) -> str:
        """A unit or directory."""
        return f"{name}@{self.instance}" if self.instance else name

    def group(self, service: str) -> str:
        """For node and gateway, also their user. The mail service runs as the gateway's."""
        if self.instance and service in ("node", "gateway", "mail"):
            return f"concordat-{service}-{self.instance}"
        return {"node": "concordat", "gateway": "concordat-gateway", "mail": "concordat-mail",
                "proxy": "root", "systemd": "root"}[service]

    def folder(self, service: str) -> str:
        return "/etc/systemd/system" if service == "systemd" else self.named(
            {"node": "/etc/concordat", "proxy": "/etc/apache2/concordat"}.get(
                service, f"/etc/concordat-{service}"))

    def path(self, name: str) -> str:
        """On the server, of a file such as node/node.yaml."""
        service, *rest = PurePosixPath(name).parts
        assert service in SERVICES and rest and ".." not in rest, name
        elsewhere = {
            "proxy/apache.conf": f"/etc/apache2/sites-enabled/{self.named('concordat')}.conf",
            "proxy/staff.map": f"/etc/apache2/{self.named('concordat-staff')}.map"}
        return elsewhere.get(name) or str(PurePosixPath(self.folder(service), *rest))

    @property
    def data(self) -> str:
        return self.named("/var/lib/concordat")

    @property
    def gateway_state(self) -> str:
        return self.named("/var/lib/concordat-gateway")

    @property
    def mail_state(self) -> str:
        return self.named("/var/lib/concordat-mail")


def is_installed(name: PurePosixPath) -> bool:
    """Whether a file of a service's subfolder belongs on the server."""
    return name.parts[1] not in RUNTIME_NAMES and not name.name.endswith(RUNTIME_SUFFIXES)
