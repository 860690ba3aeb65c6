"""Changes the configuration of a lab's node, and restarts it."""
from district import patiently


def restart(d, name, number, meanwhile):
    d.bench.kill(name, number)
    meanwhile()
    d.bench.start(name)
    patiently(d.certified(name, "ville", "client"), "Contracts/List")


def append(path, text):
    with open(path, "a", encoding="utf-8") as f:
        f.write(text)
