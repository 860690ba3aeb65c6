"""One web origin for an institution's gateways of several labs. The proxy is Apache, as on a
server, but without TLS: browsers trust localhost with passkeys."""
import json
import os
import re
import shutil
from pathlib import Path

from .ports import free_ports
from .processes import restart_gateway, start_node, wait_listening
from .programs import Failure
from .settings import configure_all
from .state import Lab, read_json, write_json

MODULES = ("mpm_event", "authz_core", "alias", "proxy", "proxy_http")
# Each open page holds a stream, and each stream a thread.
THREADS = 128


def read_routes(first: Lab, institution: str, assignments: list[str]) -> dict[str, Lab]:
    """The labs by path. The first comes last, because Apache takes the first path that matches."""
    routes = {}
    for assignment in assignments:
        path, _, folder = assignment.partition("=")
        if not re.fullmatch(r"/[a-z][a-z0-9-]*/", path) or not folder:
            raise Failure(f"--path {assignment}: write a path and a lab, as in /care/=DIR")
        routes[path] = Lab(folder).load()
    routes["/"] = first
    if len({os.path.realpath(lab.folder) for lab in routes.values()}) <= len(assignments):
        raise Failure("--path: name each path and each lab once")
    for lab in routes.values():
        if institution not in lab.hosts():
            raise Failure(f"{institution} does not host the ledger in {lab.folder}, so its site "
                          f"cannot show it; the hosts are {', '.join(lab.hosts())}")
        if not lab.gateways():
            raise Failure(f"the lab in {lab.folder} has no gateways; make it with --gateways")
    return routes


def apache_configuration(listen: str, gateways: dict[str, str]) -> str:
    lines = [*(f"LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so"
               for name in MODULES),
             f"Listen {listen}", "ServerName localhost", "User www-data", "Group www-data",
             "DefaultRuntimeDir .", "PidFile apache.pid", "ErrorLog log.txt", "ServerLimit 1",
             *(f"{name} {THREADS}"
               for name in ("ThreadLimit", "ThreadsPerChild", "MaxRequestWorkers"))]
    for path, gateway in gateways.items():
        if path != "/":
            lines += [f"ProxyPassMatch ^{path[:-1]}$ !", f"RedirectMatch ^{path[:-1]}$ {path}"]
        # A lab's gateways restart often, so neither a failure nor a connection is remembered.
        lines.append(f"ProxyPass {path} http://{gateway}/ flushpackets=on timeout=3600 retry=0 "
                     "disablereuse=on")
    return "".join(f"{line}\n" for line in lines)


def move_gateway(lab: Lab, institution: str, url: str, settings: dict[str, str]) -> None:
    """Gives the gateway these settings, and tells all profiles and gateways its new URL."""
    lab.facts["settings"][institution]["gateway"].update(settings)
    for host in lab.hosts():
        sections = lab.facts["settings"][host]
        if host == institution:
            sections[""]["url"] = url
        else:
            sections["other_gateways"][institution] = url
    lab.save()
    configure_all(lab, lab.hosts())
    profile = read_json(lab.profile)
    for node in profile["nodes"]:
        if node["name"] == institution:
            node["gateway"] = url
    write_json(lab.profile, profile)
    for name in lab.gateways():
        restart_gateway(lab, name)


def create(routes: dict[str, Lab], institution: str) -> None:
    first = routes["/"]
    apache = shutil.which("apache2") or shutil.which("/usr/sbin/apache2")
    if not apache:
        raise Failure("a site needs Apache; `deploy/setup --demo` installs it")
    first.facts["apache"] = apache
    [port] = free_ports(1, 0, first.folder)
    listen, url = f"127.0.0.1:{port}", f"http://localhost:{port}"
    folder = Path(first.path(institution, "site"))
    folder.mkdir(exist_ok=True)
    gateways = {path: lab.node(f"{institution}/gateway")["listen"] for path, lab in routes.items()}
    (folder / "apache.conf").write_text(apache_configuration(listen, gateways), encoding="utf-8")
    further = [path for path in routes if path != "/"]
    for path, lab in routes.items():
        move_gateway(lab, institution, url + path[:-1],
                     {"site_paths": json.dumps(further)} if lab is first else {"site_root": "/"})
    first.facts.setdefault("sites", {})[f"{institution}/site"] = {"listen": listen, "url": url}


def serve(first: Lab, institution: str, assignments: list[str]) -> str:
    """Returns the site's address. With the same paths as before, it only starts a stopped proxy."""
    routes = read_routes(first, institution, assignments)
    name, folders = f"{institution}/site", {path: lab.folder for path, lab in routes.items()}
    if name not in first.sites():
        create(routes, institution)
        first.node(name)["labs"] = folders
    elif first.node(name)["labs"] != folders:
        raise Failure(f"{institution} has a site with other paths at {first.node(name)['url']}; "
                      "to change them, make the labs again")
    if not first.pid(name):
        start_node(first, name)
    wait_listening(first, name)
    return str(first.node(name)["url"])
