"""The server's part, as root. Each step takes a request of remote.py, and returns its reply."""
import base64
import contextlib
import fcntl
import fnmatch
import grp
import json
import os
import re
import shlex
import shutil
import sys
import time
from pathlib import Path, PurePosixPath
from typing import Any

from . import backups, changes, checks, rehearsal
from .changes import Access, Change
from .errors import Failure, attempt, run
from .layout import Layout, is_installed
from .remote import PROTOCOL

Request = dict[str, Any]

SETTLE_S = 2.5  # within which a service that cannot listen has ended
DOCTOR_S = 20  # for alarms to clear
CONFIGS = {"node": "node/node.yaml", "gateway": "gateway/gateway.yaml", "mail": "mail/mail.yaml",
           "proxy": "proxy/apache.conf"}
PROGRAMS = {"node": "/usr/bin/concordatd", "gateway": "/usr/bin/concordat-gateway",
            "mail": "/etc/concordat-mail", "proxy": "/usr/sbin/apache2ctl"}
APACHE_MODULES = ("ssl", "headers", "rewrite", "proxy_http")
OIDC_MODULE = "/etc/apache2/mods-available/auth_openidc.load"
# Files that their readers open at each use, and those that a reload applies. Others restart.
NO_ACTION = ("node/client.*", "node/profile.json", "node/ca-*", "node/backup.key", "node/lists/*",
             "node/nodes.txt", "gateway/backup.*", "gateway/registrar/client.*", "proxy/staff.map",
             "systemd/concordat-*backup*")
RELOADED = ("node/node.crt", "gateway/staff/*", "gateway/tokens/*")
# These are set while a voter is cut off, when a restart would cost the quorum.
RELOADED_NODE_KEYS = {"refuse_peers", "auto_refuse_s"}
# Alarms whose cause is at the node that they name. Links, clocks and digests take two sides.
LOCAL_ALARMS = {"backup-old", "certificate-expiring", "authority-expiring", "disk-low", "disk-slow",
                "disk-stalled", "work-needs-space", "catching-up", "installing", "repairing",
                "log-damaged", "log-incomplete", "state-damaged", "erasure-late", "outdated",
                "head-key-unknown", "refuse-peers-invalid", "person-quota"}


def unit_of(layout: Layout, service: str) -> str:
    return "apache2" if service == "proxy" else layout.named(f"concordat-{service}")


def state_of(unit: str) -> str:
    return run("systemctl", "show", "--value", "--property=SubState", unit).strip()


def matches(name: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatch.fnmatchcase(name, pattern) for pattern in patterns)


def access_of(layout: Layout, name: str) -> Access:
    service = name.partition("/")[0]
    if service == "systemd":
        return Access(0o644, 0, 0)
    group = "www-data" if name == "proxy/staff.map" else layout.group(service)
    return Access(0o440, 0, grp.getgrnam(group).gr_gid)


def require_packages(files: dict[str, bytes]) -> None:
    missing = ["apache2" if service == "proxy" else f"concordat-{service}"
               for service, config in CONFIGS.items()
               if config in files and not os.path.exists(PROGRAMS[service])]
    has_staff = b"Define STAFF_URL" in files.get("proxy/apache.conf", b"")
    if has_staff and not Path(OIDC_MODULE).exists():
        missing.append("libapache2-mod-auth-openidc")
    if "gateway/backup.env" in files and not shutil.which("restic"):
        missing.append("restic")
    if missing:
        raise Failure(f"the server lacks {', '.join(missing)}; install "
                      f"{'them' if len(missing) > 1 else 'it'} there with apt")


def reload_applies(change: Change) -> bool:
    if change.name != CONFIGS["node"]:
        return matches(change.name, RELOADED)
    lines = changes.settings_of(change.old) ^ changes.settings_of(change.new)
    return bool(lines) and {line.partition(":")[0] for line in lines} <= RELOADED_NODE_KEYS


def action_for(layout: Layout, service: str, planned: list[Change], wanted: bool) -> str:
    """What the service needs: stop, start, restart, reload or ""."""
    unit = unit_of(layout, service)
    names = [change.name for change in planned if not matches(change.name, NO_ACTION)
             and change.name.startswith((f"{service}/", f"systemd/{unit}.service.d/"))]
    runs = state_of(unit) not in ("dead", "failed", "auto-restart")
    if not wanted:
        return "" if not runs or CONFIGS[service] not in names else (
            "restart" if service == "proxy" else "stop")
    if not runs:
        return "start"
    if any(change.name in names and not reload_applies(change) for change in planned):
        return "restart"
    return "reload" if names else ""


def fails_to_start(unit: str) -> bool:
    """A node that waits for the others has started, as far as its configuration goes.

    A service first runs with `--check`, and repeats that work before it listens. So the time that
    the check takes on this machine is added to the wait."""
    began = time.monotonic()
    deadline = began + SETTLE_S
    while (state := state_of(unit)) not in ("auto-restart", "failed"):
        now = time.monotonic()
        if state == "start-pre":  # systemd ends it after TimeoutStartSec
            deadline = now + SETTLE_S + (now - began)
        if now >= deadline:
            return False
        time.sleep(0.2)
    return True


def carry_out(action: str, unit: str, service: str) -> None:
    if action == "stop":
        run("systemctl", "disable", "--now", unit)
        return
    since = int(time.time())
    if action == "reload" and state_of(unit) == "running":
        failed = attempt("systemctl", "reload", unit).returncode != 0
    else:
        run("systemctl", "stop", unit)
        attempt("systemctl", "reset-failed", unit)
        run("systemctl", "enable", "--now", "--no-block", unit)
        failed = fails_to_start(unit)
    if failed:
        log = attempt("journalctl", "--quiet", "--output=cat", f"--since=@{since}",
                      f"_SYSTEMD_UNIT={unit}.service").stdout.strip().splitlines()
        errors = [line.partition(" ERROR ")[2] for line in log if " ERROR " in line] or log[-3:]
        raise Failure(f"{unit} does not {action}: {' '.join(errors)}", section=service)


def check_all(layout: Layout, files: dict[str, bytes]) -> None:
    checks.check("node", Path(layout.path(CONFIGS["node"])))
    for service in ("gateway", "mail"):
        if CONFIGS[service] in files:
            options = backups.as_user(layout.group("gateway")) | {"group": layout.group(service)}
            checks.check(service, Path(layout.path(CONFIGS[service])), **options)
    if site := files.get(CONFIGS["proxy"]):
        run("a2enmod", *APACHE_MODULES, *(["auth_openidc"] if b"Define STAFF_URL" in site else []))
        checks.check_proxy(site.decode())


def prepare_storage(layout: Layout, request: Request) -> list[str]:
    for folder in request["data"], request["ledger_backups"]:
        if folder:
            backups.own_folder(folder, layout.group("node"))
    if not request["directory"]:
        return []
    return backups.prepare_directory(layout, request["directory"], request["expect_directory"])


def timers(layout: Layout, request: Request) -> dict[str, bool]:
    return {f"{layout.named('concordat-backup')}.timer": bool(request["ledger_backups"]),
            f"{layout.named('concordat-directory-backup')}.timer": bool(request["directory"])}


def restore_services(touched: list[tuple[str, bool]]) -> None:
    attempt("systemctl", "daemon-reload")
    for unit, ran in touched:
        attempt("systemctl", "reset-failed", unit)
        attempt("systemctl", "--no-block", "restart" if ran else "stop", unit)


def probe(_: Layout, request: Request) -> Request:
    return {"has_data": os.path.exists(os.path.join(request["data"], "identity"))}


def refuse_other_node(layout: Layout, request: Request) -> None:
    config = Path(layout.path(CONFIGS["node"]))
    found = dict(re.findall(r"(?m)^(institution|node): *[\"']?([\w.-]+)",
                            config.read_text(errors="replace") if config.exists() else ""))
    if (institution := found.get("institution")) not in (None, request["institution"]):
        raise Failure(f"this server runs the node of {institution}; correct `server` in the "
                      "settings")
    if found.get("node") in request.get("other_nodes", []):
        raise Failure(f"this server runs your other node, {found['node']}; correct `server` and "
                      "`second_server` in the settings")


def refuse_missing_mounts(files: dict[str, bytes], request: Request) -> None:
    """A typing error would move the backups onto the system's disk."""
    environment = files.get("gateway/backup.env", b"").decode()
    local = re.findall(r'(?m)^RESTIC_REPOSITORY="(/.*)"', environment)
    for folder in request["ledger_backups"], *local:
        if folder and not (Path(folder).parent.is_dir() or folder.startswith("/var/backups/")):
            raise Failure(f"{folder} cannot be created, since the server has no folder "
                          f"{Path(folder).parent}", section="backups")


def wrong_access(layout: Layout, files: dict[str, bytes]) -> dict[str, Access]:
    """Root's keys that their service cannot read, or that everybody can."""
    wrong = {}
    for name in files:
        path = layout.path(name)
        if name.endswith((".key", "/token", ".password")) and os.path.exists(path):
            facts, right = os.stat(path), access_of(layout, name)
            is_readable = right.group == 0 or (facts.st_gid, facts.st_mode & 0o040) == (
                right.group, 0o040)
            if facts.st_uid == 0 and (facts.st_mode & 0o007 or not is_readable):
                wrong[path] = right
    return wrong


def install(layout: Layout, request: Request) -> Request:
    files = {name: base64.b64decode(data) for name, data in request["files"].items()}
    require_packages(files)
    refuse_other_node(layout, request)
    refuse_missing_mounts(files, request)
    has_data = probe(layout, request)["has_data"]
    rehearsal.refuse_other_ledger(layout, request["ledger_id"], has_data, request["ledger_backups"])
    if request["expect_data"] and not has_data:
        raise Failure(f"{request['data']} is empty, but this node has run before. If its disk is "
                      "not mounted, mount it. If it is lost, use --replace-node.")
    planned = changes.plan(files, request["installed"], lambda name: Path(layout.path(name)))
    if not request["force"]:
        changes.refuse_edits(planned, request["installed"])
    actions = {service: action for service, config in CONFIGS.items()
               if (action := action_for(layout, service, planned, config in files))}
    if actions.get("node") == "restart" and not request["may_restart_node"]:
        raise Failure("another voter is down, so the ledger would stop while this node restarts. "
                      "Wait until `concordat status` is good, or add --force. Nothing was changed.")
    repairs = wrong_access(layout, files)
    steps = [f"restore the mode of {path}" for path in repairs]
    steps += [f"{action} {unit_of(layout, service)}" for service, action in actions.items()]
    steps += [f"{'start' if wanted else 'stop'} {timer}"
              for timer, wanted in timers(layout, request).items()
              if wanted != (attempt("systemctl", "is-active", timer).returncode == 0)]
    reply = {"changes": [change.describe() for change in planned], "steps": steps,
             "had_data": has_data}
    if request["dry_run"]:
        checks.check_keys(files)
        return reply
    for service in ("node", "gateway") if layout.instance else ():
        run("systemd-sysusers", "--inline", f"u {layout.group(service)} -")
    if layout.instance and CONFIGS["mail"] in files:
        run("systemd-sysusers", "--inline", f"g {layout.group('mail')} -")
    for path, access in repairs.items():
        os.chown(path, access.user, access.group)
        os.chmod(path, access.mode)
    touched: list[tuple[str, bool]] = []
    with contextlib.ExitStack() as undo:
        undo.callback(restore_services, touched)
        with changes.applied(planned, lambda name: access_of(layout, name)):
            check_all(layout, files)
            steps[:0] = prepare_storage(layout, request)
            run("systemctl", "daemon-reload")
            for service, action in reversed(actions.items()):  # the node only if all else works
                touched.append((unit_of(layout, service), action != "start"))
                carry_out(action, unit_of(layout, service), service)
        undo.pop_all()
    for timer, wanted in timers(layout, request).items():
        (run if wanted else attempt)("systemctl", "enable" if wanted else "disable", "--now", timer)
    return reply


def stop(unit: str) -> None:
    """The unit need not be installed."""
    said = attempt("systemctl", "disable", "--now", unit).stderr.strip().rpartition("\n")[2]
    if state_of(unit) not in ("dead", "failed"):
        raise Failure(f"{unit} does not stop: {said}\nStop it and run this again. "
                      "Nothing was deleted.")


def remove(layout: Layout, request: Request) -> Request:
    """The genesis goes last, so that an interrupted run can be repeated."""
    if not (installed := rehearsal.installed_ledger(layout)):
        return {"steps": ["the server has no ledger"]}
    ledger_id, origin = installed
    if ledger_id != request["ledger_id"] or not origin.endswith(rehearsal.TRIAL_SUFFIX):
        raise Failure(f"this server runs {origin}, and not this folder's test ledger. "
                      "Nothing was changed.")
    planned = changes.plan({}, request["installed"], lambda name: Path(layout.path(name)))
    services = [service for service, config in CONFIGS.items() if config in request["installed"]]
    jobs = [layout.named(f"concordat-{name}") for name in ("backup", "directory-backup")]
    units = [*(f"{job}.timer" for job in jobs), *jobs,
             *(unit_of(layout, service) for service in services if service != "proxy")]
    for unit in [] if request["dry_run"] else units:
        stop(unit)
    folders = [request["data"], request["directory"],
               layout.mail_state if "mail" in services else ""]
    paths = rehearsal.stored_files(layout, ledger_id, folders, request["ledger_backups"])
    if not request["dry_run"]:
        rehearsal.delete(paths)
        for change in sorted(planned, key=lambda one: one.name == "node/genesis.bin"):
            changes.write(change.path, None, access_of(layout, change.name))
        run("systemctl", "daemon-reload")
        if "proxy" in services:
            attempt("systemctl", "try-restart", "apache2")
    return {"steps": [f"stop {', '.join(units)}", f"delete {len(planned)} installed files",
                      *(f"delete the data in {folder}"
                        for folder in dict.fromkeys(path.parent for path in paths))]}


def judge(report: Request, institution: str | None, is_new_node: bool) -> Request:
    """What only another institution can fix is reported, but does not fail this run.

    A new ledger's first backups are taken in each server's own time. The doctor checks this
    server's in its part `backups`."""
    findings, good = [], True
    for one in report["findings"]:
        if is_new_node and one.get("alarm") == "backup-old":
            continue
        if (institution and one.get("institution", "") not in ("", institution)
                and one["alarm"] in LOCAL_ALARMS):
            one = one | {"remedy": f"tell {one['institution']}: {one['remedy']}"}
        elif one["level"] == "problem":
            good = False
        findings.append(one)
    return report | {"findings": findings, "good": good}


def diagnose(layout: Layout, request: Request) -> Request:
    options = [f"--{service}-config={layout.path(CONFIGS[service])}"
               for service in ("node", "gateway", "mail")
               if os.path.exists(layout.path(CONFIGS[service]))]
    done = attempt("concordat", "doctor", "--json",
                   *([f"--instance={layout.instance}"] if layout.instance else options))
    if not done.stdout:
        raise Failure(f"`concordat doctor` failed: {done.stderr.strip()}")
    return judge(json.loads(done.stdout), request.get("institution"), request["is_new_node"])


def verify(layout: Layout, request: Request) -> Request:
    """Once the ledger answers."""
    steps = []
    if request["has_registered"]:
        attempt("systemctl", "reload", unit_of(layout, "gateway"))  # it tries its credentials
    if request["ledger_backups"]:
        steps += backups.first_backup(layout, request["ledger_backups"], request["is_new_node"])
    if request["directory"]:
        attempt("systemctl", "start", layout.named("concordat-directory-backup"))
    if request.get("only_backup"):
        return {"steps": steps, "good": True, "findings": []}
    deadline = time.monotonic() + (DOCTOR_S if request["has_changed"] or steps else 0)
    while not (report := diagnose(layout, request))["good"] and time.monotonic() < deadline:
        time.sleep(2)
    return report | {"steps": steps}


def collect(layout: Layout, _: Request) -> Request:
    """Reads an installation that was configured by hand."""
    paths = {str(name): path for service in ("node", "gateway", "mail")
             for path in Path(layout.folder(service)).rglob("*") if path.is_file()
             for name in [PurePosixPath(service, path.relative_to(layout.folder(service)))]
             if is_installed(name)}
    systemd = Path(layout.folder("systemd"))
    for unit in ("node", "gateway", "mail", "backup", "directory-backup"):
        for path in systemd.glob(f"{layout.named('concordat-' + unit)}.*.d/*.conf"):
            paths[f"systemd/{path.relative_to(systemd)}"] = path
    paths["proxy/staff.map"] = Path(layout.path("proxy/staff.map"))
    backup = layout.named("concordat-backup")
    shown = run("systemctl", "show", "--value", "--property=Environment", backup)
    variables = dict(word.partition("=")[::2] for word in shlex.split(shown))
    key = variables.get("BACKUP_KEY", "").removeprefix("--key=")
    paths.pop("node/backup.key", None)
    paths |= {"node/backup.key": Path(key)} if key else {}
    is_scheduled = attempt("systemctl", "is-enabled", f"{backup}.timer").returncode == 0
    return {"files": {name: base64.b64encode(path.read_bytes()).decode()
                      for name, path in paths.items() if path.is_file()},
            "ledger_backups": variables.get("BACKUP_DIR", "") if is_scheduled else ""}


def serve() -> int:
    request = json.load(sys.stdin)
    os.environ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin"
    os.environ.pop("CONCORDAT_PROFILE", None)
    try:
        if request.get("protocol") != PROTOCOL:
            raise Failure("the server has another release of concordat-configure; upgrade both")
        with open("/run/concordat-configure.lock", "wb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            steps = {"probe": probe, "install": install, "verify": verify, "collect": collect,
                     "remove": remove}
            reply = steps[request["step"]](Layout(request["instance"]), request)
    except Failure as failure:
        reply = {"error": str(failure), "section": failure.section}
    except OSError as error:
        reply = {"error": f"on the server: {error}", "section": ""}
    print(json.dumps(reply))
    return 0
