"""Pedestrian counters order shuttles: from MQTT messages to a contractor's webhook.

Two places get crowded. The budget covers one order; the other waits for two people's approval.
The broker, the bridge and the receiver stop once the readings are in.
"""
import contextlib
import importlib.util
import json
import os
import sys
import time

from apps.common.demo import ROOT, Story, execute, main
from apps.sensors.services import Broker, Process, Receiver, wait_for

SYSTEM_PYTHON = "/usr/bin/python3"  # deploy/setup installs the bridge's libraries for it
CONTRACT = "capteurs.annecy"
CITY, DEPUTY = "annecy.voirie", "annecy.controle"
GATEWAY, CONTRACTOR = "annecy.passerelle", "navettes.lac"
INTERVAL_SECONDS = 900
COUNTS = {"plage": [12, 25, 48, 71, 86, 104, 118, 97, 76, 58, 44, 31],
          "pont": [8, 14, 19, 33, 41, 56, 64, 73, 85, 79, 96, 112],
          "gare": [22, 35, 28, 41, 37, 30, 26, 33, 45, 38, 29, 24]}


def readings() -> list[tuple[str, bytes]]:
    now = int(time.time()) // INTERVAL_SECONDS
    return [(f"annecy/{place}/comptage", json.dumps({
        "trame": number, "heure": (now - len(counts) + number) * INTERVAL_SECONDS,
        "mesure": {"passages": count}}).encode())
        for place, counts in COUNTS.items() for number, count in enumerate(counts, 1)]


def run_bridge(story: Story, running: contextlib.ExitStack) -> None:
    story.step(f"Start a broker, a receiver and the bridge, with {story.files / 'bridge.yaml'}")
    broker, receiver = Broker(story.folder), Receiver(story.folder / "webhook.secret")
    config = story.write("bridge.yaml", (story.files / "bridge.yaml").read_text(encoding="utf-8")
                         .replace(":1883", f":{broker.port}").replace(":8080", f":{receiver.port}"))
    wheel = execute(ROOT / "clients/python/build", story.folder).strip()
    bridge = Process(story.folder / "bridge.log", sys.executable, "-m", "concordat", "bridge",
                     config, "--verbose", PYTHONPATH=wheel)
    receiver.start()
    running.callback(receiver.stop)
    for process in broker, bridge:
        running.callback(process.stop)
        process.start()
    bridge.wait_log("subscribed")
    messages = readings()
    story.step(f"Publish {len(messages)} readings such as {messages[0][1].decode()}")
    broker.publish(messages)
    bridge.wait_log(" message on ", len(messages))
    wait_for("the webhook", lambda: receiver.orders)
    story.facts["orders"] = orders = list(receiver.orders.values())
    story.step(f"The contractor received {json.dumps(orders[0])}")


def set_up(story: Story) -> None:
    story.found("Europe/Paris")
    story.register(CITY, DEPUTY, GATEWAY, CONTRACTOR)
    story.deploy("trigger")
    story.store_list(CONTRACT, CITY, story.files / "people.csv")
    story.submit(CITY, CONTRACT, "fund_budget", amount="200 EUR", ref="D-12")
    for place in COUNTS:
        story.submit(CITY, CONTRACT, "install", id=f"capteur.{place}", gateway=GATEWAY,
                     contractor=CONTRACTOR, most=2000, every=INTERVAL_SECONDS)
    with contextlib.ExitStack() as running:
        run_bridge(story, running)
    story.invite("operator", CITY, hint="adds to the budget, and decides on the held order")
    story.invite("deputy", DEPUTY, hint="co-signs the operator's decision on the held order")
    story.invite("gateway", GATEWAY, hint="sees the readings that its three sensors have sent")
    story.invite("contractor", CONTRACTOR, hint="sees its orders and what the city owes for them")


if __name__ == "__main__":
    if not all(map(importlib.util.find_spec, ("paho", "grpc", "yaml"))):
        if sys.executable == SYSTEM_PYTHON:
            sys.exit("demo: the bridge's libraries are missing; run deploy/setup --demo")
        os.execv(SYSTEM_PYTHON, [SYSTEM_PYTHON, "-B", *sys.argv])
    main(set_up, __doc__)
