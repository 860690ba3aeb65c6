"""A cooperative's members trade solar energy by the quarter-hour, and vote on a motion.

The first auction closes within 35 minutes, and its price then appears on the traders' pages.
"""
import datetime
import hashlib
import json
import time

from apps.common.demo import Story, main

MARKET, VOTES = "marche.canal", "votes.canal"
OPERATOR, ROLL, OBSERVER = "canal.bureau", "canal.liste", "canal.controle"
HOUSEHOLD, SCHOOL, BAKERY = MEMBERS = ("canal.m1", "canal.m2", "canal.m3")
QUARTER_HOUR = 900
OPEN_SLOTS = 48
QUESTION = "Faut-il acheter une batterie commune ?"
WORDING = ("La coopérative installe une batterie de 40 kWh à l’école Jules-Verne.\n"
           "La dépense, prise sur les réserves, est plafonnée à 18 000 €.")


def timestamp(seconds: int) -> str:
    moment = datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc)
    return moment.strftime("%Y-%m-%dT%H:%M:%SZ")


def submit_all(story: Story, party: str, event: str, rows: list[dict[str, str]]) -> None:
    path = story.write("events.jsonl", "".join(json.dumps({"args": row}) + "\n" for row in rows))
    story.run("submit", MARKET, event, "--events", path, "--as", party, party=party)


def open_market(story: Story) -> None:
    story.step("Admit three members, open twelve hours, and place the first orders")
    submit_all(story, OPERATOR, "admit", [{"who": who} for who in MEMBERS])
    submit_all(story, OPERATOR, "pay_in",
               [{"who": who, "amount": "50 EUR", "ref": who} for who in (HOUSEHOLD, BAKERY)])
    first = (int(time.time()) + 50 * 60) // QUARTER_HOUR * QUARTER_HOUR
    starts = [timestamp(first + index * QUARTER_HOUR) for index in range(OPEN_SLOTS)]
    submit_all(story, OPERATOR, "open", [{"start": start} for start in starts])
    submit_all(story, SCHOOL, "sell",
               [{"start": start, "energy": "6 kWh", "limit": f"0.{10 + index % 5} EUR/kWh"}
                for index, start in enumerate(starts)])
    submit_all(story, BAKERY, "buy",
               [{"start": start, "energy": "2 kWh", "limit": "0.18 EUR/kWh"} for start in starts])
    story.facts["slots"] = starts


def put_motion(story: Story) -> None:
    story.step("Put a motion; voting opens in a minute")
    now = int(time.time())
    story.submit(OPERATOR, VOTES, "put", id="batterie", question=QUESTION, wording=WORDING,
                 text=hashlib.sha256(f"{QUESTION}\n{WORDING}".encode()).hexdigest(),
                 opens=timestamp(now + 60), closes=timestamp(now + 2 * 3600),
                 quorum=2, majority="simple")
    story.submit(ROLL, VOTES, "freeze", id="batterie", voters=[{"who": who} for who in MEMBERS])


def set_up(story: Story) -> None:
    story.found("Europe/Paris", invitations=[f"{MARKET}=canal."])
    story.register(OPERATOR, ROLL, OBSERVER, *MEMBERS)
    story.deploy("market")
    story.deploy("vote")
    for contract in (MARKET, VOTES):
        story.store_list(contract, OPERATOR, story.files / "people.csv")
    open_market(story)
    put_motion(story)
    story.invite("buyer", HOUSEHOLD, hint="bids for the coming hours, and votes on the motion")
    story.invite("seller", SCHOOL, hint="offers solar energy, and sees each auction's price")
    story.invite("operator", OPERATOR, hint="admits members, books deposits and opens auctions")


if __name__ == "__main__":
    main(set_up, __doc__)
