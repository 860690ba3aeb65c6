"""What every `deploy/demo STORY` shares: a strict lab, rendered contracts and one key per role.

A story is a module apps/NAME/story.py that ends with `main(set_up, __doc__)`. Its settings and
lists are in apps/NAME/demo. Browser tests start from the same program, with --json.
"""
import argparse
import ast
import contextlib
import copy
import datetime
import json
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import zoneinfo
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = ("cli/concordat", "server/concordatd", "gateway/concordat-gateway")
LAST_SAFE_TIME = datetime.time(23, 59, 45)
PUBLIC_PARTIES = ",".join(f"{institution}.{service}" for service in ("box", "checker")
                          for institution in ("ville", "energie", "social"))
# Passkeys stay optional, so that a visitor can also use the roles' key files.
PROTECTIONS = ("--invitation-days=30", f"--set=service_parties={PUBLIC_PARTIES}",
               "--set-gateway=require_passkey=false")

AddOptions = Callable[[argparse.ArgumentParser], None]


class Failure(Exception):
    """An error for the user; the program exits with code 1."""


def execute(*command: str | Path) -> str:
    words = [str(word) for word in command]
    done = subprocess.run(words, capture_output=True, text=True, stdin=subprocess.DEVNULL)
    if done.returncode != 0:
        raise Failure(f"`{' '.join(words)}` exited with code {done.returncode}:\n"
                      f"{done.stdout[-4000:]}{done.stderr}")
    return done.stdout


def short_path(path: Path) -> str:
    return str(path.relative_to(Path.cwd()) if path.is_relative_to(Path.cwd()) else path)


class Story:
    """A lab of three institutions: ville, energie and social."""

    def __init__(self, files: Path, folder: Path, build: Path, lab_options: list[str]) -> None:
        self.files = files
        self.folder = folder
        self.build = build
        self.cli = build / PROGRAMS[0]
        self.args = argparse.Namespace()  # the command line, if main() runs the story
        self.roles: dict[str, dict[str, str]] = {}  # each has an "address", and its job as "hint"
        self.facts: dict[str, Any] = {}  # added to the output of --json
        self.ending: list[str] = []  # lines that follow the roles
        self.zone_override: str | None = None
        self.has_holds = False  # the ledger begins with the register of legal holds
        self._lab_options = lab_options
        self._zone = "UTC"

    def further_ledger(self, name: str) -> "Story":
        """Shares the roles and facts. Its lab lies inside this one's, and is removed with it."""
        story = copy.copy(self)
        story.folder = self.folder / f"{name}-ledger"
        return story

    def step(self, text: str) -> None:
        print(f"== {text}", file=sys.stderr, flush=True)

    def detail(self, text: str) -> None:
        print(f"   {text}", file=sys.stderr, flush=True)

    def today(self) -> datetime.date:
        """Waits out a day's last seconds, so that the next request is recorded on this date."""
        while (now := datetime.datetime.now(zoneinfo.ZoneInfo(self._zone))).time() > LAST_SAFE_TIME:
            time.sleep(1)
        return now.date()

    def write(self, name: str, text: str) -> Path:
        path = self.folder / name
        path.write_text(text, encoding="utf-8")
        return path

    def lab(self, *arguments: str | Path) -> str:
        return execute(ROOT / "deploy/lab", *arguments, "--dir", self.folder)

    def profile(self) -> Any:
        return json.loads((self.folder / "profile.json").read_text(encoding="utf-8"))

    def url(self, institution: str = "ville") -> str:
        return next(str(node["gateway"]) for node in self.profile()["nodes"]
                    if node["name"] == institution)

    def found(self, zone: str, managers: Sequence[str] = (), options: Sequence[str] = (),
              invitations: Sequence[str] = (), hosts: Sequence[str] = ()) -> None:
        """Managers may upload files to a gateway, and `invitations` is its setting of that name.
        `options` go to `deploy/lab up`. With `hosts`, the other institution has no node."""
        self.step("Start a ledger of three institutions, with strict reads"
                  + (f"; only {' and '.join(hosts)} host it" if hosts else ""))
        options = [*options, *([f"--hosts={','.join(hosts)}"] if hosts else []),
                   *(["--holds"] if self.has_holds else [])]
        self._zone = zone = self.zone_override or zone
        self.lab("up", "--build", self.build, "--zone", zone, "--apart",
                 "--gateways", "--gateway-host", "localhost", *PROTECTIONS, *self._lab_options,
                 *options, *(f"--invitations={rule}" for rule in invitations),
                 "--directory", "--requests", *(f"--manager={party}" for party in managers))

    def configure_gateway(self, institution: str = "ville", **settings: object) -> None:
        """Sets keys of gateway.yaml and restarts the gateway."""
        self.lab("set", f"{institution}/gateway",
                 *(f"{key}={json.dumps(value, default=str, ensure_ascii=False)}"
                   for key, value in settings.items()))

    def brand(self, story: str, name: str, color: str, address: str, **settings: object) -> None:
        """Gives pages, documents and e-mails that story's logo, and these details."""
        self.configure_gateway("ville", institution_name=name, institution_color=color,
                               institution_address=address,
                               institution_logo=ROOT / "apps" / story / "demo/logo.svg", **settings)

    def run(self, *arguments: str | Path, party: str | None = None) -> str:
        """Runs `concordat` with the party's own profile, or the lab's, which has every key."""
        home = self.folder / f"as-{party}" if party else self.folder
        return execute(self.cli, *arguments, "--profile", home / "profile.json")

    def query(self, *arguments: str | Path, party: str | None = None) -> Any:
        return json.loads(self.run(*arguments, "--json", party=party))

    def register(self, *parties: str, institution: str = "ville") -> None:
        """Gives each party a key, parties/PARTY.key, and a profile, as-PARTY/profile.json."""
        profile = self.profile()
        for party in parties:
            key, home = self.folder / "parties" / f"{party}.key", self.folder / f"as-{party}"
            self.run("key", "new", party, "--out", key)
            self.run("party", "add", party, "--key", f"{key}.pub", "--as", f"{institution}.officer")
            self.run("party", "write-profile", party, "--dir", home)
            shutil.copy(key, home)
            if (self.folder / "directory").exists():
                (home / "directory").symlink_to("../directory")
            profile["parties"][party] = f"parties/{party}.key"
        self.write("profile.json", json.dumps(profile, indent=2))

    def copy_settings(self, name: str | Path, effective: datetime.date | None = None) -> Path:
        """Copies a settings file into the lab, with the zone that --zone asks for."""
        source = self.files / name
        text = source.read_text(encoding="utf-8")
        if self.zone_override:
            text = re.sub(r"(?m)^zone:.*", f"zone: {self._zone}", text)
        if effective:
            text += f"effective: {effective}\n"
        return self.write(source.name, text)

    def deploy(self, template: str, settings: str | Path | None = None,
               effective: datetime.date | None = None) -> Path:
        """Renders a delivered contract with a settings file, by default demo/TEMPLATE.yaml."""
        source = self.files / (settings or f"{template}.yaml")
        self.step(f"Deploy the template {template} with the settings in {short_path(source)}")
        source = self.copy_settings(source, effective)
        rendered = self.folder / f"{source.stem}.rules"
        original = ROOT / "contracts" / f"{template}.rules"
        reads_holds = self.has_holds and "//+holds " in original.read_text(encoding="utf-8")
        self.run("contract", "new", original, "--settings", source, "--out", rendered,
                 *(["--uses=registry.holds"] if reads_holds else []))
        self.run("contract", "deploy", rendered)
        if (roles := self.folder / f"{source.stem}-holds.rules").exists():
            self.run("contract", "deploy", roles)
        return rendered

    def save_contract(self, name: str, stem: str) -> None:
        """Leaves the files that `deploy` would, of a contract that another command has deployed."""
        self.write(f"{stem}.rules", self.run("contract", "get", name))
        self.write(f"{stem}.access", self.run("contract", "get", name, "--policy"))

    def submit(self, signers: str | Sequence[str], contract: str, event: str, /,
               **arguments: object) -> Any:
        """Submits one event, which must be accepted. A single signer uses its own profile."""
        names = [signers] if isinstance(signers, str) else signers
        path = self.write("arguments.json", json.dumps(arguments, default=str))
        return self.query("submit", contract, event, "--args", path,
                          *(f"--as={name}" for name in names),
                          party=names[0] if len(names) == 1 else None)

    def store_list(self, contract: str, owner: str, path: Path, *options: str) -> None:
        """Stores and registers a people list at the first gateway."""
        self.run("directory", "store", contract, path, *options,
                 party=owner)

    def invite(self, role: str, party: str, institution: str = "ville", *, hint: str) -> None:
        """Lists a role whose address holds an invitation. The party need not be registered."""
        letter = self.query("party", "invite", party, "--as", f"{institution}.officer")
        self.roles[role] = {"party": party, "address": letter["address"], "code": letter["code"],
                            "hint": hint}

    def link(self, role: str, page: str, institution: str = "ville", *, hint: str) -> None:
        """Lists a role that needs no account, with a page such as "#/check"."""
        self.roles[role] = {"address": f"{self.url(institution)}/{page}", "hint": hint}


def list_stories() -> str:
    lines = ["all stories, as deploy/demo STORY [--help]; the default is energy:"]
    for path in sorted(ROOT.glob("apps/*/story.py")):
        summary = ast.get_docstring(ast.parse(path.read_bytes())) or ""
        lines.append(f"  {path.parent.name:10} " + summary.partition("\n")[0])
    return "\n".join(lines)


def parse_arguments(name: str, description: str | None,
                    add_options: AddOptions | None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog=f"deploy/demo {name}", description=description,
                                     epilog=list_stories(),
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    if add_options:
        add_options(parser)
    parser.add_argument("--keep", action="store_true", help="leave the nodes running")
    parser.add_argument("--json", action="store_true",
                        help="print the roles and their addresses as JSON; implies --keep")
    parser.add_argument("--dir", type=Path, help="the lab's directory; default: a temporary one")
    parser.add_argument("--zone", help="time zone of ledger and contracts; default: the story's")
    parser.add_argument("--build", type=Path, default=ROOT / "build", help="build directory")
    parser.add_argument("--no-build", action="store_true", help="use the programs as they are")
    parser.add_argument("--lab-option", action="append", default=[], metavar="OPTION",
                        help="for `deploy/lab up`, as in --lab-option=--metrics (repeatable)")
    args = parser.parse_args()
    if args.dir and args.dir.exists() and (not args.dir.is_dir() or any(args.dir.iterdir())):
        parser.error(f"{args.dir} exists and is not an empty directory")
    return args


def build_programs(build: Path) -> None:
    """Builds as tests/run does, so that either can use the other's objects."""
    if not (build / "build.ninja").exists():
        execute("meson", "setup", "-Dquick=true", build, ROOT)
    execute("env", "CCACHE_NOHASHDIR=1", "CCACHE_DEPEND=1", "ninja", "--quiet", "-C", build,
            *PROGRAMS)


def report(story: Story, args: argparse.Namespace) -> None:
    result = json.dumps({"dir": story.folder, "roles": story.roles, **story.facts}, indent=2,
                        default=str)
    story.write("story.json", result)
    if args.json:
        print(result)
        return
    print("\nOpen each address in a separate browser profile. An invitation works once.\n")
    width = max(map(len, story.roles), default=0)
    for role, entry in story.roles.items():
        print(f"  {role:{width}}  {entry['address']}")
        print(f"  {'':{width}}  {entry['hint']}")
    if story.ending:
        print("", *story.ending, sep="\n")
    if args.keep:
        print(f"\nStop and remove the ledger with: deploy/lab down --dir {story.folder}")
    elif sys.stdin.isatty() and sys.stdout.isatty():
        with contextlib.suppress(EOFError, KeyboardInterrupt):
            input("\nPress Enter to stop and remove the ledger. ")
    else:
        print("\nNot a terminal, so the ledger stops now; --keep leaves it running.")


def main(set_up: Callable[[Story], None], description: str | None,
         add_options: AddOptions | None = None) -> None:
    name = Path(sys.argv[0]).parent.name
    files = ROOT / "apps" / name / "demo"
    args = parse_arguments(name, description, add_options)
    folder = (args.dir or Path(tempfile.mkdtemp(prefix="concordat-demo-"))).resolve()
    story = Story(files, folder, args.build.resolve(), args.lab_option)
    story.args = args
    story.zone_override = args.zone
    story.has_holds = True
    for number in (signal.SIGHUP, signal.SIGTERM):  # closing the terminal stops the nodes
        signal.signal(number, signal.default_int_handler)
    keep = False
    try:
        if not args.no_build:
            story.step("Build")
            build_programs(story.build)
        set_up(story)
        report(story, args)
        keep = args.keep or args.json
    except Failure as failure:
        sys.exit(f"demo: {failure}")
    except KeyboardInterrupt:
        sys.exit("demo: interrupted")
    finally:
        if not keep and (folder / "lab.json").exists():
            story.lab("down")
        elif not keep and not args.dir:
            folder.rmdir()
