"""A request of two parties goes around as a file: sent too early, or with a signature less, nothing
is entered; with both it is accepted."""
import json
import os

import harness
import lab_client
from harness import check, equal
from party_keys import register

OFFICE, CITY = "zorgkantoor.midden", "gemeente.dam"


def one_less(bench, path):
    """What whoever carries the file could send: the same body with either signature alone."""
    access = lab_client.Access(bench.lab.folder, bench.folder)
    line = lab_client.Line(access, bench.nodes[0])
    for without in (0, 1):
        with open(path, "rb") as f:
            envelope = access.ledger.Envelope.FromString(f.read())
        check(len(envelope.signatures) == 2, "two have signed")
        del envelope.signatures[without]
        try:
            line.submit(envelope.SerializeToString(), 20)
        except lab_client.Refused as error:
            check(error.reason == "NOT_A_SIGNER", f"with one of them it is refused: {error}")
        else:
            raise AssertionError("it was entered with one signature of two")


def unnamed(bench, named):
    """A request that does not name its signers, as at level 1, is not spent either."""
    path, size = os.path.join(bench.folder, "unnamed"), bench.size()
    messages = lab_client.Access(bench.lab.folder, bench.folder).ledger
    with open(named, "rb") as f:
        body = messages.Body.FromString(messages.Envelope.FromString(f.read()).body)
    del body.signers[:]
    body.request_id = os.urandom(16)
    with open(path, "wb") as f:
        f.write(body.SerializeToString())
    bench.run("request", "sign", path, "--as", OFFICE)
    early = bench.run("submit", path, code=1)
    check(f"can still sign: {CITY}" in early.stdout, early.stdout.strip())
    equal(bench.size(), size, "nothing is recorded")
    bench.run("request", "sign", path, "--as", CITY)
    check("not signed" not in bench.run("submit", path, code=(0, 1)).stdout, "then it is judged")
    equal(bench.size(), size + 1, "and recorded")


def main(bench, args):
    """Office and city sign a holiday together."""
    del args
    bench.up(3)
    register(bench, OFFICE, "social")
    register(bench, CITY, "ville")
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "care-office.rules"))
    path = os.path.join(bench.folder, "request")
    holiday = ("submit", "care.office", "set_holiday", "--as", OFFICE, "--arg",
               "free_day=2099-05-05", "--arg", "name=liberation")
    alone = bench.run(*holiday, code=(1, 2))
    check(CITY in alone.stderr and "--out" in alone.stderr,
          f"who sends it alone is told what to do: {alone.stderr.strip()}")
    early = bench.run(*holiday, "--out", path, code=1)
    check(f"waits for the signature of {CITY}" in early.stdout, early.stdout.strip())
    again = bench.run("submit", path, code=(1, 2))
    check("NOT_A_SIGNER" in again.stderr, "sent too early it is refused")
    check("signatures: 1 of 2 needed" in bench.run("request", "sign", path).stderr,
          "the file tells how many must sign")
    [shown] = json.loads(bench.run("request", "sign", path, "--as", CITY).stdout)["events"]
    equal(shown["arguments"], {"free_day": "2099-05-05", "name": "liberation"},
          "the second signer sees every argument")
    one_less(bench, path)
    done = bench.run("submit", path)
    check("accepted" in done.stdout, "and with both signatures it is accepted")
    unnamed(bench, path)


if __name__ == "__main__":
    harness.main(main)
