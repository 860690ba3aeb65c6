"""The delivered Apache configuration, with the values of the settings."""
import re
from pathlib import Path
from urllib.parse import urlsplit

from .document import Section
from .folder import Folder
from .layout import Layout
from .settings import A_FILE, HOST, WORD, Settings
from .site import Site

DELIVERED = Path(__file__).parent.parent / "proxy/apache.conf"
SITE, A_SITE = f"https://{HOST}/?", "an https:// URL without a path"
ROOT_PASS = "    ProxyPass / ${PUBLIC_GATEWAY}/"
STAFF_KEYS = "url issuer client_id client_secret_file acr certificate private_key".split()


def file(section: Section, key: str, folder: Folder, layout: Layout) -> str:
    """An absolute path is the server's own, such as certbot's."""
    name = section.text(key, rf"(?!.*\.\./){WORD}", A_FILE)
    if name.startswith("/"):
        return name
    if not folder.has(f"proxy/{name}"):
        raise section.error(key, f"{folder.path / 'proxy' / name} is missing; copy it there")
    return layout.path(f"proxy/{name}")


def site(kind: str, url: str, tls: Section, folder: Folder, layout: Layout) -> dict[str, str]:
    return {f"{kind}_URL": url, f"{kind}_PORT": str(urlsplit(url).port or 443),
            f"{kind}_CERTIFICATE": file(tls, "certificate", folder, layout),
            f"{kind}_PRIVATE_KEY": file(tls, "private_key", folder, layout)}


def client_secret(staff: Section, folder: Folder) -> str:
    key = "client_secret_file"
    name = "proxy/" + staff.text(key, rf"(?!/){WORD}", "the name of a file in the folder `proxy`")
    if not folder.has(name):
        raise staff.error(key, f"{folder.path / name} is missing; save the secret there")
    text = folder.read(name).decode("utf-8-sig", "replace").strip()
    if not re.fullmatch(r"(?!.*\$\{|exec:)[!#-&(-\[\]-~]+", text):
        raise staff.error(key, f"{folder.path / name} must hold one word of ASCII, without quotes "
                               "or backslashes")
    return text


def staff_site(settings: Settings, proxy: Section, folder: Folder,
               layout: Layout) -> dict[str, str]:
    staff = proxy.section("staff").allow(STAFF_KEYS)
    url = staff.text("url", SITE, A_SITE).rstrip("/")
    if urlsplit(url).hostname == urlsplit(settings.url).hostname:
        raise staff.error("url", "is the residents' host; choose a host name for staff only")
    values = site("STAFF", url, staff if "certificate" in staff else proxy, folder, layout) | {
        "STAFF_MAP": layout.path("proxy/staff.map"),
        "STAFF_ISSUER": staff.text("issuer", f"https://{WORD}", "an https:// URL").rstrip("/"),
        "STAFF_CLIENT_ID": staff.text("client_id", WORD, "the client's id at the provider"),
        "STAFF_CLIENT_SECRET": client_secret(staff, folder),
        "STAFF_ACR": staff.text("acr", WORD, "the required `acr` claim, or none")}
    return {name: value for name, value in values.items() if (name, value) != ("STAFF_ACR", "none")}


def with_paths(delivered: str, further: Site) -> str:
    """Apache takes the first ProxyPass that matches. The pages need the slash after their path."""
    [root] = [line for line in delivered.splitlines(True) if line.startswith(ROOT_PASS)]
    lines = ["    RewriteEngine On\n"] if further else []
    for entry in further.values():
        lines += [f"    RewriteRule ^{entry.path.rstrip('/')}$ {entry.path} [R=301,L]\n",
                  root.replace(ROOT_PASS, f"    ProxyPass {entry.path} http://{entry.gateway}/")]
    return delivered.replace(root, "".join([*lines, root]))


def configuration(settings: Settings, folder: Folder, layout: Layout, listen: str,
                  further: Site) -> bytes:
    """On another ledger's site, only the staff have a virtual host."""
    proxy = settings.proxy
    assert proxy is not None
    proxy.allow(["certificate", "private_key", "staff"])
    values = {}
    if not settings.site:
        url = settings.top.text("url", SITE, f"{A_SITE}, which the proxy needs unless `site` names "
                                "another ledger's folder").rstrip("/")
        values = site("PUBLIC", url, proxy, folder, layout) | {"PUBLIC_GATEWAY": f"http://{listen}"}
    if "staff" in proxy:
        values |= staff_site(settings, proxy, folder, layout) | {
            "STAFF_GATEWAY": f"http://{listen}"}
    ports = sorted({port for name, port in values.items() if name.endswith("_PORT")} - {"443"})
    delivered = with_paths(DELIVERED.read_text(encoding="utf-8"), further)
    return "\n".join([
        "# Written by concordat-configure. Change settings.yaml instead.",
        *(f'Define {name} "{value}"' for name, value in values.items()),
        *(f"Listen {port}" for port in ports), "",
        delivered[delivered.index("<IfDefine"):],
        *(f"UnDefine {name}" for name in values), ""]).encode()


def accounts(settings: Settings, folder: Folder) -> bytes:
    """Apache's map from an account to its name and token."""
    tokens = {name: folder.read(path).decode().strip() if folder.has(path) else "(new)"
              for name in settings.staff for path in [f"gateway/staff/{name}/token"]}
    return "".join(f"{settings.staff[name].account} {name}:{tokens[name]}\n"
                   for name in sorted(tokens)).encode()
