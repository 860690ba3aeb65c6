"""The mail service's delivery against Debian's Postfix, which passes the mail on to a sink."""
from harness import check, equal, wait_for
from post_room import DAY, HOUR, MINUTE, Room, post_room
from postfix_server import Postfix, postfix
from scripted_relay import Relay, serving


def arrive(sink: Relay, names: list[str], what: str) -> None:
    wait_for(lambda: sorted(sink.recipients()), what, lambda got: got == sorted(names))
    print(f"ok: {what}")


def tls_settings(room: Room) -> dict[str, object]:
    return {"smtpd_tls_security_level": "encrypt",
            "smtpd_tls_chain_files": f"{room.folder}/relay.key {room.folder}/relay.crt"}


def starttls(room: Room, server: Postfix, sink: Relay) -> None:
    for tls, words in ("starttls", "relay.ca_file"), ("none", "relay.tls"):
        room.configure(server.port, tls=tls)
        room.round()
        check(words in room.problems[0], room.problems[0])
    name = "Energy community of the valley, invoicing office, department of city finance"
    room.configure(server.port, name, tls="starttls", ca_file="relay.crt")
    room.round()
    arrive(sink, ["first"], "a message goes through STARTTLS")
    equal([(one.display_name, one.addr_spec) for one in sink.last_message()["From"].addresses],
          [(name, "office@ville.example")], "a long name with commas is one address")


def refusals(room: Room, sink: Relay) -> None:
    sink.messages.clear()
    room.add("unknown", "barred")
    room.add("large", size=200_000)
    room.add("m1", "m2")
    room.round()
    arrive(sink, ["m1", "m2"], "three refusals hold up nobody")
    equal(room.by_post(), {"unknown": "the relay answered 550 5.1.1"},
          "only the unknown recipient is final")
    equal(room.waiting(), {"barred": "the relay answered 554 5.7.1",
                           "large": "the relay answered 552 5.3.4"}, "policy and size only delay")


def restart(room: Room, server: Postfix, sink: Relay) -> None:
    sink.messages.clear()
    room.add("m3")
    room.round(DAY)
    check("that the relay is running" in room.problems[0], "a stopped relay is reported")
    with server.running(**tls_settings(room)):
        room.round(MINUTE)
        arrive(sink, ["barred", "large", "m3"], "after a restart without the limits, all arrive")


def rate_limit(room: Room, server: Postfix, sink: Relay) -> None:
    """Postfix counts by the real clock, so a restart stands for the end of its period."""
    limit = tls_settings(room) | {
        "smtpd_client_message_rate_limit": 3, "anvil_rate_time_unit": "1d",
        "smtpd_client_event_limit_exceptions": ""}
    sink.messages.clear()
    room.add(*(names := [f"r{n}" for n in range(8)]))
    with server.running(**limit):
        room.round()
        arrive(sink, names[:3], "three messages pass the rate limit")
        room.run_for(HOUR, MINUTE)
        refused = wait_for(lambda: server.log().count("rate limit exceeded"), "Postfix logs it",
                           lambda count: count >= 12)
        equal(refused, 12, "in the 60 rounds of an hour, it is asked six times for two messages")
    room.add("warning", kind="account")
    with server.running(**limit):
        room.round(DAY)
        wait_for(lambda: len(sink.messages) == 6, "three more arrive")
        check("warning" in sink.recipients(), "the warning passes the backlog")
    with server.running(**limit):
        room.round(DAY)
        arrive(sink, [*names, "warning"], "each arrives once")


def main() -> None:
    with post_room() as room, serving(Relay()) as sink, postfix(sink.port) as server:
        room.certificate()
        known = ", ".join(f"{to}@members.example=x" for to in "first barred large m1 m2".split())
        room.add("first")
        with server.running(
                **tls_settings(room), message_size_limit=100_000, relay_domains="members.example",
                relay_recipient_maps=f"inline:{{{known}}}", smtpd_recipient_restrictions=(
                    "check_recipient_access inline:{barred@members.example=REJECT}")):
            starttls(room, server, sink)
            refusals(room, sink)
        restart(room, server, sink)
        rate_limit(room, server, sink)
        equal(list(room.by_post()), ["unknown"], "nothing else was given up")


if __name__ == "__main__":
    main()
