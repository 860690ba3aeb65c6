"""What parties and meters are called in files and on the ledger."""
import hashlib

from energy.facts import ROOFS

CONTRACT, MANAGER = "solar.au", "au.office"
ORGANISER, SUPPLIER, TAX_OFFICE = "organiser", "supplier", "tax office"
ROLE_NAMES = {ORGANISER: MANAGER, SUPPLIER: "au.supplier", TAX_OFFICE: "au.tax"}
RECORDED_NAMES = {}  # of the meters that are admitted, by their names in the member list


def ledger_name(party):
    return ROLE_NAMES.get(party, f"{CONTRACT}.m{party}")


def party_of(name):
    roles = {ledger: role for role, ledger in ROLE_NAMES.items()}
    return roles[name] if name in roles else int(name.removeprefix(f"{CONTRACT}.m"))


def meter_id(number):
    return f"AT00999900000{number:020}"


def learn(rows):
    """Takes the rows of `listed_as`."""
    RECORDED_NAMES.clear()
    RECORDED_NAMES.update({row["name"]: meter for (_, meter), row in rows})


def meter_name(meter):
    """Of a (member, number, site). The order of the names decides who gets an odd mWh."""
    member, number, site = meter
    hashed = ledger_name(member) + (">" if site in ROOFS else "<") + meter_id(number).lower()
    listed = f"{ledger_name(member)}.{hashlib.sha256(hashed.encode()).hexdigest()[:6]}"
    return RECORDED_NAMES.get(listed, listed)


def owner_of(meter):
    return party_of(meter.rpartition(".")[0])
