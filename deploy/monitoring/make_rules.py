#!/usr/bin/env python3
"""Writes concordat.rules.yml, the Prometheus alerts: one for each alarm (or expiry threshold) in
server/monitor/alarm_list.h, and some that are derived from metrics.

usage: deploy/monitoring/make_rules.py            writes the file
       deploy/monitoring/make_rules.py --check    exit 1 if it is not what would be written
"""
import importlib
import json
import os
import re
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
FILE = os.path.join(HERE, "concordat.rules.yml")
sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(ROOT, "docs", "man"))
tables = importlib.import_module("tables")

# Alarms that somebody has to look at now, and those that end by themselves; the rest may wait for
# the next working day.
CRITICAL = {"no-quorum", "timers-multiply", "disks-short", "digest-differs", "head-differs",
            "two-heads", "log-contradicted", "log-damaged", "log-incomplete", "leader-ignores",
            "clock-step-held"}
INFO = {"catching-up", "repairing", "installing"}
# A node that is started again is back before that.
PATIENT = {"no-quorum": "10s", "node-unreachable": "15s", "link-one-way": "10s",
           "catching-up": "5m", "heads-stale": "10s", "link-down": "15s"}

ABOUT = "{{ with $labels.node }}{{ . }}: {{ end }}"

# Name, severity, how long, expression, summary, remedy.
METRIC_ALERTS = [
    ("ConcordatNotScraped", "warning", "15s", "up{job=~'concordat(@.+)?'} == 0",
     "Prometheus cannot scrape {{ $labels.instance }}",
     "start concordatd there, or check its log; if it runs, compare `metrics:` in its node.yaml "
     "with the target"),
    ("ConcordatOneFailureLeft", "warning", "5m",
     "min by (job) (concordat_failures_survived) == 0 and on (job) "
     "min by (job) (concordat_raft_has_leader) == 1",
     "One more failure and nothing can be committed",
     "bring back the nodes that `concordat status` names"),
    ("ConcordatReceiptsAtRisk", "warning", "5m",
     "min by (job) (concordat_receipt_failures_survived) == 0 and on (job) "
     "min by (job) (concordat_failures_survived) > 0",
     "One more failure and requests get no receipts, although they still commit",
     "run a node for each institution; `concordat status` shows how many sign"),
    ("ConcordatCertificateExpired", "critical", "0s",
     "concordat_certificate_expiry_time_seconds < time()",
     "The certificate of {{ $labels.instance }} has expired: its clients refuse it",
     "issue a new one with `concordat node keygen --renew` and send SIGHUP"),
    ("ConcordatLeaderChanges", "warning", "0s",
     "increase(concordat_raft_leader_changes_total[15m]) > 5",
     "Leadership changed over five times in 15 minutes, as seen by {{ $labels.instance }}",
     "check concordat_heartbeat_late_seconds and concordat_loop_stall_seconds of all nodes: a "
     "machine that swaps or is shared, or a network that loses packets"),
    ("ConcordatHeartbeatsLate", "warning", "5m", "concordat_heartbeat_late_seconds > 0.5",
     "Heartbeats of {{ $labels.instance }} come late by half an election timeout",
     "look for a machine that swaps or is shared"),
    ("ConcordatSubmitSlow", "warning", "5m",
     "histogram_quantile(0.99, sum by (job, instance, le) "
     "(rate(concordat_request_seconds_bucket{method='Submit'}[5m]))) > 1",
     "One request in a hundred takes over a second at {{ $labels.instance }}",
     "check concordat_log_sync_seconds and concordat_requests_waiting of the leader"),
    ("ConcordatRefusals", "warning", "5m",
     "sum by (job, instance, reason) (rate(concordat_refusals_total{reason=~'BUSY|RATE_LIMITED|"
     "NO_LEADER|CATCHING_UP|LEDGER_FORKED|DISK_LOW'}[5m])) > 1",
     "{{ $labels.instance }} refuses requests: {{ $labels.reason }}",
     "`concordat status` shows the cause; for BUSY and RATE_LIMITED alone: spread the load "
     "over time or over more clients"),
    ("ConcordatClientsFull", "warning", "5m",
     "concordat_connections > 0.9 * concordat_connections_max",
     "Nearly all connection slots of {{ $labels.instance }} are in use",
     "raise `clients_max`, and the limit of open files (LimitNOFILE=)"),
]

GATEWAY_ALERTS = [
    ("ConcordatGatewayDown", "critical", "1m", "up{job=~'concordat-gateway(@.+)?'} == 0",
     "The gateway {{ $labels.instance }} does not answer",
     "run `systemctl start concordat-gateway` there, then `concordat doctor`"),
    ("ConcordatGatewayCredential", "warning", "0s", "concordat_gateway_credential_problems > 0",
     "{{ $labels.setting }} of {{ $labels.instance }} fails, or expires within 30 days",
     "`concordat doctor` names the file and the remedy"),
    ("ConcordatGatewayErrors", "warning", "5m",
     "sum by (job, instance) (rate(concordat_gateway_responses_total{class='5xx'}[5m])) > 0.05 * "
     "sum by (job, instance) (rate(concordat_gateway_responses_total[5m]))",
     "Over 5% of the calls to {{ $labels.instance }} fail", "run `concordat doctor` there"),
    ("ConcordatGatewayStreamsFull", "warning", "5m",
     "concordat_gateway_streams > 0.9 * concordat_gateway_streams_max",
     "Nearly all streams of {{ $labels.instance }} are in use", "raise `streams_max`"),
    ("ConcordatGatewayBackupOld", "warning", "15m",
     "time() - concordat_gateway_backup_time_seconds > 3600",
     "The people lists and documents of {{ $labels.instance }} have no recent backup",
     "see `journalctl -u concordat-directory-backup`"),
    ("ConcordatMail", "warning", "5m", "concordat_gateway_mail_problem > 0",
     "{{ $labels.code }}: the mail service of {{ $labels.instance }} is not sending everything",
     "`concordat doctor` there shows the queue, and names the remedy"),
]


def alarms() -> list[tuple[str, str, str]]:
    """The rows of the list; what shares a name is one."""
    merged: dict[str, tuple[str, str]] = {}
    for name, meaning, remedy in tables.alarms():
        old = merged.get(name)
        merged[name] = (f"{old[0]}; or: {meaning}", f"{old[1]}; or: {remedy}") if old else \
            (meaning, remedy)
    unknown = (CRITICAL | INFO | set(PATIENT)) - set(merged)
    if unknown:
        raise SystemExit(f"make_rules.py: {tables.ALARMS} has no {', '.join(sorted(unknown))}")
    return [(name, *texts) for name, texts in merged.items()]


def alert_name(alarm: str) -> str:
    return "Concordat" + "".join(word.capitalize() for word in alarm.split("-"))


def fill(remedy: str) -> str:
    return remedy.replace("NODE", "{{ $labels.node }}").replace("INSTITUTION",
                                                                "{{ $labels.institution }}")


def for_instance(remedy: str) -> str:
    """As lib/base/instance.c does. The job concordat@care belongs to the instance care."""
    def named(prefix: str) -> str:
        return '{{ reReplaceAll "^[^@]*$" "" $labels.job | reReplaceAll ".*@" "%s" }}' % prefix

    for command, prefix in ((r"`(systemctl|journalctl) [^`]*concordat-[a-z-]+", "@"),
                            (r"`concordat doctor(?=`)", " --instance "),
                            (r"`concordat-configure", " ")):
        remedy = re.sub(command, rf"\g<0>{named(prefix)}", remedy)
    return remedy


def rule(name: str, severity: str, wait: str, expression: str, summary: str, remedy: str,
         more: str = "") -> str:
    lines = [f"      - alert: {name}", f"        expr: {json.dumps(expression)}",
             f"        for: {wait}", f"        labels: {{severity: {severity}{more}}}",
             "        annotations:", f"          summary: {json.dumps(summary)}",
             f"          remedy: {json.dumps(for_instance(remedy))}"]
    return "\n".join(lines) + "\n"


def step_rules(name: str, meaning: str, remedy: str) -> str:
    """Who has heard of the alarm at one step hears of it again at the next: its labels differ."""
    text = ""
    for days, severity in tables.expiry_steps():
        left = f"under {days} days" if days > 0 else "no time"
        text += rule(alert_name(name), severity, "0s",
                     "min by (job, alarm, institution, node) "
                     f"(concordat_alarm_step_days{{alarm='{name}'}}) == {days}",
                     f"{ABOUT}{name}: {meaning.replace('STEPS', left)}", fill(remedy),
                     f", step: '{days}'")
    return text


def alarm_rule(name: str, meaning: str, remedy: str) -> str:
    """A node that is cut off says that there is no quorum, too: the others must agree."""
    if "STEPS" in meaning:
        return step_rules(name, meaning, remedy)
    severity = "critical" if name in CRITICAL else "info" if name in INFO else "warning"
    expression = f"max by (job, alarm, institution, node) (concordat_alarm{{alarm='{name}'}}) == 1"
    if name == "no-quorum":
        expression = f"min by (job, alarm) (concordat_alarm{{alarm='{name}',node=''}}) == 1"
    return rule(alert_name(name), severity, PATIENT.get(name, "0s"), expression,
                f"{ABOUT}{name}: {meaning}", fill(remedy))


def rules() -> str:
    text = ("# Alerts for Prometheus. Written by deploy/monitoring/make_rules.py from\n"
            "# server/monitor/alarm_list.h: do not edit. See docs/reference/alarms.md.\n"
            "groups:\n  - name: concordat-alarms\n    rules:\n")
    text += "".join(alarm_rule(*row) for row in alarms())
    text += "  - name: concordat-figures\n    rules:\n"
    return text + "".join(rule(*row) for row in METRIC_ALERTS + GATEWAY_ALERTS)


def main() -> int:
    if sys.argv[1:] == ["--check"]:
        with open(FILE, encoding="utf-8") as f:
            same = f.read() == rules()
        if not same:
            print("concordat.rules.yml is stale: run deploy/monitoring/make_rules.py")
        return 0 if same else 1
    if sys.argv[1:]:
        print(__doc__.strip())
        return 0 if sys.argv[1:] in (["--help"], ["-h"]) else 2
    with open(FILE, "w", encoding="utf-8") as f:
        f.write(rules())
    return 0


if __name__ == "__main__":
    sys.exit(main())
