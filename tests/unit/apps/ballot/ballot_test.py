"""ballot_test.py DRIVER: apps/ballot/format against a voter that shares no code with it."""
import hashlib
import io
import json
import random
import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[3] / "lib"))
from ballot_voter import (IDENTITY, OF_ORDER_TWO, ORDER, Voter, add, compact,  # noqa: E402
                          sha256, text, times)

DRIVER = sys.argv.pop(1)
SECRET_KEY = 123456789
ELECTION = {"uuid": "u", "public_key": text(times(SECRET_KEY)), "questions": [{"min": 1, "max": 2}]}
ANN, BOB = (Voter(compact(ELECTION), code) for code in ("ann", "bob"))
WRONG_SIGNATURE = "the ballot's signature is wrong"


def run(*words):
    return subprocess.run([DRIVER, *words], capture_output=True, check=True)


def point(digits):
    return bytes.fromhex(digits)[::-1]


def tally(*ballots):
    done = run("tally", ELECTION["uuid"], ELECTION["public_key"], ANN.fingerprint, *ballots)
    *verdicts, encrypted = done.stdout.decode().splitlines()
    return verdicts, json.loads(encrypted)[0]


def decrypt(choice):
    mask = times(SECRET_KEY, point(choice["alpha"]))
    return [add(mask, times(votes)) for votes in range(5)].index(point(choice["beta"]))


class Ballots(unittest.TestCase):
    def setUp(self):
        self.enterContext(mock.patch("secrets.randbelow", random.Random(1).randrange))

    def refused(self, ballot, reason):
        [verdict], _ = tally(ballot)
        self.assertIn(reason, verdict)

    def test_the_last_ballot_of_each_voter_counts(self):
        verdicts, sums = tally(ANN.vote([0, 0, 1]), BOB.vote([1, 1, 0]), ANN.vote([1, 0, 0]))
        self.assertEqual(verdicts, ["valid"] * 3)
        self.assertEqual(list(map(decrypt, sums)), [2, 1, 0])

    def test_a_signature_does_not_cover_another_vote(self):
        """Anybody can make an answer with valid proofs for her public credential."""
        signature = json.loads(ANN.vote([1, 0, 0]))["signature"]
        self.refused(compact(ANN.body([0, 1, 0]) | {"signature": signature}), WRONG_SIGNATURE)

    def test_only_the_voter_can_sign(self):
        self.refused(BOB.sign(ANN.body([1, 0, 0])), WRONG_SIGNATURE)

    def test_another_voters_answer_cannot_be_copied(self):
        self.refused(BOB.sign(ANN.body([1, 0, 0]) | {"credential": BOB.credential}), "not proved")

    def test_the_number_of_choices_is_proved(self):
        self.refused(ANN.vote([0, 2, 0]), "choice 2 is not proved to be 0 or 1")
        self.refused(ANN.vote([1, 1, -1]), "choice 3 is not proved to be 0 or 1")
        for votes in [0, 0, 0], [1, 1, 1]:
            self.refused(ANN.vote(votes), "not proved to have 1 to 2 choices")

    def test_a_ballot_is_for_one_election(self):
        for field in "election_uuid", "election_hash":
            self.refused(ANN.sign(ANN.body([1, 0, 0]) | {field: "other"}), "another election")

    def test_points_have_prime_order(self):
        for outside in IDENTITY, OF_ORDER_TWO, add(times(5), OF_ORDER_TWO):
            body = ANN.body([1, 0, 0])
            body["answers"][0]["choices"][0]["alpha"] = text(outside)
            self.refused(ANN.sign(body), "outside the group")

    def test_a_ballot_has_one_spelling(self):
        ballot = ANN.vote([1, 0, 0])
        for other in ("", ballot[:-1], ballot + " ", json.dumps(json.loads(ballot)),
                      ballot.replace(ANN.credential, ANN.credential.upper())):
            self.refused(other, "malformed")
        response = json.loads(ballot)["signature"]["proof"]["response"]
        for other in "0" + response, str(int(response) + ORDER):
            self.refused(ballot.replace(response, other), WRONG_SIGNATURE)

    def test_a_code_gives_the_voters_credential(self):
        code, credential = run("code", ELECTION["uuid"]).stdout.decode().split()
        self.assertRegex(code, "^X{5}-X{6}-X{5}-X{6}$".replace("X", "[1-9A-HJ-NP-Za-km-z]"))
        self.assertEqual(credential, Voter(compact(ELECTION), code).credential)
        self.assertNotIn(code, run("code", ELECTION["uuid"]).stdout.decode())


class Options(unittest.TestCase):
    def read(self, content, *budget):
        with tempfile.NamedTemporaryFile(suffix=".csv", buffering=0) as file:
            file.write(content.encode())
            return run("options", file.name, *budget).stdout.decode()

    def test_costs_are_in_hundredths(self):
        self.assertEqual(
            json.loads(self.read("Projet;Coût\nBancs;1 200,50\nArbres;80\n", "5000 EUR")),
            {"budget": 500000, "currency": "EUR", "options": [
                {"no": 0, "name": "Bancs", "cost": 120050},
                {"no": 1, "name": "Arbres", "cost": 8000}]})

    def test_a_candidate_takes_one_seat(self):
        self.assertEqual(json.loads(self.read("name,description\nAnn,Baker\n"))["options"],
                         [{"no": 0, "name": "Ann", "cost": 1, "about": "Baker"}])

    def test_long_names_are_kept_whole_and_shortened_apart(self):
        names = ["ż" * 100, "ż" * 100 + "a", "ż" * 1000]
        read = json.loads(self.read("\n".join(["name", *names])))
        self.assertEqual([one["name"] for one in read["options"]],
                         [names[0], "ż" * 95 + "… (2)", "ż" * 95 + "… (3)"])
        self.assertEqual(read["full_names"], [{"no": no, "text": names[no]} for no in (1, 2)])
        self.assertIn("1 to 2000 bytes", self.read("name\n" + "x" * 2001))

    def test_further_columns_and_their_values_need_an_answer(self):
        self.assertIn("'Status' is not read", self.read("name,Status\nAnn,ingetrokken\n"))
        self.assertIn("'Stage=open'", self.read("name,Stage\nAnn,admitted\nBob,open\n"))
        read = json.loads(self.read("name,Stage\nAnn,withdrawn\nBob,admitted\n"))
        self.assertEqual(read["options"], [{"no": 0, "name": "Bob", "cost": 1}])

    def test_faults_are_named(self):
        self.assertIn("two options have this name", self.read("name\nAnn\nAnn\n"))
        self.assertIn("go together", self.read("name,cost\nBenches,12\n"))
        self.assertIn("expected an amount", self.read("name,cost\nBenches,12 CHF\n", "50 EUR"))
        self.assertIn("not 251", self.read("name\n" + "".join(f"n{i}\n" for i in range(251))))


class Archives(unittest.TestCase):
    def test_events_form_a_chain_of_named_members(self):
        ballots = ["b" * size for size in (511, 512, 513)]  # around a tar block
        done = run("archive", *ballots)
        self.assertEqual(done.stderr.decode(), hashlib.sha256(done.stdout).hexdigest())
        with tarfile.open(fileobj=io.BytesIO(done.stdout)) as tar:
            _header, *members = [(m.name, tar.extractfile(m).read().decode()) for m in tar]
        events, parent = [], None
        for name, content in members:
            self.assertEqual(name.split(".")[0], sha256(content))
            if ".event." in name:
                event = json.loads(content)
                self.assertEqual((event.get("parent"), event["height"]), (parent, len(events)))
                events.append(event)
                parent = sha256(content)
        self.assertEqual([event["type"] for event in events], [
            "Setup", *["Ballot"] * 3, "EndBallots", "EncryptedTally", "PartialDecryption",
            "Result"])
        self.assertEqual([event["payload"] for event in events[1:4]], list(map(sha256, ballots)))


if __name__ == "__main__":
    unittest.main()
