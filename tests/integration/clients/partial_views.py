"""Partial views are marked, and watches neither skip nor stall silently: at the node, through the
gateway and in the CLI, for plain clients and for a person with only her own key."""
import base64
import io
import json
import os
import shutil
import signal
import time
from pathlib import Path

import harness
import read_calls
from gateway_crowd import pay, watch_url
from gateways import Gateway, events
from harness import check, equal
from persons_town import MEALS, PAY, Reader, Town, grpc, reason

HERE = os.path.dirname(os.path.abspath(__file__))
LIBRARY, DESK = "town.library", "pmo.roquefort"
WATCH, NOTICE = "Ledger/Watch", "partial view"
STEP_BYTES = 256 << 10


def replies(reader, **fields):
    return list(reader.start(WATCH, until_now=True, **fields))


def own_profile(town, party):
    folder = os.path.join(town.bench.folder, party)
    if not os.path.exists(folder):
        town.bench.run("party", "write-profile", party, "--dir", folder)
        shutil.copy(town.bench.lab.path(town.profile["parties"][party]), f"{folder}/{party}.key")
    return os.path.join(folder, "profile.json")


def digests_by_position(town):
    """Item N is the digest that resumes at position N."""
    officer = town.certified("ville", "ville", "officer")
    return [b""] + [e.record[-64:-32] for e in officer.ask(WATCH, until_now=True)]


def stream(gateway, headers=None, **request):
    answer = gateway.ask("GET", watch_url(untilNow=True, **request),
                         {**gateway.bearer("desk"), **(headers or {})})
    return list(events(io.BytesIO(answer.body))) if answer.status == 200 else answer.brief()


def trial_balance(town, _gateway):
    bench = town.bench
    seen = bench.json("account", "check", profile=bench.role(DESK))
    totals = {t["contract"]: (t["sum"], t.get("sifted")) for t in seen["totals"]}
    check(seen["balanced"] and seen["sifted"] and totals[LIBRARY] == (-8000, True) and
          totals[PAY] == (0, None), "only contracts that are fully visible are checked")
    done = bench.run("account", "check", profile=bench.role(DESK))
    check("sum to -80.00 EUR (not checked)" in done.stdout and "sum to 0.00 EUR\n" in done.stdout
          and NOTICE in done.stderr, "sums are printed in their unit, with a notice")
    done = bench.run("account", "check", "--json", profile=bench.officer())
    check("sifted" not in done.stdout and not done.stderr, "a complete view is not marked")
    page = town.certified("energie", "ville", "officer").ask("Query/TrialBalance", page_size=1)
    none = town.certified("social", "social", "client").ask("Query/TrialBalance")
    check(page.sifted and page.lines[0].sifted and none.sifted and not none.lines,
          "the mark is there for an officer at another node, and when every family is hidden")


def marks(town, gateway):
    lea = Reader(town, "social").open("lea")
    for reader, fields, sifted in (
            (town.certified("ville", "ville", "officer"), {}, False),
            (town.certified("energie", "ville", "officer"), {}, True),
            (town.clerk, {"contract": PAY}, False),
            (town.clerk, {"accounts": [PAY + "/wallet[eva]"]}, False),
            (town.clerk, {"contract": LIBRARY}, True),
            (town.clerk, {"actions": ["lend", "contract_deploy"]}, False),
            (lea, {"contract": PAY, "parties": ["eva"]}, True),
            (lea, {"contract": PAY, "parties": ["nobody"]}, True)):
        equal({r.sifted for r in replies(reader, **fields)}, {sifted},
              f"{reader.certificate or 'lea'} at {reader.node}, {fields}: sifted is {sifted}")
    check(stream(gateway, contract=LIBRARY)[0]["data"]["sifted"], "the gateway passes it on")
    equal([town.certified("ville", home, "client").ask("Query/Timers").sifted
           for home in ("social", "energie")], [True, False], "hidden timers are marked")


def notices(town, _gateway):
    bench = town.bench
    gift = str(town.enter("lea", MEALS, "give", {"creditor": "tom", "amount": 2}).position)
    lea, officer = own_profile(town, "lea"), bench.officer()
    out = os.path.join(bench.folder, "gift")
    for command in (("row", "list", MEALS, "diet"), ("ledger", "watch",),
                    ("request", "explain", gift),
                    ("submit", "--dry-run", MEALS, "give", "--as", "lea", "--arg", "creditor=tom",
                     "--arg", "amount=1.00 EUR"),
                    ("receipt", "get", "--position", gift, "--out", out, "--content", out)):
        part, whole = (bench.run(*command, "--json", "--node", "ville", profile=profile)
                       for profile in (lea, officer))
        check(part.stderr.count(f"note: {NOTICE}") == 1
              and NOTICE not in whole.stderr + part.stdout,
              f"{command[0]}: one notice for a person, none for an officer")
    for node in bench.nodes:
        os.remove(out + ".effects")
        bench.run("receipt", "get", "--position", gift, "--content", out,
                  profile=bench.officer(node=node))
        check("2.00 EUR" in Path(out + ".effects").read_text(),
              f"an officer of {node} gets the content of a receipt from her own node")
    check(bench.json("request", "explain", gift, profile=lea)["sifted"],
          "an explanation is marked in JSON")


def validation(town, gateway):
    size = len(digests_by_position(town)) - 1
    lea = Reader(town, "social").open("lea")
    for fields, answer in (({"contract": "town.libary"}, "NOT_FOUND"),
                           ({"contracts": [PAY, "ledger", "none"]}, "NOT_FOUND"),
                           ({"actions": ["lend", "lned"]}, "NOT_FOUND"),
                           ({"contract": "ledger", "actions": ["proposal_due", "remind"]}, []),
                           ({"from_position": size}, []),
                           ({"from_position": size + 1}, "BAD_REQUEST")):
        equal(lea.ask(WATCH, until_now=True, **fields), answer, f"{fields}: {answer}")
    equal(lea.ask(WATCH, from_position=size + 1, digest=bytes(32)), "RECORDS_REPLACED",
          "a follower that has seen more than there is does not wait")
    equal((stream(gateway, contract="none"), stream(gateway, fromPosition=size + 1)),
          ((404, "NOT_FOUND"), (400, "BAD_REQUEST")), "the gateway answers with an error")
    for option, value in (("--contract", "town.libary"), ("--from", "99999")):
        said = town.bench.run("ledger", "watch", option, value, code=1,
                              profile=own_profile(town, "lea"))
        check(value in said.stderr, said.stderr.strip())
    future = town.clerk.start(WATCH, from_position=size + 1)
    next(future)
    pay(town, 2)
    equal(next(future).entries[0].position, size + 1, "without a digest it waits for a position")
    future.cancel()


def digests(town, gateway):
    town.enter("nurse", MEALS, "put_meeting", {"no": 1, "text": "hidden and skipped"})
    town.settle()
    right = digests_by_position(town)
    lea = Reader(town, "energie").open("lea")
    for fields in ({}, {"contract": LIBRARY}, {"ends": [3]}, {"from_position": len(right) - 1}):
        got = replies(lea, **fields)
        check(got and got[-1].digest == right[-1] and
              all(r.digest == right[r.next_position] for r in got), f"{fields}: digests")
    *parts, _ = stream(gateway, contract=PAY)
    for part in parts:
        position = int(part["data"]["nextPosition"])
        assert part["id"] == f"{position}-{right[position].hex()}", part["id"]
        assert base64.b64decode(part["data"]["digest"]) == right[position]
    last = parts[-1]["id"]
    check(len(parts) > 5 and stream(gateway, {"last-event-id": last})[0]["id"] == last and
          stream(gateway, {"last-event-id": last[:-64] + "0" * 64}) == (400, "RECORDS_REPLACED"),
          "event ids keep the digest, also in split replies and after skipped records")


def many_balances(town, gateway):
    accounts = [{"contract": LIBRARY, "place": f"deposit[{i:064}]"} for i in range(256)]
    answer = gateway.call("Query/Balances", {"accounts": accounts}, gateway.bearer("desk"))
    equal(len(answer.json().get("balances", ())), 256, "256 names of 64 characters fit")
    said = town.bench.run("account", "compare", *(f"{LIBRARY}/{a['place']}" for a in accounts),
                          profile=town.bench.role(DESK)).stdout
    equal(said.count("0.00 EUR"), 256, "also in the CLI")
    for wrong in ([{"contract": LIBRARY, "place": "deposit", "keys": ["\1" * 100000]}],
                  [{"contract": LIBRARY, "place": "x" * 600}] * 256):
        equal(town.clerk.ask("Query/Balances", accounts=wrong, partial=True), "BAD_REQUEST",
              f"{len(wrong)} oversized accounts are refused")


def large_record(town, gateway):
    bench, text, count = town.bench, "é\1" * 1300, 600
    desk, lea = bench.role(DESK), own_profile(town, "lea")
    at = pay(town, 1) + 1
    bench.run("submit", LIBRARY, "notify", "--as", DESK, "--arg", "who=lea", "--arg", "other=tom",
              "--arg", f"numbers={list(range(count))}", "--arg", f"text={text}", profile=desk)
    pay(town, 1)
    town.settle()
    before, large, after = bench.lines("ledger", "watch", "--from", str(at - 1), profile=desk)
    effects = large["effects"]
    check([e[4]["text"] for e in effects] == [text] * count + ["private"] and
          (before["action"], after["action"]) == ("pay", "pay"), "the CLI prints one entry")
    equal([e["effects"] for e in bench.lines("ledger", "watch", "--from", str(at), profile=lea)],
          [effects[:-1]], "a person gets her part of it")
    equal(bench.json("request", "explain", str(at), profile=desk)["effects"], effects,
          "explain has all")
    check("ccepted" in bench.run("request", "explain", str(at), profile=desk).stdout,
          "and works as text")
    out = os.path.join(bench.folder, "large")
    bench.run("receipt", "get", "--position", str(at), "--content", out, profile=desk)
    equal(json.loads(Path(out + ".effects").read_bytes()), effects, "so has a receipt")
    check(town.clerk.ask(WATCH, from_position=at) == "TOO_LARGE" ==
          town.clerk.ask("Contracts/Explain", position=at), "nobody gets chunks without asking")
    first = replies(town.clerk, from_position=at, chunks=True, effects_offset=2**63)[0]
    check(first.effects_offset == 0 and first.effects_chunk, "a wrong offset starts over")

    url = watch_url(fromPosition=at, untilNow=True, chunks=True)
    with gateway.begin("GET", url, gateway.bearer("desk")) as response:
        time.sleep(1.5)  # the gateway drops the upstream call of a slow reader, and resumes it
        *chunks, last, following, end = events(response)
    parts = [c["data"]["effectsChunk"] for c in chunks] + [last["data"]["entries"][0]["effects"]]
    check(json.loads(b"".join(map(base64.b64decode, parts))) == effects and
          {c["id"] for c in chunks} == {f"{at}-{before['digest']}"} and
          following["id"] == f"{at + 2}-{after['digest']}" and "error" not in end["data"],
          f"a slow reader of the gateway gets each of {len(parts)} parts once")


def notify(town, events):
    """Returns the position of the first."""
    path = Path(town.bench.folder, "notices.jsonl")
    path.write_text("".join(json.dumps({"action": "notify", "args": args}) + "\n"
                            for args in events))
    at = pay(town, 1) + 1
    town.bench.run("submit", LIBRARY, "--events", str(path), "--as", DESK)
    town.settle()
    return at


def short_steps(town, _gateway):
    """The node builds each message in one piece, during which it sends no heartbeat."""
    large = [{"who": "tom", "other": "tom", "numbers": list(range(20)), "text": letter * 4000}
             for letter in "abcdefghijkl"]
    at = notify(town, [*large, {"who": "lea", "other": "tom", "numbers": [900], "text": "hers"}])
    messages = [r.entries for r in replies(town.clerk, from_position=at, requests=True)]
    equal([e.position for entries in messages for e in entries], list(range(at, at + 13)),
          "a watch gets each large record once")
    check(all(sum(len(e.effects) for e in entries[:-1]) < STEP_BYTES for entries in messages),
          "a message ends with the record that fills its step")
    hers = replies(Reader(town, "ville").open("lea"), from_position=at)
    equal([([e.position for e in r.entries], r.next_position) for r in hers],
          [([at + 12], at + 13)], "no message tells a person where hidden records filled a step")

    for name in "7", "8":
        read_calls.party(town.bench, name, "ville")
    town.profile = json.loads(town.read("profile.json"))
    at = notify(town, [{"who": "tom", "other": "tom", "numbers": [7], "text": 'a "word" for 8'}])
    replies(town.clerk, from_position=at, actions=["notify"], requests=True)
    equal([len(Reader(town, "ville").open(name).ask("Persons/Looks").looks) for name in "78"],
          [0, 1], "the access log looks up the words of the arguments, but not their numbers")


def lagging(town, _gateway):
    bench = town.bench
    name = next(n for n in ("energie", "social") if n != bench.leader())
    reader = town.certified(name, "ville", "client")
    reader.ask("Contracts/List")
    pid = bench.lab.pid(name)
    os.kill(pid, signal.SIGSTOP)
    try:
        size = pay(town, 200) + 1
        late = reader.start(WATCH, from_position=size, until_now=True)
        recent = reader.start(WATCH, from_position=size - 200, until_now=True)
    finally:
        os.kill(pid, signal.SIGCONT)
    try:
        answer = [r.next_position for r in late]
    except grpc.RpcError as error:  # the pause may have cost it its leader
        answer = reason(error)
    check(answer in ([size], "NO_LEADER"), f"a follower that lags catches up first: {answer}")
    check(sum(len(r.entries) for r in recent) == 200 or answer == "NO_LEADER",
          "and does not end before the last committed record")
    town.settle()
    for other in set(bench.nodes) - {name}:
        bench.kill(other)
    check(reader.ask(WATCH, from_position=size + 1, until_now=True) == "NO_LEADER" ==
          reader.ask(WATCH, contract="none"), "without a quorum nothing is reported as missing")
    equal(len(reader.ask(WATCH, from_position=size - 1, until_now=True)), 1,
          "and a valid watch is still served")


def unsalted(bench):
    """Records of level 1: a person gets no digest of a hidden one, and can still resume."""
    bench.up(3, election_ms=3000)
    town = Town(bench)
    first = pay(town, 300) - 299
    town.enter(DESK, PAY, "pay", {"debtor": "lea", "creditor": "tom", "amount": 1})
    pay(town, 300)
    bench.raise_level()
    town.settle()
    right, lea = digests_by_position(town), Reader(town, "ville").open("lea")
    got = [(r.next_position, r.digest) for r in replies(lea, from_position=first + 1, contract=PAY)]
    check(got == [(first + 1, b""), (first + 301, right[first + 301]), (len(right) - 1, right[-1])],
          "progress stops only behind her own record and at the end")


PARTS = (trial_balance, marks, notices, validation, digests, many_balances, large_record,
         short_steps, lagging)


def main(bench, args):
    """Partial views and watches. --only NAME runs one part; --level 1 that on unsalted digests."""
    if args.level == 1:
        unsalted(bench)
        return
    bench.up(3, election_ms=3000)
    town = Town(bench)
    bench.run("contract", "deploy", os.path.join(HERE, "partial_views.rules"))
    town.enter("kitchen", LIBRARY, "fine", {"who": "lea", "amount": 80})
    town.enter("nurse", MEALS, "put_diet",
               *({"child": child, "no": 1, "text": "no nuts"} for child in ("lea", "tom")))
    pay(town, 300)
    with Gateway(bench, tokens={"desk": "ville/client/client"}) as gateway:
        for part in PARTS:
            if args.only in ("", part.__name__):
                town.settle()
                part(town, gateway)


if __name__ == "__main__":
    harness.main(main, strict_reads=False, only="")
