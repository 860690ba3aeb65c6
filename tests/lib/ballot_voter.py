"""A fast voter for tests and benchmarks, who can also cheat. It shares no code with the booth."""
import base64
import ctypes
import ctypes.util
import hashlib
import json
import secrets

ORDER = 2**252 + 27742317777372353535851937790883648493
IDENTITY = (1).to_bytes(32, "little")
OF_ORDER_TWO = (2**255 - 20).to_bytes(32, "little")
SODIUM = ctypes.CDLL(ctypes.util.find_library("sodium"))
assert SODIUM.sodium_init() >= 0


def call(function, *arguments):
    out = ctypes.create_string_buffer(32)
    assert function(out, *arguments) == 0
    return out.raw


def times(n, point=None):
    if n % ORDER == 0:
        return IDENTITY
    scalar = (n % ORDER).to_bytes(32, "little")
    if point is None:
        return call(SODIUM.crypto_scalarmult_ed25519_base_noclamp, scalar)
    return call(SODIUM.crypto_scalarmult_ed25519_noclamp, scalar, point)


def add(a, b):
    return a if b == IDENTITY else call(SODIUM.crypto_core_ed25519_add, a, b)


def text(*points):
    return ",".join(point[::-1].hex() for point in points)


def compact(value):
    return json.dumps(value, separators=(",", ":"))


def sha256(message):
    return hashlib.sha256(message.encode()).hexdigest()


def tracker(message):
    return base64.b64encode(bytes.fromhex(sha256(message))).decode().rstrip("=")


def proof(challenge, response):
    return {"challenge": str(challenge % ORDER), "response": str(response % ORDER)}


class Voter:
    def __init__(self, election, code):
        self.election, self.fingerprint = json.loads(election), tracker(election)
        self.key = bytes.fromhex(self.election["public_key"])[::-1]
        self.secret = int("".join(sha256(f"derive_credential|{self.election['uuid']}|{i}|{code}")
                                  for i in (0, 1)), 16)
        self.credential = text(times(self.secret))

    def challenge(self):
        return secrets.randbelow(ORDER)

    def commit(self, value, nonce):
        return times(nonce), add(times(nonce, self.key), times(value))

    def encrypt(self, value, nonce):
        return self.commit(value, nonce)

    def prove(self, context, pair, value, nonce, allowed):
        cases = {m: [self.challenge(), secrets.randbelow(ORDER)] for m in allowed}
        commitments = [p for m, (c, w) in cases.items() for p in self.commit((value - m) * c, w)]
        total = int(sha256(f"prove|{self.fingerprint}|{self.credential}{context}|{text(*pair)}|"
                           f"{text(*commitments)}"), 16)
        cases.get(value, cases[allowed[0]])[0] += total - sum(c for c, _ in cases.values())
        return [proof(c, w - nonce * c) for c, w in cases.values()]

    def body(self, values, nonces=None):
        question = self.election["questions"][0]
        nonces = nonces or [secrets.randbelow(ORDER) for _ in values]
        pairs = list(map(self.encrypt, values, nonces))
        total = sum(values), sum(nonces)
        answer = {
            "choices": [{"alpha": text(a), "beta": text(b)} for a, b in pairs],
            "individual_proofs": [self.prove("", *one, (0, 1))
                                  for one in zip(pairs, values, nonces)],
            "overall_proof": self.prove("|" + text(*sum(pairs, ())), self.encrypt(*total), *total,
                                        range(question["min"], question["max"] + 1))}
        return {"election_uuid": self.election["uuid"], "election_hash": self.fingerprint,
                "credential": self.credential, "answers": [answer]}

    def sign(self, body):
        signed, nonce = tracker(compact(body)), secrets.randbelow(ORDER)
        challenge = int(sha256(f"sig|{signed}|{text(times(nonce))}"), 16)
        return compact({**body, "signature": {
            "hash": signed, "proof": proof(challenge, nonce - self.secret * challenge)}})

    def vote(self, values):
        return self.sign(self.body(values))
