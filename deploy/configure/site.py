"""One host name for several ledgers. The first ledger's folder lists the others in `site`, so that
it can restore the proxy without them."""
from dataclasses import asdict, dataclass
from urllib.parse import urlsplit

from . import document
from .folder import Folder, as_json
from .settings import HOST, SITE_PATH, Settings

# The folders of a gateway's own address, which a further ledger would hide.
RESERVED = ("desk", "tile")


@dataclass(frozen=True)
class Entry:
    path: str  # such as /care/
    gateway: str  # host:port, as the proxy reaches it


Site = dict[str, Entry]  # by instance


def read(folder: Folder) -> Site:
    site = {}
    for file in sorted(folder.locate("site").glob("*.json")):
        entry = document.read(file)
        site[file.stem] = Entry(entry.text("path", f"{SITE_PATH}/", "a path such as /care/"),
                                entry.text("gateway", HOST, "an address such as 127.0.0.1:7280"))
    return site


def files(site: Site) -> dict[str, bytes]:
    return {f"site/{instance}.json": as_json(asdict(entry)) for instance, entry in site.items()}


def entry_of(settings: Settings, gateway: str) -> Entry:
    return Entry(f"{urlsplit(settings.url).path}/", gateway)


def check(settings: Settings, folder: Folder, root: Settings, root_folder: Folder) -> None:
    """Whether the ledger of `root` can show that of `settings`."""
    top, where = settings.top, root_folder.path
    if not folder.may_share_site(root_folder):
        raise top.error("site", f"{where} belongs to {root_folder.institution}; name the folder of "
                                "your own first ledger")
    if not root.url or urlsplit(root.url).path:
        raise top.error("site", f"{where} has no `url` without a path; name the folder of the "
                                "ledger whose gateway is at /")
    if root.instance == settings.instance:
        raise top.error("instance", f"{where} has the same; choose another name")
    host, _, name = settings.url.rpartition("/")
    if host != root.url:
        raise top.error("url", f"is not on the site of {where}; write {root.url}/{name}")
    if name in RESERVED:
        raise top.error("url", f"the first gateway uses /{name}/ itself; choose another path")
    if root.proxy and root.server != settings.server:
        raise top.error("server", f"the proxy of {where} runs on {root.server}; write the same")
    if root.server != "none" and "node_started" not in root_folder.record:
        raise top.error("site", f"{where} is not installed yet; first run `concordat-configure "
                                f"{where}`")
    for instance, entry in read(root_folder).items():
        if entry.path == f"/{name}/" and instance != settings.instance:
            raise top.error("url", f"the instance {instance} has this path; choose another, or "
                                   f"delete {where}/site/{instance}.json if it is gone")
