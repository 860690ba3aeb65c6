"""On the ledger of `deploy/demo documents`: certify and concordat-verify with the issuer's own key,
and the limits of public jobs."""
import base64
import collections
import hashlib
import http.client
import json
import os
import subprocess
import tempfile
import threading
from pathlib import Path

from harness import wait_for

from apps.common.demo import Story
from apps.documents import story as documents

ROOT = Path(__file__).resolve().parents[4]
BUILD = Path(os.environ.get("CONCORDAT_BUILD", ROOT / "build")).resolve()
REGISTER, ISSUER, TYPE = documents.REGISTER, documents.ISSUER, documents.TYPE
QUEUE = 32


def run(story, program, *arguments, code=0):
    env = dict(os.environ, CONCORDAT_PROFILE=str(story.folder / f"as-{ISSUER}/profile.json"))
    done = subprocess.run([BUILD / program, *arguments], cwd=story.folder / "permits", env=env,
                          capture_output=True, text=True)
    assert done.returncode == code, (arguments, done)
    return done.stderr if code else done.stdout


def verify(story, *arguments, code=0):
    return run(story, "verify/concordat-verify", "document", "--policy=ledger.policy", *arguments,
               code=code)


def certify(story, *arguments, code=0):
    return run(story, "cli/concordat", "document", "certify", REGISTER, *arguments, code=code)


def parts_of(story, name):
    lines = (story.folder / f"permits/{name}.certificate").read_text().splitlines()[1:]
    return {key: base64.b64decode(value) for key, value in map(str.split, lines)}


def write(story, name, parts, encoding="ascii", newline="\n"):
    lines = [f"{key} {base64.b64encode(value).decode()}" for key, value in parts.items()]
    text = newline.join(["concordat-certificate@v1", *lines])
    (story.folder / "permits" / name).write_bytes(text.encode(encoding))
    return f"--certificate={name}"


def seal_of(story, salt, name):
    content = (story.folder / "permits" / name).read_bytes()
    return hashlib.sha256(b"concordat/document/v1\n" + salt + content).hexdigest()


def offline(story):
    report = json.loads(verify(story, "valid.txt", "--json"))
    wanted = {"proved": True, "issuer": ISSUER, "type": TYPE, "id": "PC-101", "version": 2,
              "status_checked": False}
    assert wanted.items() <= report.items(), report
    assert report["expires"].endswith("-01-01"), "a new version keeps the expiry"
    assert "altered" in verify(story, "altered.txt", code=1)
    assert "not a document" in verify(story, "valid.txt", "--certificate=valid.txt", code=1)
    good, other = parts_of(story, "valid.txt"), parts_of(story, "revoked.txt")
    for encoding in ("utf-8-sig", "utf-16"):
        verify(story, "valid.txt", write(story, "mailed", good, encoding, " \r\n"))
    for key in good:
        verify(story, "valid.txt", write(story, "mixed", {**good, key: other[key]}), code=1)
    print("ok: offline, only the unchanged file with its own certificate is proved")


def unentitled(story):
    """Anybody gets a receipt for a rejected registration, and for an agreement."""
    salt = bytes(32)
    seal = seal_of(story, salt, "altered.txt")
    for kind, code, reason in (("Diplôme", 1, "rejected"), ("agreement", 0, "entitled issuer")):
        args = ["id=X", "no=1", f"type={kind}", f"seal={seal}", "since=2026-01-01"]
        run(story, "cli/concordat", "submit", REGISTER, "register", f"--as={ISSUER}",
            "--out=request", "--receipt=receipt", *(f"--arg={arg}" for arg in args), code=code)
        request, receipt = ((story.folder / "permits" / name).read_bytes()
                            for name in ("request", "receipt"))
        position = receipt.split(b"\nindex ")[1].split()[0].decode()
        outcome = story.query("request", "explain", position, party=ISSUER)["outcome"]
        parts = {"salt": salt, "request": request,
                 "outcome": json.dumps(outcome, separators=(",", ":")).encode(), "receipt": receipt}
        said = verify(story, "altered.txt", write(story, "own", parts), code=1)
        assert reason in said, said
        assert check(story, seal) == (200, {"credential": None})
    assert "not entitled" in certify(story, "altered.txt", "--type=Diplôme", "--out=no", code=1)
    assert not list(story.folder.glob("permits/no*"))
    print("ok: neither a rejected registration nor an agreement passes for a certificate")


def interrupted(story):
    assert "not overwritten" in certify(story, "valid.txt", f"--type={TYPE}", code=2)
    taken = certify(story, "valid.txt", f"--type={TYPE}", "--id=PC-101", "--out=taken", code=1)
    assert "use another --id" in taken and "another issuer" in taken, taken
    good = parts_of(story, "valid.txt")
    pending = write(story, "again.pending", {key: good[key] for key in ("salt", "request")})
    assert "incomplete" in verify(story, "valid.txt", pending, code=1)
    assert "has changed" in certify(story, "altered.txt", f"--type={TYPE}", "--out=again", code=2)
    made = json.loads(certify(story, "valid.txt", f"--type={TYPE}", "--out=again", "--json"))
    assert (made["id"], made["version"]) == ("PC-101", 2), made
    verify(story, "valid.txt", "--certificate=again")
    print("ok: an interrupted certify resumes its request")


def post(story, job, options, **headers):
    link = http.client.HTTPConnection("127.0.0.1", story.url().rpartition(":")[2], timeout=300)
    try:
        link.request("POST", f"/desk/{job}", json.dumps({"options": options}),
                     {"content-type": "application/json", **headers})
        response = link.getresponse()
        return response.status, json.load(response)
    finally:
        link.close()


def check(story, seal, contract=REGISTER, **headers):
    return post(story, "document-status", {"contract": contract, "seal": seal}, **headers)


def limits(story, seal):
    assert check(story, "0" * 1024)[0] == 413
    assert check(story, "--local")[0] == 400
    assert check(story, seal, "mandats.lac")[0] == 400
    assert post(story, "credential", {})[0] == post(story, "simulate", {})[0] == 404
    wait_for(lambda: {check(story, "")[1]["reason"] for _ in range(25)}, "the rate limit",
             lambda reasons: "RATE_LIMITED" in reasons)
    print("ok: public jobs are limited in size, rate and contract")


def overload(story, seal):
    story.configure_gateway(public_jobs_per_s=100000)
    token = (story.folder / "gateway.token").read_text().strip()
    answers, stop = [], threading.Event()

    def keep_asking():
        while not stop.wait(0.05):
            status, answer = check(story, seal)
            answers.append(answer.get("reason", status))

    crowd = [threading.Thread(target=keep_asking, daemon=True) for _ in range(QUEUE + 2)]
    for thread in crowd:
        thread.start()
    wait_for(lambda: answers, "a full queue", lambda reasons: "BUSY" in reasons)
    overtaken = []
    for _ in range(3):
        before = answers.count(200)
        status, work = post(story, "proposal", {"number": "1"}, authorization=f"Bearer {token}")
        overtaken.append(answers.count(200) - before)
        assert status == 200, work
    stop.set()
    for thread in crowd:
        thread.join()
    assert min(overtaken) < QUEUE / 2, f"signed-in jobs waited for {overtaken} public ones"
    assert set(answers) == {200, "BUSY"}, collections.Counter(answers)
    print(f"ok: with the public queue full, {overtaken} of its jobs end during a signed-in job")


def no_answer(story, seal):
    assert check(story, seal, **{"connect-timeout-ms": "1"})[0] == 504
    assert check(story, seal)[1]["credential"].endswith("~")
    story.submit(documents.AUTHORITIES, REGISTER, "appoint", task="check", who="ville.checker",
                 until="2026-01-01")
    assert check(story, seal)[0] == 503
    log = (story.folder / "ville/gateway/log.txt").read_text()
    assert "not appointed" in log and seal not in log, log
    print("ok: a gateway that is no longer appointed gives no answer, and logs why")


def paused(story, seal):
    story.submit(documents.AUTHORITIES, REGISTER, "appoint", task="check", who="ville.checker",
                 until=f"{story.today().year + 1}-12-31")
    story.run("contract", "pause", REGISTER)
    assert check(story, seal)[0] == 503
    story.run("contract", "resume", REGISTER, "--grace", "0")
    assert check(story, seal)[1]["credential"].endswith("~")
    print("ok: a paused register gives no answer, instead of calling a document invalid")


def main():
    with tempfile.TemporaryDirectory(prefix="concordat-checks-") as folder:
        story = Story(ROOT / "apps/documents/demo", Path(folder, "lab"), BUILD,
                      ["--no-pages", "--head-interval-ms=100"])
        try:
            documents.set_up(story)
            seal = seal_of(story, parts_of(story, "valid.txt")["salt"], "valid.txt")
            for step in (offline, unentitled, interrupted):
                step(story)
            for step in (limits, overload, no_answer, paused):
                step(story, seal)
        finally:
            story.lab("down")


if __name__ == "__main__":
    main()
