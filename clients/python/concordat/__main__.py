"""python3 -m concordat: the command lines of the mirror, the bridge and the mail service."""
import argparse
import json
import logging
import signal
import sys

from .bridge import Bridge
from .bridge_config import read_config
from .bridge_retry import log
from .errors import BadArgument, ConcordatError, ProfileError, Unavailable
from .ledger import Ledger
from .mail import add_mail_command, run_mail
from .mirror import Mirror

SUMMARY = "Copy a ledger's tables and postings into SQLite or PostgreSQL"
EPILOG = """\
Each run resumes where the last one ended, even after a crash.

exit codes: 0 done, 1 failed, 2 wrong usage or profile, 3 no node answers

examples:
  python3 -m concordat mirror --contract transfer.roquefort
  python3 -m concordat mirror postgresql://reports@db/ledger --follow
"""
BRIDGE_SUMMARY = "Submit MQTT messages as events, and send emitted events to webhooks"
BRIDGE_EPILOG = """\
It waits out outages, and resumes after a crash. See docs/reference/bridge.md.

exit codes: 0 checked, 1 failed, 2 wrong usage or configuration, 3 no node answers (--check)

examples:
  python3 -m concordat bridge bridge.yaml --check
  python3 -m concordat bridge bridge.yaml --verbose
"""


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python3 -m concordat")
    commands = parser.add_subparsers(dest="command", required=True)
    add = commands.add_parser(
        "bridge", help=BRIDGE_SUMMARY, description=BRIDGE_SUMMARY, epilog=BRIDGE_EPILOG,
        allow_abbrev=False, formatter_class=argparse.RawDescriptionHelpFormatter).add_argument
    add("config", help="the configuration file, in YAML")
    add("--check", action="store_true", help="validate it against the contract, and exit")
    add("--verbose", action="store_true", help="also log accepted and duplicate messages")
    add("--deadline", metavar="SECONDS", type=float, default=30,
        help="how long to wait for a node before reporting an outage; default: 30")
    add_mail_command(commands)
    add = commands.add_parser(
        "mirror", help=SUMMARY, description=SUMMARY, epilog=EPILOG, allow_abbrev=False,
        formatter_class=argparse.RawDescriptionHelpFormatter).add_argument
    add("database", nargs="?", default="ledger.db",
        help="an SQLite file or a postgresql:// URL; default: ledger.db")
    add("--profile", metavar="FILE", help="client profile; default: $CONCORDAT_PROFILE")
    add("--contract", metavar="NAME", action="append", help="repeatable; default: all contracts")
    add("--follow", action="store_true", help="keep copying new records, and wait out outages")
    add("--partial", action="store_true", help="accept that the profile may read only a part")
    add("--rebuild", action="store_true", help="drop the mirror's tables and copy everything again")
    add("--deadline", metavar="SECONDS", type=float, default=30,
        help="how long to wait for a node; default: 30")
    add("--json", action="store_true", help="print the result as JSON")
    return parser.parse_args()


def report(message: object, command: str = "mirror") -> None:
    print(f"concordat {command}: {message}", file=sys.stderr)


def run_bridge(args: argparse.Namespace) -> None:
    logging.basicConfig(format="%(asctime)s %(levelname)s %(message)s")
    log.setLevel(logging.DEBUG if args.verbose else logging.INFO)
    bridge = Bridge(read_config(args.config), args.deadline)
    if args.check:
        bridge.check()
        print(f"{args.config} is valid")
    else:
        bridge.run()


def run_mirror(args: argparse.Namespace) -> None:
    with Ledger(args.profile, timeout=args.deadline) as ledger:
        mirror = Mirror(ledger, args.database, args.contract, partial=args.partial)
        if args.partial:
            report("partial view: the partial_* tables hold only what this profile may read")
        if args.rebuild or not args.follow:
            position = mirror.run(rebuild=args.rebuild)
            print(json.dumps({"next_position": position, "partial": args.partial}) if args.json
                  else f"mirrored up to position {position}", flush=True)
        while args.follow:
            try:
                mirror.run(follow=True)
            except Unavailable as error:
                report(f"{error.text}; retrying")


def main() -> int:
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # it is safe to end at any moment
    args = parse_arguments()
    try:
        {"bridge": run_bridge, "mail": run_mail, "mirror": run_mirror}[args.command](args)
    except ConcordatError as error:
        report(error, args.command)
        if isinstance(error, Unavailable):
            return 3
        return 2 if isinstance(error, (BadArgument, ProfileError)) else 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
