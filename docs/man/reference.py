#!/usr/bin/env python3
"""Generate docs/reference/{cli,configuration,alarms,metrics,errors,limits}.md.

The pages come from the help of the built programs and from the tables in the sources.
"""
import argparse
import re
import sys
import textwrap
from collections.abc import Iterable, Sequence
from pathlib import Path

import pages
import tables

COMMAND = "docs/man/reference.py"
PROGRAMS = {"concordat": "cli", "concordatd": "server", "concordat-gateway": "gateway",
            "concordat-verify": "verify"}
GRPC_STATUS = """OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS
    PERMISSION_DENIED RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED
    INTERNAL UNAVAILABLE DATA_LOSS UNAUTHENTICATED""".split()

# By prefix of the metric name. The test `metrics` compares them with a running node.
LABELS = {
    "concordat_alarm": "{alarm,institution,node}",
    "concordat_authority_": "{institution}",
    "concordat_build_info": "{version}",
    "concordat_capacity_": "{resource}",
    "concordat_gateway_build_info": "{version}",
    "concordat_gateway_credential_": "{setting}",
    "concordat_gateway_mail_problem": "{code}",
    "concordat_gateway_mail_warnings": "{state}",
    "concordat_gateway_responses_total": "{class}",
    "concordat_node_info": "{origin,ledger,institution,node}",
    "concordat_peer_": "{institution,node}",
    "concordat_refusals_total": "{reason}",
    "concordat_request_seconds": "{service,method}",
    "concordat_requests_total": "{service,method,code}",
}

# The constants of lib/base/limits.h that users can run into.
LIMITS = {
    "Requests": {
        "BODY_BYTES_MAX": "Size of a signed request body",
        "ARGS_BYTES_MAX": "Size of one event's arguments",
        "DEPLOY_ARGS_BYTES_MAX": "The same for a deployment or its proposal, from level 6",
        "EVENTS_MAX": "Events per request and per block",
        "SIGNATURES_MAX": "Signatures per request",
        "REQUEST_STEPS_MAX": "Steps per request (sum of the events' static bounds)",
        "REQUEST_EFFECTS_MAX": "Effects per request (sum of the events' static bounds)",
        "BLOCK_BYTES_MAX": "Size of a block",
        "SUBMIT_TIMEOUT_NS": "Wait for a commit before the outcome is reported as unknown",
    },
    "Reads": {
        "PAGE_SIZE_MAX": "Items per result page",
        "QUERY_BYTES_MAX": "Size of a query",
        "BALANCES_MAX": "Accounts per balances call",
        "WATCH_ITEMS_MAX": "Values per list of a watch filter",
        "SIMULATE_STEPS_MAX": "Steps executed by a dry run",
        "STATEMENT_BYTES_MAX": "Size of a verifiable statement",
        "READ_TIMEOUT_NS": "Wait for the leader to confirm a read",
    },
    "Institutions, nodes and parties": {
        "INSTITUTIONS_MIN": "Institutions (minimum)",
        "INSTITUTIONS_MAX": "Institutions",
        "VOTERS_MIN": "Voting nodes (minimum)",
        "VOTERS_MAX": "Voting nodes",
        "NODES_LIVE_MAX": "Nodes, including standbys",
        "NODES_EVER_MAX": "Nodes over the ledger's lifetime",
        "PARTIES_MAX": "Registered parties, below level 3; one institution gets up to half",
        "LEVEL_3_PARTIES_MAX": "The same from level 3",
        "LEVEL_3_OFFICERS_RESERVED": "Officers that an institution can always have, from level 3",
        "PARTY_KEYS_MAX": "Valid keys per party (at feature level 1, including revoked keys)",
        "PARTY_KEYS_EVER_MAX": "Keys per party, including revoked keys",
        "NAME_BYTES_MAX": "Name of a party, institution, node or contract",
        "CERT_BYTES_MAX": "Size of a certificate (DER)",
        "CLOCK_AHEAD_NS_MAX": "Clock skew: difference up to which clocks agree",
    },
    "Genesis": {
        "GENESIS_BYTES_MAX": "Size of the genesis, including contracts",
        "ORIGIN_BYTES_MAX": "Origin (ledger name)",
        "GENESIS_PARTIES_MAX": "Initial parties",
        "GENESIS_CONTRACTS_MAX": "Initial contracts",
        "CA_CERTS_MAX": "CAs per institution",
        "GOVERNANCE_KEYS_MAX": "Governance keys per institution",
        "OFFICERS_MAX": "Officers per institution",
        "MEASURES_MAX": "Measures",
    },
    "Contracts": {
        "CONTRACT_BYTES_MAX": "Size of a contract's source; 256 KiB below level 6",
        "CONTRACTS_MAX": "Contract versions per ledger, below level 3",
        "LEVEL_3_CONTRACTS_MAX": "The same from level 3",
        "RULES_STEPS_MAX": "Steps per event",
        "RULES_EFFECTS_MAX": "Effects per event",
        "RULES_LIST_MAX": "Items per list, and table rows per first key",
        "TIMERS_WAITING_MAX": "Pending timers per contract, below level 3",
        "TIMERS_REFUSED_MAX": "Failed timers kept per contract, below level 3",
        "LEVEL_3_TIMERS_MAX": "Each of these two from level 3",
    },
    "Connections and load, per node": {
        "GRPC_MESSAGE_BYTES_MAX": "Size of a gRPC message",
        "GRPC_CONNS_PER_PEER_MAX": "Connections per client identity",
        "GRPC_STRANGERS_PER_ADDRESS_MAX": "Connections without a client certificate, per address",
        "GRPC_STREAMS_MAX": "Concurrent calls per connection",
        "GRPC_CALLS_MAX": "Concurrent calls",
        "INFLIGHT_MAX": "Requests in flight",
        "INFLIGHT_SOURCE_MAX": "Requests in flight per client",
        "INFLIGHT_PARTY_MAX": "Requests in flight per party",
        "GRPC_IDLE_NS": "Idle timeout of a connection without calls",
    },
}


def prose(text: str) -> str:
    return textwrap.fill(" ".join(text.split()), 120, break_long_words=False,
                         break_on_hyphens=False)


def sentence(text: str) -> str:
    return text[:1].upper() + text[1:] + "."


def code(lines: Iterable[str], language: str = "text") -> str:
    return "\n".join([f"```{language}", *lines, "```"])


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return "\n".join("| " + " | ".join(cell.replace("|", "\\|") for cell in row) + " |"
                     for row in [head, ["---"] * len(head), *rows])


def help_blocks(text: pages.Help, commands: Sequence[str] = (),
                omit: Sequence[tuple[str, str]] = ()) -> list[str]:
    """A help text as Markdown, with links to `commands` and without the options in `omit`."""
    blocks = [code(text.usages), *map(prose, [text.summary + ".", *text.paragraphs])]
    for title, lines in text.sections:
        if title == "examples":
            blocks += ["Examples:", code(line.removeprefix("  ") for line in lines)]
            continue
        rows = [(f"[`{term}`](#{pages.manual_name(term)})" if term in commands else f"`{term}`",
                 meaning) for term, meaning in pages.entries(lines) if (term, meaning) not in omit]
        if rows:
            blocks.append(table([title.capitalize(), "Description"], rows))
    return blocks + ([prose(f"Exit codes: {text.exit_codes}.")] if text.exit_codes else [])


def output(build: Path, program: str, *arguments: str) -> str:
    """The output of a program, with installation paths as in the Debian packages."""
    text = pages.say(str(build / PROGRAMS[program] / program), *arguments)
    return re.sub(r"(?<= )/\S*?/(share|bin)/concordat\b", r"/usr/\1/concordat", text)


def cli(build: Path) -> list[str]:
    def help_of(name: str) -> pages.Help:
        return pages.parse_help(output(build, *name.split(), "--help"))

    overview = pages.parse_help(output(build, "concordat", "help", "all"))
    commands = [command for group in pages.commands_in(overview) for command in group]
    common = pages.entries(dict(overview.sections)["options of all commands"])
    blocks = ["# Command-line reference",
              prose("Programs: " + ", ".join(f"[{name}](#{name})" for name in PROGRAMS) + "."),
              "## concordat", *help_blocks(overview, commands)]
    for name in (f"concordat {command}" for command in commands):
        blocks += [f"### {name}", *help_blocks(help_of(name), omit=common)]
    for name in list(PROGRAMS)[1:]:
        blocks += [f"## {name}", *help_blocks(help_of(name))]
    return blocks


def configuration(build: Path) -> list[str]:
    blocks = ["# Configuration", prose("""
        A node and a gateway each read one YAML file; clients use a
        [profile](clients.md#client-profile). Paths are relative to the file. A path that begins
        with `${CREDENTIALS_DIRECTORY}/` names a
        [systemd credential](../how-to/operate/systemd.md). Brackets give a number's range.""")]
    for manual, (program, role, _) in pages.KEYS_PAGES.items():
        keys = pages.parse_keys(output(build, program, "--example-config"))
        blocks += [
            f"## {role.capitalize()}",
            prose(f"""`{program} --example-config` prints a file with all keys, and
                  `{program} --config FILE --check` validates one. See also `man {manual}`.
                  A minimal file:"""),
            code((f"{key.name}: {key.value}" for key in keys if not key.optional), "yaml"),
            table(["Key", "Default", "Description"],
                  [(f"`{key.name}`", pages.default_of(key) if key.optional else "required",
                    key.meaning) for key in keys])]
    return blocks


def alarms() -> list[str]:
    days = [str(days) for days, _ in tables.expiry_steps() if days > 0]
    steps = f"under {', '.join(days[:-1])} or {days[-1]} days, or no time"
    return [
        "# Alarms", prose("""
        `concordat status` shows each active alarm with its remedy, with NODE and INSTITUTION filled
        in. Alarms are also exported as the [metric](metrics.md) `concordat_alarm`. See
        [monitoring](../how-to/operate/monitor.md) and
        [troubleshooting](../how-to/operate/troubleshoot.md). What no node can see, such as a
        stopped gateway, is a [finding of the command](status.md)."""),
        table(["Alarm", "Meaning", "Remedy"],
              [(f"`{name}`", sentence(meaning.replace("STEPS", steps)), sentence(remedy))
               for name, meaning, remedy in tables.alarms()])]


def metrics() -> list[str]:
    def labels(name: str) -> str:
        return next((text for prefix, text in LABELS.items() if name.startswith(prefix)), "")

    def listing(path: str) -> str:
        return table(["Metric", "Type", "Description"], [
            (f"`{name}{labels(name)}`", kind, meaning)
            for name, kind, meaning in tables.metrics(path)])

    return [
        "# Metrics", prose("""
        With `metrics` [configured](configuration.md), a node serves `GET /metrics` in the
        Prometheus text format; see [monitoring](../how-to/operate/monitor.md). Names and labels are
        stable across releases, and label cardinality does not grow with use. Durations are in
        seconds and timestamps in Unix time. Each [alarm](alarms.md) always has a series with an
        empty `node` label, which is 0 while the alarm is not raised."""),
        listing(tables.METRICS), "## Gateway",
        "A gateway has its own `metrics` setting. No metric names a caller.",
        listing(tables.GATEWAY_METRICS)]


def errors() -> list[str]:
    return [
        "# Error codes", prose("""
        A *refused* call records nothing. It ends with a gRPC status and the trailers
        `concordat-reason` and `concordat-retry`. The latter says whether the same request can
        succeed: `yes`, `later` (back off first) or `never`. The list can grow, so handle an unknown
        reason by its retry value. A *rejected* event is not an error of the call: it is recorded
        with a negative outcome."""), prose("""
        **Warning:** after `UNKNOWN_OUTCOME`, or an error without a reason (such as a timeout), the
        request may have been recorded. Resubmit the same bytes or call `GetOutcome`; see
        [consistency and retries](../explanation/consistency-and-retries.md)."""),
        table(["Reason", "gRPC status", "Retry", "Meaning"],
              [(f"`{name}`", GRPC_STATUS[status], retry, meaning)
               for name, status, retry, meaning in tables.reasons()]), prose("""
        See also the [gateway's HTTP errors](http-api.md), the [exit codes](cli.md#concordat) and
        [refused node changes](../how-to/operate/add-remove-nodes.md).""")]


def limit_text(name: str) -> str:
    value = tables.limit(name)
    if "_NS" in name:
        return f"{value / 10**9:g} s"
    units = {" MiB": 1 << 20, " KiB": 1 << 10, " bytes": 1} if "_BYTES" in name else {"": 1}
    return next(f"{value // size:,}{unit}" for unit, size in units.items() if value % size == 0)


def limits() -> list[str]:
    blocks = ["# Limits", prose("""
        These limits are compiled in; each is a maximum unless noted. `lib/base/limits.h` gives
        their rationale and the internal limits. A ledger can set lower request limits
        (`concordat ledger list-settings`). See also the configurable
        [connection, memory and rate limits](configuration.md), the [HTTP API](http-api.md),
        [gateway jobs](job-api.md#limits), [public checks](credentials.md#public-jobs),
        [energy communities](contracts/community.md#limits),
        [settings files](contract-settings.md) and the
        [contract language's limits](language/tools-and-limits.md).""")]
    for title, rows in LIMITS.items():
        blocks += [f"## {title}", table(["Limit", "Value", "Constant"], [
            (meaning, limit_text(name), f"`{name}`") for name, meaning in rows.items()])]
    return blocks


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=Path, default=tables.ROOT / "build",
                        help="build directory with up-to-date programs (default: build)")
    parser.add_argument("--check", action="store_true",
                        help="write nothing; exit with 1 if a page is stale")
    args = parser.parse_args()
    stale = False
    for name, origin, blocks in (
            ("cli", "each program's --help", cli(args.build)),
            ("configuration", "--example-config", configuration(args.build)),
            ("alarms", tables.ALARMS, alarms()),
            ("metrics", tables.METRICS, metrics()),
            ("errors", f"{tables.REASONS} and {tables.REASON_TEXTS}", errors()),
            ("limits", tables.LIMITS, limits())):
        path = tables.ROOT / "docs" / "reference" / f"{name}.md"
        mark = f"<!-- Generated by {COMMAND} from {origin}. Do not edit. -->"
        text = "\n\n".join([mark, *blocks]) + "\n"
        if not args.check:
            path.write_text(text, encoding="utf-8")
        elif not path.exists() or path.read_text(encoding="utf-8") != text:
            print(f"docs/reference/{name}.md is stale: run {COMMAND} --build {args.build}")
            stale = True
    return int(stale)


if __name__ == "__main__":
    sys.exit(main())
