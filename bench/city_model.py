"""The inputs of the city benchmark, and the results that they must give.

Everything is a function of an index, so a million residents take no memory. The results are
computed in integers from the contracts' clauses, without any of the product's code.
"""
from collections import Counter
from dataclasses import dataclass

MEMBERS, PRODUCERS, SLOTS = 30, 3, 96  # of each community, which settles one day
REMINDER_CENTS = 800
BUDGET_LEFT_CENTS = 1876500 - 2 * 2317  # after one claim of two hours


@dataclass(frozen=True)
class Size:
    residents: int
    bills: int
    communities: int
    budgets: int
    payers: int

    @staticmethod
    def at(scale: float) -> "Size":
        return Size(*(max(1, round(n * scale)) for n in (1_000_000, 500_000, 200, 5000, 10_000)))


def resident(i: int) -> str:
    """Multiplying by an odd number permutes the names, so they do not arrive in key order."""
    return f"r{i * 2654435761 % 2**32:08x}"


def euros(cents: int) -> str:
    return f"{cents // 100}.{cents % 100:02} EUR"


def half_up(numerator: int, denominator: int) -> int:
    return (2 * numerator + denominator) // (2 * denominator)


def bill(i: int) -> str:
    return f"T{i:07}"


def tax_base(i: int) -> int:
    return 1_000_000 + i * 7919 % 9_000_000


def tax(i: int) -> int:
    """1.25 % of the base above 500 EUR, in cents."""
    return half_up((tax_base(i) - 50_000) * 125, 10_000)


def pays_in_time(i: int) -> bool:
    return i % 10 == 0


def readings(community: int, slot: int) -> tuple[dict[str, int], dict[str, int]]:
    """Production and consumption in Wh, by meter in key order."""
    first = community * (PRODUCERS + MEMBERS)
    meters = sorted(resident(first + i) for i in range(PRODUCERS + MEMBERS))
    sun = max(0, 24 - abs(slot - 48))
    return ({m: sun * (90 + 17 * i) for i, m in enumerate(meters[:PRODUCERS])},
            {m: 20 + (community + 37 * slot + 101 * i) % 300
             for i, m in enumerate(meters[PRODUCERS:])})


def apportion(total: int, weights: dict[str, int]) -> dict[str, int]:
    """Largest remainders; the earlier key wins a tie."""
    whole = sum(weights.values()) or 1
    shares = {key: total * weight // whole for key, weight in weights.items()}
    ranked = sorted(weights, key=lambda key: -(total * weights[key] % whole))
    for key in ranked[:total - sum(shares.values())]:
        shares[key] += 1
    return shares


def energy_wallets(community: int) -> Counter[str]:
    """Each member's balance in cents: 0.12 EUR/kWh, a fee of 0.005 EUR/kWh, and 20 % VAT."""
    supplied: Counter[tuple[str, str]] = Counter()  # mWh
    for slot in range(SLOTS):
        made, used = readings(community, slot)
        local = 1000 * min(sum(made.values()), sum(used.values()))
        lacking = apportion(local, used)
        for producer, sold in apportion(local, made).items():
            for member, part in apportion(sold, lacking).items():
                lacking[member] -= part
                supplied[producer, member] += part
    wallets: Counter[str] = Counter()
    for (_, member), energy in supplied.items():
        net = half_up(12 * energy, 10**6) + half_up(energy, 2 * 10**6)
        wallets[member] -= net + half_up(net, 5)
    return wallets
