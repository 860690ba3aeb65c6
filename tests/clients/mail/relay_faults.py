"""The mail service's delivery against a scripted relay, one fault at a time."""
import contextlib
import sqlite3
import time
from collections.abc import Callable
from unittest import mock

from harness import check, equal
from post_room import DAY, HOUR, MINUTE, START, Room, post_room
from scripted_relay import DROP, Relay, serving

from concordat import mail_delivery, mail_marks, mail_smtp
from concordat.mail_replies import fault_of
from concordat.mail_status import post_summary

REPLIES = [
    ("RCPT", "550 5.1.1 <rate.limit@members.example> is unknown", "RECIPIENT"),
    ("RCPT", "550 5.1.10 RESOLVER.ADR.RecipientNotFound", "RECIPIENT"),
    ("RCPT", "550 Unrouteable address", "MESSAGE"),
    ("RCPT", "550 Administrative prohibition", "MESSAGE"),
    ("RCPT", "550 SMTP AUTH is required for message submission on port 587", "MESSAGE"),
    ("RCPT", "550 Host 10.5.1.2 is not allowed here", "MESSAGE"),
    ("RCPT", "550 5.1.2.3 is not allowed here", "MESSAGE"),
    ("RCPT", "550 Verification failed\nResponse: 550 5.1.1 unknown", "MESSAGE"),
    ("RCPT", "550 5.1.0 Address rejected", "MESSAGE"),
    ("RCPT", "552 5.2.2 mailbox is over quota", "RECIPIENT"),
    ("RCPT", "452 4.2.2 mailbox is over quota", "MESSAGE"),
    ("RCPT", "550 relay not permitted", "MESSAGE"),
    ("RCPT", "550 5.1.0 <office@ville.example>: Sender address rejected", "MESSAGE"),
    ("RCPT", "550 5.1.8 Access denied, bad outbound sender", "MESSAGE"),
    ("RCPT", "421 4.3.0 closing", "MESSAGE"),
    ("RCPT", "550 hourly limit reached", "LIMIT"),
    ("MAIL", "552 5.3.4 Message size exceeds fixed limit", "MESSAGE"),
    ("MAIL", "553 5.7.1 not owned by user", "SENDER"),
    ("MAIL", "421 4.7.0 Try again later", "LIMIT"),
    ("DATA", "550 5.4.5 Daily user sending limit exceeded", "LIMIT"),
    ("DATA", "554 5.2.0 STOREDRV.Submission.Exception", "LIMIT"),
    ("DATA", "554 5.7.1 rejected as spam", "MESSAGE"),
]
# An outbox as release 0.4 wrote it, after a daily limit.
OUTBOX_0_4 = f"""
CREATE TABLE source (name TEXT PRIMARY KEY, started REAL);
CREATE TABLE item (id TEXT PRIMARY KEY, source TEXT, state TEXT, kind TEXT,
    contract TEXT, party TEXT, detail TEXT, queued REAL, next_try REAL, reason TEXT);
CREATE TABLE person (source TEXT, party TEXT, details BLOB, iban BLOB, PRIMARY KEY (source, party));
CREATE TABLE notified (address_hash TEXT PRIMARY KEY, at REAL);
INSERT INTO source VALUES ('s', 5);
INSERT INTO person VALUES ('s', 'm1', x'01', x'02');
INSERT INTO item (id, source, state) VALUES ('sent', 's', 'done');
INSERT INTO item VALUES
    ('m1', 's', 'waiting', 'document', 'c', 'm1', '{{"name": "i"}}', {START}, 0, ''),
    ('m2', 's', 'waiting', 'document', 'c', 'm2', '{{"name": "j"}}', {START}, {START + 9}, 'later'),
    ('m3', 's', 'post', 'account', 'c', 'm3', '{{}}', 1, 0, 'the relay answered 550 5.4.5'),
    ('m4', 's', 'post', 'account', 'c', 'm4', '{{}}', 1, 0, 'no e-mail address');
"""


def failing(step: str, reply: str, prefix: str = "bad") -> Callable[[str, str], str | None]:
    return lambda at, to: reply if at == step and to.startswith(prefix) else None


def one_fails_alone(room: Room, relay: Relay) -> None:
    for n, (step, reply) in enumerate([
            ("RCPT", "421 4.3.0 closing"), ("RCPT", DROP), ("RCPT", "530 5.7.0 sign in"),
            ("RCPT", "550 Administrative prohibition"),
            ("DATA", DROP), ("DATA", "554 no"), ("END", "421 4.7.0 later"), ("END", "nonsense"),
            ("END", "550 5.4.5 limit"), ("END", DROP)]):
        relay.script = failing(step, reply, f"bad{n}")
        room.add(f"bad{n}", f"good{n}")
        room.round()
        check(f"good{n}" in relay.recipients() and f"bad{n}" in room.waiting(),
              f"{reply} at {step} delays only that message")


def copies_are_bounded(room: Room, relay: Relay) -> None:
    relay.script = failing("END", DROP)
    room.add("bad", covers=["enclosed"])
    room.add("enclosed", to="bad")
    room.run_for(10 * MINUTE, MINUTE)
    equal(relay.recipients(), ["bad"], "an unconfirmed message is not repeated each round")
    room.run_for(DAY, 10 * MINUTE)
    equal(relay.recipients(), ["bad"] * 3, "there are three copies at most")
    equal(["may have arrived" in reason for reason in room.by_post().values()], [True, True],
          "then it is listed with its enclosure")


def notices_share_their_copies(room: Room, relay: Relay) -> None:
    relay.script = failing("END", DROP)
    room.add(*(f"task{n}" for n in range(20)), kind="task", to="bad")
    room.run_for(20 * HOUR, 10 * MINUTE)
    equal(len(relay.messages), 3, "twenty unconfirmed notices to one address make three copies")


def crashes_are_bounded(room: Room, relay: Relay) -> None:
    room.add("m1")
    for _ in range(5):
        with (mock.patch.object(room.outbox, "finish_sent", side_effect=SystemExit),
              contextlib.suppress(SystemExit)):
            room.round(MINUTE)
    equal((len(relay.messages), list(room.by_post())), (3, ["m1"]), "so do repeated crashes")


def slow_confirmation(room: Room, relay: Relay) -> None:
    """A second of the service's lasts 5 ms here."""
    select = mail_smtp.select.select
    relay.script = lambda step, _: time.sleep(0.5) if step == "END" else None
    room.add("m1")
    with mock.patch("select.select", lambda *given: select(*given[:3], given[3] / 200)):
        room.round()
    equal((relay.recipients(), room.waiting()), (["m1"], {}), "it waits 100 s for a confirmation")
    check(room.keep_alive.call_count > 2, "and shows meanwhile that it is alive")


def backlog_moves(room: Room, relay: Relay) -> None:
    def quota(step: str, _: str) -> str | None:
        is_used = len(relay.messages) >= 2 * (1 + (room.now - START) // DAY)
        return "550 5.4.5 daily limit" if step == "END" and is_used else None
    relay.script = quota
    room.add(*(names := [f"m{n:02}" for n in range(16)]))
    room.round()
    check(room.outbox.limited_since(), "the status tells of the limit at once")
    equal(set(mail_marks.fates(room.outbox, room.outbox.queue()[0].contract, True).values()),
          {"queued"}, "and the office, that the documents will still be e-mailed")
    room.run_for(8 * DAY, 20 * MINUTE)
    equal(room.outbox.limited_since(), None, "until the backlog is sent")
    equal((sorted(relay.recipients()), room.by_post()), (names, {}),
          "a backlog that takes twice give_up_days is sent whole")
    check(relay.connections < 8 * 60, f"with {relay.connections} connections")


def limit_never_lifts(room: Room, relay: Relay) -> None:
    relay.script = failing("END", "554 5.2.0 refused")
    room.add("bad1", "bad2", kind="account")
    for n in range(20):
        room.add(f"m{n}")
        room.run_for(6 * HOUR, HOUR)
    equal((len(relay.messages), sorted(room.by_post())), (20, ["bad1", "bad2"]),
          "two warnings that always meet a limit block nobody, and are listed in the end")


def warning_passes_a_long_round(room: Room, relay: Relay) -> None:
    room.add("m1", "m2")
    delivery = room.delivery()
    with mock.patch.object(mail_delivery, "TURN_S", 0):
        check(delivery.take_turn(room.outbox.items("waiting")), "a long round has several turns")
        room.add("warning", kind="account")
        while delivery.take_turn(room.outbox.items("waiting")):
            pass
    equal(relay.recipients(), ["m1", "warning", "m2"], "and a new warning is next")


def composing_fails_alone(room: Room, relay: Relay) -> None:
    room.add("broken", size="not a number")
    room.add("m1")
    room.round()
    equal((relay.recipients(), room.waiting()), (["m1"], {"broken": "it could not be composed"}),
          "a message that cannot be composed stops no other")


def outbox_of_0_4(room: Room, relay: Relay) -> None:
    room.outbox.db.close()
    (room.folder / "outbox.db").unlink()
    with contextlib.closing(sqlite3.connect(room.folder / "outbox.db")) as db:
        db.executescript(OUTBOX_0_4)
    room.outbox = room.open_outbox()
    equal((len(room.outbox.known("s")), room.outbox.started("s"), room.outbox.people("s")),
          (5, 5, {"m1": (b"\1", b"\2")}), "an outbox of 0.4 opens whole")
    equal(post_summary(room.outbox.items("post")),
          {"by_post": 2, "warnings_by_post": 2, "warnings_failed": 1}, "its warnings are reported")
    with room.outbox.db:
        room.outbox.retry("m3")
    room.round(MINUTE)
    equal(relay.recipients(), ["m3", "m1", "m2"], "and its messages are sent")


def implicit_tls(room: Room, relay: Relay) -> None:
    relay.implicit_tls = room.certificate()
    room.configure(relay.port, tls="implicit")
    room.add("m1")
    room.round()
    check("relay.ca_file" in room.problems[0] and not relay.messages,
          "with implicit TLS, a relay that is not trusted gets nothing")
    room.configure(relay.port, tls="implicit", ca_file="relay.crt")
    room.round(HOUR)
    equal((relay.recipients(), room.problems), (["m1"], []), "a trusted one gets the message")


def main() -> None:
    equal([fault_of(step, int(reply[:3]), reply[4:]).name for step, reply, _ in REPLIES],
          [fault for _, _, fault in REPLIES], "each reply is blamed on the right party")
    for test in (one_fails_alone, copies_are_bounded, notices_share_their_copies,
                 crashes_are_bounded, slow_confirmation, backlog_moves, limit_never_lifts,
                 warning_passes_a_long_round, composing_fails_alone, outbox_of_0_4, implicit_tls):
        with post_room() as room, serving(Relay()) as relay:
            room.configure(relay.port)
            test(room, relay)


if __name__ == "__main__":
    main()
