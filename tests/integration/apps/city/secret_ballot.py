"""A secret ballot with cheating voters, box and trustee, compared with belenios-tool."""
import base64
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request
from pathlib import Path
from unittest import mock

from ballot_voter import OF_ORDER_TWO, ORDER, Voter, add, compact, sha256, tracker
from harness import wait_for

ROOT = Path(__file__).resolve().parents[4]
BUILD = Path(os.environ.get("CONCORDAT_BUILD", ROOT / "build")).resolve()
sys.path.append(str(ROOT / "docs/examples"))
import recount  # noqa: E402
from apps.ballot.election import (  # noqa: E402
    CLERK, CONTRACT, INSTITUTIONS, OBSERVER, REGISTRAR, Election, found)
from apps.common.demo import Failure, Story  # noqa: E402

VOTES = [[1, 1, 0], [1, 0, 0], [1, 0, 1], [0, 1, 0], [1, 1, 0], [0, 0, 1]]
LONG_NAME = "Bänke am " + "langen " * 40 + "Weg"
# belenios-tool may accept these. Refusing more is safe: all that we accept passes a recount.
STRICTER = {"upper case", "leading zero", "unencrypted"}


class ZeroChallenges(Voter):
    def challenge(self):
        return 0


class NoContext(Voter):
    def prove(self, context, *rest):
        return super().prove("", *rest)


class OutsideGroup(Voter):
    """With even challenges the extra point cancels out, so only a membership check finds it."""

    def encrypt(self, value, nonce):
        alpha, beta = self.commit(value, nonce)
        return add(alpha, OF_ORDER_TWO), beta

    def prove(self, *arguments):
        while True:
            proofs = super().prove(*arguments)
            if all(int(one["challenge"]) % 2 == 0 for one in proofs):
                return proofs


def fails(words, function, *arguments, **options):
    try:
        function(*arguments, **options)
    except (Failure, ValueError) as failure:
        assert words in str(failure) and "Sanitizer" not in str(failure), failure
    else:
        raise AssertionError(f"no failure with '{words}'")


def post(story, job, body, at="ville"):
    request = urllib.request.Request(f"{story.url(at)}/desk/ballot-{job}", body,
                                     {"content-type": "application/json"})
    try:
        with urllib.request.urlopen(request, timeout=120) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        return error.code


def ask(e, job, at="ville", **request):
    return post(e.story, job, compact({"contract": CONTRACT, "id": e.name, **request}).encode(), at)


def parts(text):
    return [text[at:at + 4096].encode().hex() for at in range(0, len(text), 4096)]


def records(e):
    return len(e.story.run("ledger", "watch", "--contract", CONTRACT,
                           party="ville.box").splitlines())


def doubtful_rolls(e):
    """A list that passes the checks fails only because it is too short."""
    def refused(words, text, *arguments):
        fails(words, e.run, "fix-roll", e.story.write("doubtful.csv", text),
              f"--codes={e.folder}/none", *arguments, party=REGISTRAR)

    for words, rows in (("listed twice", "1,Zoë Roy,1 Quai,\n"),
                        ("this name and address", '2,ZOE  ROY,"1, quai",\n'),
                        ("last day is before the vote", "2,Al Roy,2 Quai,2019-12-31\n"),
                        ("last day is not a clear date", "2,Al Roy,2 Quai,left\n"),
                        ("has no name", "2,,,\n"),
                        ("cut off", "2,Al R"),
                        ("the list has 2", "2,Al Roy,2 Quai,9999-12-31\n"),
                        ("the list has 1", "supplier,,,2019-12-31\n")):
        refused(words, f"member number,name,street,last day\n1,Zoë Roy,1 Quai,\n{rows}")
    refused("last day is before the vote", "Mitgliedsnummer;Name;Austritt\n1;Al;01.02.2019\n")
    refused("the list has 2", "member number\n1\n2\n")
    enough = "member number,name,street\n" + "".join(f"{n},Al {n},Quai\n" for n in range(1, 8))
    refused("nothing was recorded", f"{enough}8,Al 1,Quai\n")
    # She has given up only one of her two meters.
    refused("gets one code\nconcordat: parks needs",
            "member number,name,meter,last day\n1,Al,7,2019-12-31\n1,Al,8,\n")


def set_up(story):
    e = Election(story, "parks")
    usual = "--title=Parks", "--budget=3000 CHF", "--min=1", "--max=2", "--meeting"
    for words, sheet in {
            "decimals or thousands": "name,cost\nA,1.200\nB,900",
            "such as 1200 CHF": "name,cost\nA,12 EUR\nB,9",
            "two options have this name": "name,cost\nA,1\nA,2",
            "go together": "name\nA\nB",
            "the column ' [2J' is not read": "name,\x1b[2J\nA,1\nB,2",
            "1 to 250 options": "name,cost\n" + "".join(f"p{n},1\n" for n in range(251))}.items():
        fails(words, e.create, story.write("bad.csv", sheet), *usual)
    sheet = story.write("parks.csv", '\ufeffProjekte 2027\r\nKosten;Projekt\r\n2.000,50;Bäume\r\n'
                                     f'1.500;"Teich; ""klein"""\r\n999,50;{LONG_NAME}\r\n')
    fails("'B' costs more than the whole budget", e.create,
          story.write("bad.csv", "name,cost\nA,3000\nB,3001"), *usual)
    for words, mistake in (("trustee vile.trustee is not a registered", "--trustee=vile.trustee"),
                           ("box vile.box is not a registered", "--box=vile.box")):
        fails(words, e.create, sheet, *usual, mistake)
    fails("unambiguous time", e.create, sheet, *usual, "--opens=2077-10-31 02:30")
    e.create(sheet, *usual)
    assert [one["cost"] for one in e.status()["options"]] == [200050, 150000, 99950]
    doubtful_rolls(e)
    with mock.patch.dict(os.environ, BELENIOS_TOOL=str(story.folder / "absent")):
        fails("apt install belenios-tool", e.trustee, "keygen", "ville")
        fails("needs 5 to", e.enrol, 4)
        e.codes = e.enrol(8)
    letter = e.folder / "again.html"
    assert e.enrol(8, f"--html={letter}", "--url=https://example.org/", "--to=02") == e.codes
    assert [code for code in e.codes if code in letter.read_text()] == [e.codes[1]]
    fails("other voters", e.enrol, 9)
    assert ask(e, "cast", ballot="{}")["refused"] == "closed"
    e.text = e.follow("keys")["text"]
    e.voters = [Voter(e.text, code) for code in e.codes]
    return e


def bad_ballots(e):
    voter, code, values = e.voters[7], e.codes[7], [1, 0, 0]
    good, body = voter.vote(values), voter.body(values)

    def signed_after(pattern, change):
        changed = re.sub(pattern, lambda found: change(found[0]), compact(body), count=1)
        return voter.sign(json.loads(changed))

    point, scalar = r'(?<="alpha":")\w+', r'(?<="response":")\d+'
    return {
        "byte order": signed_after(point, lambda p: bytes.fromhex(p)[::-1].hex()),
        "upper case": signed_after(point, str.upper),
        "leading zero": signed_after(scalar, lambda n: "0" + n),
        "unreduced scalar": signed_after(scalar, lambda n: str(int(n) + ORDER)),
        "padding": voter.sign({**body, "election_hash": voter.fingerprint + "="}),
        "hashed newline": Voter(e.text + "\n", code).vote(values),
        "space": good.replace(":", ": ", 1),
        "extra field": voter.sign({**body, "note": ""}),
        "field order": voter.sign(dict(reversed(body.items()))),
        "truncated": good[:-1],
        "code without dashes": Voter(e.text, code.replace("-", "")).vote(values),
        "prefix": NoContext(e.text, code).vote(values),
        "too many": voter.vote([1, 1, 1]),
        "too few": voter.vote([0, 0, 0]),
        "value 2": voter.vote([2, 0, 0]),
        "unencrypted": voter.sign(voter.body(values, nonces=[0, 1, 2])),
        "outside the group": OutsideGroup(e.text, code).vote(values),
        "signature": e.voters[6].sign(body),
        "copied answer": voter.sign({**body, "answers": e.voters[6].body(values)["answers"]}),
    }


def checkers_agree(e):
    e.ballots = [e.encrypt(e.codes[0], VOTES[0]), ZeroChallenges(e.text, e.codes[1]).vote(VOTES[1]),
                 e.voters[2].sign(e.voters[2].body(VOTES[2], nonces=[1, 2, -3])),
                 *(voter.vote(values) for voter, values in zip(e.voters[3:], VOTES[3:]))]
    setup = recount.Archive(e.folder / "tool/open.bel").setup
    before = records(e)
    for name, ballot in bad_ballots(e).items():
        answer = ask(e, "cast", ballot=ballot)
        assert answer["refused"] == ("roll" if "dashes" in name else "invalid"), (name, answer)
        if name not in STRICTER:
            fails("verify-ballot", recount.verify_ballot, setup, e.voters[7].credential,
                  ballot.encode())
    assert "at most 245760 bytes" in ask(e, "cast", ballot="x" * 250000)["message"]
    assert ask(e, "cast", ballot="x" * 263000) == 413
    for body in b"", b"[", b"\xff", b"[" * 100000:
        assert post(e.story, "cast", body)["refused"] == "invalid"
    for request in {"id": "x"}, {"id": "x" * 99}, {"id": 7}, {"contract": "ledger"}:
        assert ask(e, "status", **request)["refused"] == "unknown"
    assert ask(e, "archive")["refused"] == "uncounted"
    assert records(e) == before


def voting(e):
    e.replaced = [e.voters[0].vote([0, 0, 1]) for _ in range(5)]
    before = records(e)
    e.cast(e.replaced + e.replaced)
    assert ask(e, "cast", ballot=e.ballots[0])["refused"] == "limit"
    assert records(e) == before + 5
    for ballot in e.ballots:
        answer = ask(e, "cast", "energie", ballot=ballot)
        assert answer["tracker"] == tracker(ballot)
    answer = ask(e, "cast", "energie", ballot=ballot, receipt=True)
    e.story.run("receipt", "verify", e.story.write("ballot.receipt", answer["receipt"]), "--policy",
                e.story.write("ledger.policy", e.story.run("ledger", "get-policy")))
    fails("only a closed election", e.trustee, "count", "ville")


def cheating_box(e):
    for ballot, claim in ((e.voters[1].vote([0, 0, 2]), {}), (e.replaced[0], {}), ("", {}),
                          (e.voters[6].vote([0, 0, 1]), {"tracker": "00" * 32})):
        credential = json.loads(ballot or e.ballots[2])["credential"]
        e.story.submit("social.box", CONTRACT, "cast", id=e.name, box="social.box",
                       credential=credential, parts=parts(ballot),
                       **{"tracker": sha256(ballot), **claim})
    assert ask(e, "status", credential=e.voters[0].credential)["tracker"] == tracker(e.ballots[0])


def counting(e):
    e.close()
    assert ask(e, "cast", ballot=e.voters[7].vote([1, 0, 0]))["refused"] == "closed"
    assert ask(e, "cast", "energie", ballot=e.ballots[3])["tracker"] == tracker(e.ballots[3])
    pin = e.story.write("parks/ville.key.tally", sha256("another tally"))
    fails("decrypted another tally", e.trustee, "count", "ville")
    pin.unlink()
    assert e.trustee("count", "ville")["phase"] == "closed"
    assert pin.exists()
    # The third trustee passes the first one's partial decryption off as her own.
    rows = e.story.run("row", "list", CONTRACT, "message[parks,5,1]",
                       "--json", party="social.trustee")
    forged = dict(id=e.name, step=5, tool=e.status()["tool"],
                  parts=[json.loads(line)["row"]["text"] for line in rows.splitlines()])
    fails("not possible", e.story.submit, "ville.trustee", CONTRACT, "post", **forged)
    e.story.submit("social.trustee", CONTRACT, "post", **forged)
    fails("another is invalid", e.trustee, "count", "ville")
    assert e.trustee("count", "energie")["phase"] == "closed"
    status = e.trustee("count", "ville")
    assert [(o["votes"], o["wins"]) for o in status["options"]] == [(4, 1), (3, 0), (2, 1)]
    assert [ask(e, "status", credential=voter.credential)["tracker"] for voter in e.voters] == [
        *map(tracker, e.ballots), None, None]


def paper(e):
    """`exports` then shows that the archive is still the one that the trustees reported."""
    def totals(*votes):
        rows = zip((LONG_NAME, "Bäume", '"Teich; ""klein"""'), votes)
        return e.story.write("paper.csv", "Projekt;Stimmen\n" + "".join(
            f"{name};{count}\n" for name, count in rows))

    def outcome():
        return [(o["votes"], o["paper"], o["wins"], "tied" in o) for o in e.status()["options"]]

    for words, votes in (("has no row", (0, 0)), ("whole number", (0, "", 1)),
                         ("whole number", (0, -1, 1)), ("but --ballots is 3", (0, 0, 4)),
                         ("add up to 7", (3, 3, 1)), ("has to sign as well", (0, 0, 3))):
        fails(words, e.run, "enter-paper", totals(*votes), "--ballots=3", party=CLERK)
    request = e.folder / "paper.request"
    fails("", e.run, "enter-paper", totals(0, 0, 3), "--ballots=3", "--out", request, party=CLERK)
    e.story.run("request", "sign", request, "--as", OBSERVER, party=OBSERVER)
    e.story.run("submit", request, party=OBSERVER)
    assert outcome() == [(4, 0, False, False), (3, 3, True, False), (2, 0, True, False)]
    before = records(e)
    e.run("enter-paper", totals(0, 0, 3), "--ballots=3", party=CLERK)
    fails("give --reason", e.run, "enter-paper", totals(0, 0, 1), "--ballots=3", party=CLERK)
    assert records(e) == before
    e.story.run("ballot", "enter-paper", CONTRACT, e.name, totals(0, 0, 1), "--ballots=3",
                "--reason=Miscounted", "--as", CLERK, "--as", OBSERVER)
    assert outcome() == [(4, 0, True, True), (3, 1, False, True), (2, 0, True, False)]
    shown = e.run("status")
    assert re.search(r"4 +0 +4 tie .*Bäume\n +3 +1 +4 tie ", shown), shown
    assert "decides for Bäume" in shown and "Miscounted" in shown and LONG_NAME in shown, shown


def exports(e):
    part = ask(e, "archive")
    public = base64.b64decode(part["data"])
    while "cursor" in part:
        part = ask(e, "archive", "social", cursor=part["cursor"])
        public += base64.b64decode(part["data"])
    for name in INSTITUTIONS:
        path = e.folder / f"{name}.bel"
        report = json.loads(e.run("export", path, "--node", name, "--json"))
        assert [one["box"] for one in report["discarded"]] == ["social.box"] * 4
        assert path.read_bytes() == public and report["counted"] == len(VOTES)
    fails("exists", e.run, "export", path)
    recount.recount(path, [tracker(ballot) for ballot in e.ballots])
    fails("is not counted", recount.recount, path, [tracker(e.replaced[0])])


def rebuild(e, name, ballots, result=None):
    """An archive with a sound hash chain, the original tally, and other ballots or result."""
    original, folder = recount.Archive(e.folder / "ville.bel"), e.folder / name
    shutil.copytree(e.folder / "tool", folder)
    tally = original.single("EncryptedTally")["encrypted_tally"]
    for kind, *lines in (
            *(("Ballot", ballot.encode()) for ballot in ballots), ("EndBallots",),
            ("EncryptedTally", original.data[tally], *original.payloads("EncryptedTally")),
            *(("PartialDecryption", original.data[json.loads(owned)["payload"]], owned)
              for owned in original.payloads("PartialDecryption")),
            ("Result", result or original.payloads("Result")[0])):
        subprocess.run(["belenios-tool", "archive", "add-event", f"--type={kind}"], cwd=folder,
                       input=b"".join(line + b"\n" for line in lines), check=True)
    return folder / "open.bel"


def tampering(e):
    body = json.loads(e.ballots[0])
    del body["signature"]
    recount.recount(rebuild(e, "same", e.ballots), [])
    for words, *change in (
            ("verify-ballot:", "signature", [e.voters[1].sign(body), *e.ballots[1:]]),
            ("not the sum", "removed", e.ballots[1:]),
            ("not the sum", "uncounted", [*e.ballots, e.voters[7].vote([1, 0, 0])]),
            ("verify:", "result", e.ballots, b'{"result":[[3,4,2]]}')):
        fails(words, recount.recount, rebuild(e, *change), [])


def privacy(e):
    ledger = "".join(e.story.run("ledger", "watch", "--json", party=party)
                     for party in ("registre.lac", "ville.box"))
    logs = "".join(path.read_text() for path in e.story.folder.glob("**/log.txt"))
    archive = (e.folder / "ville.bel").read_text()
    enrolled = [json.loads(line)["args"]["credentials"] for line in ledger.splitlines()
                if '"credentials"' in line]
    assert enrolled == [sorted(voter.credential for voter in e.voters)]
    for secret in "Camille", "rue du Port", f"{CONTRACT}.m1", *e.codes:
        assert not re.search(f"{secret}|{secret.encode().hex()}", ledger + logs + archive), secret
    assert "127.0.0.1" not in archive
    for path in e.story.folder.glob("*/gateway/log.txt"):
        after_start = path.read_text().rpartition("listening on")[2].partition("\n")[2]
        assert not re.search(r"127\.0\.0\.1|::1|ballot-", after_start), after_start


def low_turnout(first):
    """The largest ballot, a close by the clock, and a turnout that a box has inflated."""
    story, e = first.story, Election(first.story, "board")
    e.create(story.write("board.csv", "candidate\n" + "".join(f"c{n}\n" for n in range(250))),
             "--title=Board", "--seats=250")
    codes = e.enrol(5)
    text = e.follow("keys")["text"]
    voters = [Voter(text, code) for code in codes]
    assert "tracker" in ask(e, "cast", ballot=voters[0].vote([1] * 250))
    for voter in voters[1:]:
        story.submit("social.box", CONTRACT, "cast", id=e.name, box="social.box", parts=["00"],
                     credential=voter.credential, tracker="00")
    fails("not possible", e.close)
    story.run("contract", "pause", CONTRACT)
    late = voters[0].vote([0] * 249 + [1])
    assert ask(e, "cast", ballot=late)["refused"] == "paused"
    with open(story.folder.parent / "clock", "r+") as clock:
        clock.write(str(3 * 86400))
    story.run("contract", "resume", CONTRACT, "--grace", "1h")
    assert "tracker" in ask(e, "cast", ballot=late), "the close passed in the pause"
    with open(story.folder.parent / "clock", "r+") as clock:
        clock.write(str(4 * 86400))
    wait_for(e.status, "the election closes", lambda status: status["phase"] == "closed")
    fails("the turnout is 1, below the minimum of 5", e.trustee, "count", "ville")
    story.submit([CLERK, OBSERVER], CONTRACT, "annul", id=e.name, reason="too few voters")
    assert "too few voters" in e.run("status")


def main():
    if shutil.which("belenios-tool") is None:
        print("SKIP: belenios-tool is not installed; deploy/setup installs it")
        sys.exit(77)
    with tempfile.TemporaryDirectory(prefix="concordat-ballot-") as folder:
        Path(folder, "clock").write_text("0".ljust(20))
        story = Story(ROOT / "apps/ballot/demo", Path(folder, "lab"), BUILD, [
            "--no-pages", "--head-interval-ms=100", f"--env=CLOCK={folder}/clock",
            f"--env=LD_PRELOAD={BUILD}/tests/faulty/wrong_clock.so",
            f"--env=ASAN_OPTIONS={os.environ.get('ASAN_OPTIONS', '')}:verify_asan_link_order=0"])
        try:
            found(story, public_jobs_per_s=1000)
            election = set_up(story)
            for step in (checkers_agree, voting, cheating_box, counting, paper, exports,
                         tampering, privacy, low_turnout):
                step(election)
                print(f"ok: {step.__name__}", flush=True)
        finally:
            story.lab("down")


if __name__ == "__main__":
    main()
