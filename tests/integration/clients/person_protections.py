"""What the server enforces for persons: sign-out, the security log and the daily quota."""
import base64
import concurrent.futures
import re
import signal
from pathlib import Path

import harness
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from gateways import Gateway
from harness import check, equal, wait_for
from person_home import ends
from persons_town import MEALS, NODES, PAY, Reader, Town, grpc

GIFT = {"creditor": "eva", "amount": 1}
LINES_PER_S = 5


def submit(town, reader, signer, contract, action, *events):
    envelope = town.envelope(town.body(signer, contract, action, *events))
    return reader.ask("Ledger/Submit", envelope=envelope, wait=1)


def is_accepted(reply):
    return not isinstance(reply, str) and all(outcome.end == 1 for outcome in reply.outcomes)


def reconfigure(bench, **settings):
    for node in NODES:
        path = Path(bench.lab.path(node, "node.yaml"))
        kept = [line for line in path.read_text("utf-8").splitlines(keepends=True)
                if line.partition(":")[0] not in settings]
        path.write_text("".join([*kept, *(f"{k}: {v}\n" for k, v in settings.items())]), "utf-8")
        bench.kill(node, signal.SIGTERM)
        bench.start(node)
        bench.wait_well()


def security_lines(log):
    """Without the addresses, which each line must have."""
    lines = re.findall(r"security: (?!omitted)(.*)", log)
    assert all(" from=127.0.0.1" in line for line in lines), lines
    return [re.sub(r" from=\S+", "", line) for line in lines]


def defaults(town):
    tom = Reader(town, "ville").open("tom")
    reply = submit(town, tom, "tom", "ledger", "propose", {"note": "text"})
    equal(reply, "DENIED", "by default, a person's request to 'ledger' is refused")
    check(security_lines(town.bench.log("ville")), "and the security log is on")


def sign_out(town):
    first, other = Reader(town, "ville"), Reader(town, "ville").open("tom")
    recorded = first.signed("lea")
    first.session = first.start("Persons/Open", **recorded).session
    second = Reader(town, "ville").open("lea")
    ends(first, "signing out", lambda: second.start("Persons/Close"))
    equal(second.ask("Operator/Status"), "SESSION_ENDED", "all sessions of the key end")
    equal(Reader(town, "ville").ask("Persons/Open", **recorded), "SESSION_ENDED",
          "a recorded sign-in cannot be replayed")
    other.start("Operator/Status")
    Reader(town, "ville").open("lea").start("Operator/Status")
    equal(town.clerk.ask("Persons/Close"), "BAD_REQUEST", "a certificate has no session to close")


def node_log(town):
    bench = town.bench
    before = len(security_lines(bench.log("social")))
    eva = Reader(town, "social")
    eva.session = eva.start("Persons/Open", **eva.signed("", key=town.key("eva"))).session
    stranger = Reader(town, "social")
    stranger.ask("Persons/Open", **stranger.signed("", key=Ed25519PrivateKey.generate()))  # no line
    stranger.ask("Persons/Open", **stranger.signed("lea", key=town.key("tom")))
    equal(eva.ask("Query/Balance", account={"contract": MEALS, "place": "credit[tom]"}),
          "OTHERS_DATA", "a read is denied")
    Reader(town, "social").open("court").start("Persons/Close")  # a service party
    bench.run("key", "new", "mia", "--out", bench.lab.path("mia.key"))
    bench.run("party", "add", "mia", "--key", bench.lab.path("mia.key.pub"), "--as",
              "ville.officer", "--node", "social")
    eva.start("Persons/Close")
    lines = security_lines(bench.log("social"))[before:]
    keys = {name: base64.b64encode(Reader(town, "social").signed(name)["public_key"]).decode()[:8]
            for name in ("eva", "tom")}
    with open(bench.lab.path("mia.key.pub"), encoding="utf-8") as f:
        keys["mia"] = f.read().split("ed25519:")[1][:8]
    equal([re.sub(r"about=\d+", "about=POSITION", line) for line in lines], [
        f"sign-in who=eva key={keys['eva']}",
        f"sign-in-failed who=lea about=UNKNOWN_KEY key={keys['tom']}",
        "denied who=eva what=/concordat.v1.Query/Balance about=OTHERS_DATA",
        "key-change who=ledger.ville.officer what=party_add about=POSITION party=mia "
        f"key={keys['mia']}",
        "sign-out who=eva"], "the node logs one line for each event")
    check(eva.session not in bench.log("social"), "but no session")

    denials = 100
    eva.open("eva")
    for _ in range(denials):
        eva.ask("Query/Balance", account={"contract": MEALS, "place": "credit[lea]"})

    def counted():
        log = bench.log("social")
        omitted = sum(map(int, re.findall(r"security: omitted denied=(\d+)", log)))
        return omitted + log.count("security: denied who=eva") - 1, omitted
    _, omitted = wait_for(counted, "every denial is logged or counted", lambda c: c[0] == denials)
    check(omitted > 0, "a flood is counted instead of logged")


def gateway_log(town):
    with Gateway(town.bench, security_log_per_s=100) as gateway:
        def sign_in(party, **other):
            request = Reader(town, "ville").signed(party, **other)
            return gateway.call("Persons/Open", {
                name: base64.b64encode(value).decode() if isinstance(value, bytes) else value
                for name, value in request.items()})

        session = sign_in("", key=town.key("eva")).json()["session"]
        sign_in("", key=Ed25519PrivateKey.generate())  # no line
        eva = {"concordat-session": session}
        sign_in("lea", key=town.key("tom"))
        gateway.call("Query/Balance", {"account": {"contract": MEALS, "place": "credit[tom]"}}, eva)
        gateway.call("Operator/Status", {}, {"authorization": "Bearer " + "7" * 64})
        equal(gateway.call("Persons/Close", {}, eva).status, 200, "a person signs out over HTTP")
        equal(gateway.call("Operator/Status", {}, eva).brief(), (401, "SESSION_ENDED"),
              "her session then reads nothing")
        equal(security_lines(gateway.log()), [
            "sign-in who=eva",
            "sign-in-failed who=lea about=UNKNOWN_KEY",
            "denied who=eva what=/concordat.v1.Query/Balance about=OTHERS_DATA",
            "denied what=/concordat.v1.Operator/Status about=DENIED",
            "sign-out who=eva what=/concordat.v1.Persons/Close"], "the gateway logs them too")
        check(session not in gateway.log() and "7" * 64 not in gateway.log(), "but no secret")


def refusal(town, reader, signer, *events):
    try:
        envelope = town.envelope(town.body(signer, MEALS, "give", *events))
        return str(reader.start("Ledger/Submit", envelope=envelope, wait=1))
    except grpc.RpcError as error:
        trailers = dict(error.trailing_metadata())
        return trailers["concordat-reason"], trailers["concordat-retry"], error.details()


def quota(town):
    bench = town.bench
    leader = bench.leader()
    follower = next(node for node in NODES if node != leader)
    tom, lea, eva = (Reader(town, follower).open(name) for name in ("tom", "lea", "eva"))
    equal(submit(town, tom, "tom", "ledger", "propose", {"note": "text"}), "DENIED",
          "a person cannot record text as governance")

    large = [{"creditor": "x" * 100_000, "amount": 1}] * 4
    forged = town.envelope(town.body("lea", MEALS, "give", *large), "tom")
    for _ in range(4):
        check(isinstance(tom.ask("Ledger/Submit", envelope=forged, wait=1), str), "a forgery fails")
    for _ in range(2):
        check(len(submit(town, tom, "tom", MEALS, "give", *large).outcomes) == 4, "0.4 MB fit")
    reason, retry, words = refusal(town, tom, "tom", *large)
    check((reason, retry) == ("RATE_LIMITED", "never") and "daily quota of 1 MiB" in words, words)
    bench.wait_alarm(leader, "person-quota")
    check(is_accepted(submit(town, lea, "lea", MEALS, "give", GIFT)),
          "another person pays, and forgeries in her name have cost her nothing")

    rows = bench.lab.path("payments.csv")
    with open(rows, "w", encoding="utf-8") as f:
        f.write("debtor,creditor,amount\n" + "".join(f"tom,shop{n},0.01 EUR\n" for n in range(300)))
    with concurrent.futures.ThreadPoolExecutor() as pool:
        importing = pool.submit(bench.run, "request", "import", PAY, rows, "--event",
                                "pay", "--as", "pmo.roquefort")
        while not importing.done():
            assert refusal(town, tom, "tom", *large)[0] == "RATE_LIMITED"
            assert is_accepted(submit(town, lea, "lea", MEALS, "give", GIFT))
            concurrent.futures.wait([importing], timeout=1)
        check("300" in importing.result().stdout, "a manager's import succeeds while he is refused")

    too_much = {"creditor": "tom", "amount": 10**6}
    check(len(submit(town, eva, "eva", MEALS, "give", *[too_much] * 256).outcomes) == 256,
          "256 rejected events are recorded")
    check("256 rejected events" in refusal(town, eva, "eva", too_much)[2], "and no more")
    done = bench.run("submit", MEALS, "give", "--as", "eva", "--arg", "creditor=tom", "--arg",
                     "amount=1.00 EUR", code=(1, 2, 3), timeout=20)
    check("daily quota" in done.stdout + done.stderr, "the command says why, without retrying")

    for signer in ("nurse", "court"):  # a party of a contract's header, and a service party
        reader = Reader(town, follower).open(signer)
        for _ in range(4):
            reply = submit(town, reader, signer, MEALS, "give", *large)
            check(len(reply.outcomes) == 4, f"{signer} has no quota")


def main(bench, _args):
    """Sign-out, the security log and the daily quota."""
    bench.up(3, election_ms=3000)  # a new leader would begin the quota's counts again
    town = Town(bench)
    town.settle()
    defaults(town)
    sign_out(town)
    reconfigure(bench, person_quota_mib=1, service_parties="court, inspector",
                security_log_per_s=LINES_PER_S)
    town.settle()  # every node knows the leader again
    node_log(town)
    gateway_log(town)
    quota(town)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
