"""The command line, and the order of a run."""
import argparse
import base64
import fcntl
import json
import os
import shutil
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from . import adopt, changes, checks, credentials, joining, node_keys, rehearsal, remote, server
from . import ledger as ledgers, settings as settings_file, site
from .errors import EXIT_FAILED, EXIT_USAGE, EXIT_WAITING, Failure
from .folder import PRIVATE, Folder
from .layout import SERVICES, Layout
from .ledger import Ledger, Node
from .render import Renderer
from .settings import Settings

DESCRIPTION = """Configure an institution's server from FOLDER/settings.yaml

The first run writes that file. Each later run reads it and the ledger, creates and
renews credentials, installs node, gateway, proxy, mail and backups over SSH, and
runs `concordat doctor` there. CA and governance keys stay on this machine. If a
setting is refused, the running configuration stays."""
EPILOG = """exit codes: 0 done, 1 failed or the doctor found a problem, 2 wrong usage or setting,
3 the ledger or a vote is still awaited (run it again)

examples:
  concordat-configure --dry-run
  concordat-configure founding
  concordat-configure care --instance care --like founding
  concordat-configure --adopt root@ledger.ville.example
  concordat-configure --join received
  concordat-configure --replace-node
  concordat-configure trial --remove"""
LINKS_S = 15  # within which a node that answers again has reached all others
GUARDED = ("node/node.yaml", "gateway/gateway.yaml", "mail/mail.yaml", "proxy/apache.conf")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="concordat-configure", description=DESCRIPTION, epilog=EPILOG, allow_abbrev=False,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("folder", metavar="FOLDER", nargs="?", default="founding", type=Path,
        help="made by `concordat founding`; default: founding")
    add("--dry-run", action="store_true", help="only show what would change")
    add("--renew", action="store_true",
        help="renew all certificates now; default: 180 days before the first expires")
    add("--replace-node", action="store_true",
        help="a server's disk is lost: propose a new node, and restore the backups")
    add("--remove", action="store_true",
        help="delete a test ledger (--trial) from the server, with its data and local backups")
    add("--force", action="store_true",
        help="overwrite files that were changed by hand, change the host of `url`, or restart a "
        "node that the quorum needs")
    add("--wait", metavar="SECONDS", type=int, default=600,
        help="for the other institutions' nodes or votes; default: 600")
    add("--adopt", metavar="SERVER", help="first run: take the settings from a running server")
    add("--join", metavar="DIR", type=Path,
        help="first run: for an institution that is added to a running ledger, or that succeeds a "
        "host; DIR has the files that a member sent")
    add("--instance", metavar="NAME", default="", help="first run: for a host's further ledger")
    add("--like", metavar="FOLDER", type=Path,
        help="with --instance: share the server, site and branding of that folder's ledger")
    add("--offline", action="store_true",
        help="only write the folder's files, without the ledger, a server or checks")
    add("--program", metavar="FILE", default="concordat", help="the `concordat` to run")
    add("--json", action="store_true", help="print the result as JSON")
    add("--on-server", action="store_true", help=argparse.SUPPRESS)
    return parser.parse_args()


class Output:
    def __init__(self, as_json: bool) -> None:
        self.as_json = as_json
        self.events: list[dict[str, str]] = []
        self.findings: list[dict[str, str]] = []

    def say(self, text: str) -> None:
        print(text, file=sys.stderr if self.as_json else sys.stdout, flush=True)

    def report(self, event: dict[str, str]) -> None:
        self.events.append(event)
        line = event.get("text") or f"{event['action']} {event['file']}\n{event['diff']}".strip()
        if not self.as_json:
            self.say(line.replace("\n", "\n    "))

    def report_server(self, reply: dict[str, Any]) -> None:
        created = [one for one in reply.get("changes", []) if one["action"] == "create"]
        if len(created) > 10 and not self.as_json:  # a new machine
            reply = reply | {"changes": [one for one in reply["changes"] if one not in created],
                             "steps": [f"create {len(created)} files", *reply["steps"]]}
        for change in reply.get("changes", []):
            self.report(change)
        for text in reply["steps"]:
            self.report({"action": "step", "text": text})

    def report_findings(self, findings: list[dict[str, str]], second_server: str) -> None:
        """A second server adds only what the first has not found."""
        mark = {"server": second_server} if second_server else {}
        findings = [one | mark for one in findings if one not in self.findings]
        self.findings += findings
        where = f" on {second_server}" if second_server else ""
        for one in findings if not self.as_json else []:
            if one["level"] != "ok":
                self.say(f"{one['level']:8} {one['part']}{where}: {one['text']}\n"
                         f"{'':8} remedy: {one['remedy']}")


class Run:
    """For one server. That of a host's first server also leads that of its second."""

    def __init__(self, args: argparse.Namespace, folder: Folder, output: Output,
                 settings: Settings) -> None:
        self.args, self.folder, self.output, self.settings = args, folder, output, settings
        self.has_server = settings.server != "none" and not args.offline
        self.is_replaced = False
        self.further = {} if folder.is_second else site.read(folder)
        self.servers = [self] if folder.is_second else [self, *self.second_server()]

    def second_server(self) -> list["Run"]:
        settings, second = self.settings, self.folder.second()
        if settings.second_server and not second.has_node():
            raise settings.top.error("second_server", f"{second.locate('node')} has no keys; they "
                                     "come from `founding keygen --second-host`, or see "
                                     "docs/how-to/operate/add-remove-nodes.md")
        if not settings.second_server and second.has_node() and self.has_server:
            raise settings.top.error("server", f"{second.locate('node')} has a second node; add "
                                     "its `second_server`, or delete it if the node was removed")
        return [Run(self.args, second, self.output, settings.for_second_server(second.institution))
                ] if settings.second_server else []

    def wait(self, what: str, condition: Callable[[Ledger], object]) -> Ledger:
        deadline, announced = time.monotonic() + self.args.wait, False
        while not ((ledger := ledgers.ask(self.folder)) and condition(ledger)):
            if time.monotonic() >= deadline:
                raise Failure(f"still waiting for {what}; then run this again", EXIT_WAITING)
            if not announced:
                self.output.say(f"waiting for {what}")
            announced = True
            time.sleep(1)
        return ledger

    def known_ledger(self) -> Ledger:
        live = None if self.args.offline else ledgers.ask(self.folder)
        genesis = self.settings.node.text("genesis", ".+", "a file name", "genesis.bin")
        return live or ledgers.last_known(self.folder, genesis)

    def lost_server(self, ledger: Ledger) -> "Run":
        if not ledger.is_live:
            raise Failure("a replacement needs a quorum, and the ledger has none; see "
                          "docs/how-to/operate/disaster-recovery.md")
        if len(self.servers) == 1:
            return self
        # With a quorum, at most one of a host's two voters is silent.
        lost = [one for one in self.servers if not ledgers.ask_node(
            self.folder, node_keys.node_to_replace(one.folder, ledger))] or [
            one for one in self.servers if node_keys.is_being_replaced(one.folder, ledger)]
        if not lost:
            raise Failure("both of your nodes answer, so neither is lost; leave out "
                          "--replace-node, or stop the one to replace", EXIT_USAGE)
        return lost[0]

    def replace_node(self, ledger: Ledger) -> Ledger:
        folder, self.is_replaced = self.folder, True
        if node_keys.is_being_replaced(folder, ledger):
            return ledger  # an earlier run got that far
        if self.has_server and self.call("probe", data=self.data())["has_data"]:
            raise Failure("the server still has the node's data; to replace the node all the "
                          "same, stop it and move that folder away", EXIT_USAGE)
        if not (number := node_keys.propose_replacement(folder, ledger)):
            return ledger
        return self.wait_for_vote(number, lambda one: one.holder(folder, "next"))

    def wait_for_vote(self, number: int, has_passed: Callable[[Ledger], object]) -> Ledger:
        return self.wait(f"the other institutions to run `concordat proposal vote {number} yes`",
                         has_passed)

    def join_as_standby(self) -> Ledger:
        folder = self.folder
        ledger = self.wait(f"the other institutions to add {folder.institution}", lambda _: True)
        joining.register_people(folder)
        if not ledger.holder(folder, "node"):
            if not (number := joining.propose_standby(folder)):
                return joining.with_own_node(folder, ledger)
            ledger = self.wait_for_vote(number, lambda one: one.holder(folder, "node"))
        if not folder.dry_run and not folder.has("node/nodes.txt"):
            folder.write("node/nodes.txt", folder.concordat("node", "list", "--bootstrap").encode())
        return ledger

    def join_as_voter(self, own: Node) -> None:
        folder = self.folder
        self.wait("this node to join the ledger", lambda _: ledgers.has_joined(folder, own))
        if not joining.is_voter(folder):
            self.wait_for_vote(joining.propose_voter(folder), lambda _: joining.is_voter(folder))
        folder.remember(is_joining=False)

    def remove(self) -> int:
        folder = self.folder
        profile = folder.json("profile.json")
        if not profile["origin"].endswith(rehearsal.TRIAL_SUFFIX):
            raise Failure(f"--remove deletes only a test ledger from its server, and "
                          f"{profile['origin']} is none", EXIT_USAGE)
        if self.args.offline:
            raise Failure("--remove works on the server; leave out --offline", EXIT_USAGE)
        if not self.has_server:
            raise Failure("the settings say `server: none`. Name the server that runs it, or stop "
                          f"what you started by hand and delete {folder.path}.", EXIT_USAGE)
        ledger = ledgers.last_known(folder, "genesis.bin")
        for one in (one for one in self.servers if one.has_server):
            self.output.report_server(one.call(
                "remove", ledger_id=profile["ledger_id"], data=one.data(), dry_run=folder.dry_run,
                installed=one.folder.record.get("installed", {}),
                directory=Renderer(one.settings, one.folder, ledger).directory(),
                ledger_backups=one.settings.backups.ledger))
        self.leave_site()
        self.output.say("This was a dry run: nothing was changed." if folder.dry_run else
                        f"{profile['origin']} is removed from the server. Delete {folder.path}.")
        return 0

    def call(self, step: str, **request: Any) -> dict[str, Any]:
        return remote.call(self.settings.server, step, instance=self.settings.instance, **request)

    def data(self) -> str:
        layout = Layout(self.settings.instance)
        return os.path.join(layout.folder("node"),
                            self.settings.node.text("data", ".+", "a folder", layout.data))

    def install(self, renderer: Renderer, files: dict[str, bytes]) -> bool:
        """Returns whether the server has changed."""
        folder, record = self.folder, self.folder.record
        head_key = folder.read("node/head.key.pub").decode()
        has_new_keys = record.get("node_started") not in (None, head_key)  # so it is cut off
        reply = self.call(
            "install", ledger_id=folder.json("profile.json")["ledger_id"],
            files={name: base64.b64encode(data).decode() for name, data in files.items()},
            installed=record.get("installed", {}), force=self.args.force, dry_run=folder.dry_run,
            data=self.data(), ledger_backups=self.settings.backups.ledger,
            expect_data=record.get("node_started") == head_key and not self.is_replaced,
            other_nodes=[node.name for view in (folder.first, folder.second())
                         if view.is_second != folder.is_second
                         and (node := renderer.ledger.holder(view, "node"))],
            directory=renderer.directory(), institution=folder.institution,
            may_restart_node=self.args.force or has_new_keys or ledgers.can_spare_node(folder),
            expect_directory=record.get("has_directory_backup") and not self.args.force)
        self.output.report_server(reply)
        folder.remember(installed={name: changes.digest(data) for name, data in files.items()},
                        url=self.settings.url, has_directory_backup=bool(renderer.directory()),
                        is_new_node=record.get("is_new_node") or not reply["had_data"])
        return bool(reply["changes"] or reply["steps"])

    def wanted_on_server(self, planned: list[changes.Change]) -> dict[str, bytes]:
        files = self.folder.service_files() | {change.name: change.new for change in planned}
        unused = [service for service, is_used in (
            ("gateway", self.settings.url), ("mail", self.settings.mail)) if not is_used]
        return {name: data for name, data in files.items() if data is not None
                and (service := name.partition("/")[0]) in SERVICES and service not in unused
                and (service != "proxy" or self.settings.proxy or name == "proxy/staff.map")}

    def write(self, renderer: Renderer) -> bool:
        """Writes folder and server, or neither. Returns whether the server has changed."""
        folder, settings = self.folder, self.settings
        files = renderer.files()
        written = folder.record.get("written", {})
        removed = {str(path.relative_to(folder.path)): ""
                   for name in credentials.obsolete(settings, folder)
                   for path in (folder.path / name).iterdir()}
        profiles = {} if folder.is_second else ledgers.own_profiles(
            folder, renderer.ledger, renderer.urls)
        planned = changes.plan(files | profiles, written | removed, folder.locate)
        guarded = [one for one in planned if one.name in GUARDED and not self.args.force]
        if not written and any(one.old is not None for one in guarded):
            raise Failure(f"{folder.path} has not had its first run, which takes over what "
                          "`founding finish` wrote. Move settings.yaml away, run this again, and "
                          "copy your settings into the new file; or overwrite those files with "
                          "--force. Nothing was changed.")
        changes.refuse_edits(guarded, written)
        has_changed = False
        retired = [one.old for one in planned if one.old and one.new is None
                   and one.path.name == "client.crt"]
        try:
            with changes.applied([] if folder.dry_run else planned, lambda _: PRIVATE):
                if self.has_server:
                    has_changed = self.install(renderer, self.wanted_on_server(planned))
                elif folder.dry_run and not self.args.offline:
                    checks.check_keys(files)
                elif not self.args.offline:
                    checks.check_in_place(folder.locate(name) for name in GUARDED[:2]
                                          if name in files)
        except Failure as failure:
            raise settings.explain(failure, files) from None
        if self.has_server:
            credentials.retire(folder, retired)
        for change in planned if not self.has_server else []:
            self.output.report(change.describe())
        folder.remember(written={name: changes.digest(data) for name, data in files.items()})
        return has_changed

    def register(self, ledger: Ledger) -> None:
        if joining.take_office(self.folder):
            credentials.register_all(self.settings, self.folder, ledger)

    def verify(self, renderer: Renderer, has_changed: bool, only_backup: bool = False) -> bool:
        folder = self.folder
        ledger = self.wait("the other institutions' nodes", lambda _: True)
        before = len(self.output.events)
        self.register(ledger)
        credentials.revoke_retired(folder, ledger)
        has_registered = len(self.output.events) > before
        folder.remember(node_started=folder.read("node/head.key.pub").decode())
        is_new_node = folder.record["is_new_node"]
        if is_new_node:
            self.wait("this node to join the ledger",
                      lambda _: ledgers.has_joined(folder, renderer.own))
        reply = self.call("verify", ledger_backups=self.settings.backups.ledger,
                          directory=renderer.directory(), has_registered=has_registered,
                          institution=folder.institution,
                          has_changed=has_changed, is_new_node=is_new_node, only_backup=only_backup)
        folder.remember(is_new_node=False)
        self.output.report_server(reply)
        self.output.report_findings(reply["findings"],
                                    self.settings.server if folder.is_second else "")
        return bool(reply["good"])

    def refuse_new_host(self) -> None:
        old, new = (urlsplit(url).hostname for url in (self.folder.record.get("url", ""),
                                                       self.settings.url))
        if old and new and old != new and not self.args.force:
            raise self.settings.top.error(
                "url", f"all passkeys belong to {old}, so each user would need her paper code or a "
                "new invitation; to change it all the same, add --force")

    def prepare(self, ledger: Ledger) -> Renderer:
        """Creates the credentials that the files need."""
        folder, settings = self.folder, self.settings
        node_keys.take_over(folder, ledger)
        renderer = Renderer(settings, folder, ledger, self.further)
        renderer.files()  # refuses what it can, before credentials are created
        if self.has_server:
            self.refuse_new_host()
            credentials.check_readers(settings, folder, ledger)
        credentials.create(settings, folder, ledger)
        if ledger.is_live:
            credentials.retire_registrar(settings, folder, ledger)
        return renderer

    def write_second(self, second: "Run", renderer: Renderer, has_changed: bool) -> bool:
        """After a change, the first node may be restarting. Both down would stop the ledger."""
        if has_changed and renderer.ledger.is_live and not self.folder.dry_run:
            first = renderer.ledger.own(self.folder)
            self.wait(f"the node {first.name}, before {renderer.own.name} gets its turn",
                      lambda _: ledgers.has_joined(self.folder, first))
            deadline = time.monotonic() + LINKS_S
            while not ledgers.can_spare_node(self.folder) and time.monotonic() < deadline:
                time.sleep(1)
        if second.has_server:
            self.output.say(f"second server: {second.settings.server}")
        try:
            return second.write(renderer)
        except Failure as failure:
            rest = "." if self.folder.dry_run else "; the first has the new settings."
            raise Failure(f"second server: {failure}\nThat concerns only the machine that "
                          f"`second_server` names{rest}", failure.code) from None

    def open_site(self, path: str) -> "Run | None":
        """None if that folder is not here."""
        where = Path(os.path.relpath((self.folder.path / path).resolve()))
        if not (where / "settings.yaml").exists() or where.samefile(self.folder.path):
            return None
        args = argparse.Namespace(**vars(self.args) | {"force": False})
        return Run(args, open_folder(where, args, self.output), self.output,
                   settings_file.read(where / "settings.yaml"))

    def find_site(self) -> "Run | None":
        """A folder that is restored alone leaves its site as it is."""
        settings = self.settings
        root = self.open_site(settings.site) if settings.site else None
        if root:
            site.check(settings, self.folder, root.settings, root.folder)
        elif settings.site and [settings.site, settings.url] != self.folder.record.get("site"):
            raise settings.top.error("site", f"{self.folder.path / settings.site} is not another "
                                     "ledger's folder; name it, relative to this one")
        return root

    def show_on_site(self, instance: str, entry: site.Entry | None) -> None:
        """Adds, changes or removes a further ledger's path on this ledger's site."""
        if self.further.get(instance) == entry:
            return
        self.output.say(f"updating the site of {self.folder.path}")
        self.further.pop(instance, None)
        self.further |= {instance: entry} if entry else {}
        ledger = self.known_ledger()
        self.write(self.prepare(ledger))
        if ledger.is_live:
            self.register(ledger)
        if entry and not self.settings.proxy:
            self.output.say(f"Let your own proxy pass {entry.path} to http://{entry.gateway}/.")
        self.announce_change()

    def leave_site(self) -> None:
        if (joined := self.folder.record.get("site")) and (root := self.open_site(joined[0])):
            root.show_on_site(self.settings.instance, None)
        self.folder.remember(site=None)

    def join_site(self, root: "Run | None", renderer: Renderer) -> None:
        settings = self.settings
        if root:
            root.show_on_site(settings.instance,
                              site.entry_of(settings, renderer.gateway_address()))
            self.folder.remember(site=[settings.site, settings.url])
        elif not settings.site:
            self.leave_site()

    def announce_change(self) -> None:
        if self.has_server and not self.folder.dry_run and any(
                [one.folder.announce_change() for one in self.servers]):
            self.output.say(f"{self.folder.path} has changed: update its off-site copy.")

    def run(self) -> int:
        folder, settings = self.folder, self.settings
        root = self.find_site()
        if not self.args.offline:
            credentials.renew(folder, self.args.renew)
        is_joining = folder.record.get("is_joining") and not self.args.offline
        ledger = self.join_as_standby() if is_joining else self.known_ledger()
        if self.args.replace_node:
            ledger = self.lost_server(ledger).replace_node(ledger)
        renderers = {one: one.prepare(ledger) for one in self.servers}
        has_changed = self.write(renderers[self])
        self.join_site(root, renderers[self])
        for second in self.servers[1:]:
            has_changed |= self.write_second(second, renderers[second], has_changed)
        if is_joining and not folder.dry_run:
            self.join_as_voter(renderers[self].own)
        for second in self.servers[1:]:  # else the first server's doctor would miss its backup
            if second.has_server and not folder.dry_run:
                second.verify(renderers[second], has_changed, only_backup=True)
        good = True
        for one in self.servers:
            if one.has_server and not folder.dry_run:
                good &= one.verify(renderers[one], has_changed)
            elif ledger.is_live:
                one.register(ledger)
        self.announce_change()
        if folder.dry_run:
            self.output.say("This was a dry run: nothing was changed.")
        elif self.has_server:
            self.output.say(f"{settings.url or settings.server} is configured, and the doctor "
                            + ("finds no problem." if good else "finds the problems above."))
        return 0 if good else EXIT_FAILED


def open_folder(path: Path, args: argparse.Namespace, output: Output) -> Folder:
    """Locks it until the command ends."""
    folder = Folder(path, args.program, args.dry_run, output.report, bool(args.join))
    try:
        fcntl.flock(os.open(path, os.O_DIRECTORY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise Failure(f"another run is using {path}; wait for it") from None
    return folder


def model_of(args: argparse.Namespace, output: Output) -> Folder | None:
    if not args.like:
        return None
    if args.adopt or not args.instance:
        raise Failure("--like sets up a further ledger; give its name with --instance, and leave "
                      "out --adopt", EXIT_USAGE)
    if not (args.like / "settings.yaml").exists():
        raise Failure(f"--like: {args.like} has no settings.yaml; name the folder of your first "
                      "ledger", EXIT_USAGE)
    return Folder(args.like, args.program, True, output.report)


def first_run(args: argparse.Namespace, folder: Folder, output: Output) -> int:
    model = model_of(args, output)
    if args.dry_run:
        raise Failure(f"{folder.path} has no settings.yaml yet; the first run only writes it, so "
                      "leave out --dry-run", EXIT_USAGE)
    if args.join:
        is_new = folder.record.get("is_joining") or folder.record.get("awaits_key")
        if folder.has("profile.json") and not is_new:
            raise Failure(f"{folder.path} already has a ledger; leave out --join", EXIT_USAGE)
        output.say(joining.begin(folder, args.join))
    elif not args.offline and not ledgers.last_known(folder, "genesis.bin").holder(folder, "node"):
        ledgers.ask(folder)  # its node was added or replaced after the genesis
    if args.adopt:
        found = remote.call(args.adopt, "collect", instance=args.instance)
        adopt.adopt(folder, args.adopt, args.instance, found)
    else:
        adopt.start(folder, args.instance, model)
    output.report({"action": "create", "file": str(folder.path / "settings.yaml"), "diff": ""})
    output.say(f"Review and edit it, then run `concordat-configure {folder.path}`. Nothing was "
               "installed.")
    return 0


def configure(args: argparse.Namespace, output: Output) -> int:
    if not shutil.which(args.program):
        raise Failure(f"{args.program} is not installed; install it, or give --program", EXIT_USAGE)
    folder = open_folder(args.folder, args, output)
    if not folder.has("settings.yaml") and args.remove:
        raise Failure(f"{args.folder} has no settings.yaml, so it has no server", EXIT_USAGE)
    if not folder.has("settings.yaml"):
        return first_run(args, folder, output)
    if args.adopt or args.join or args.instance or args.like:
        raise Failure(f"--adopt, --join, --instance and --like are for the first run; move "
                      f"{args.folder / 'settings.yaml'} away to start over", EXIT_USAGE)
    run = Run(args, folder, output, settings_file.read(folder.path / "settings.yaml"))
    return run.remove() if args.remove else run.run()


def main() -> int:
    args = parse_arguments()
    if args.on_server:
        return server.serve()
    output, error = Output(args.json), None
    try:
        code = configure(args, output)
    except (Failure, OSError) as failure:
        code, error = getattr(failure, "code", EXIT_FAILED), str(failure)
        print(f"concordat-configure: {error}", file=sys.stderr)
    except KeyboardInterrupt:
        code, error = EXIT_WAITING, "interrupted"
        print("concordat-configure: interrupted; run it again to continue", file=sys.stderr)
    if args.json:
        print(json.dumps({"good": code == 0, "error": error, "dry_run": args.dry_run,
                          "changes": output.events, "findings": output.findings}))
    return code
