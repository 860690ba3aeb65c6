"""Who gets how much of a quarter-hour's production, and from whom, by the manual's rules.

Energy is in mWh. A meter is a (member, number, site), and dictionaries are in the order of the
meters' names.
"""
import collections

from energy.facts import ROOFS

WHOLE = 10**6  # shares are in millionths

# `parts` has (meter, share, rank) for each meter with either.
Key = collections.namedtuple("Key", "parts rounds")
DEFAULT_KEY = Key((), None)
# `metered` and `shared` are by meter, and `bought` by (flat, roof).
Flow = collections.namedtuple("Flow", "metered shared bought")


def apportion(total, weights):
    """By largest remainders; the earlier key wins a tie."""
    whole = sum(weights.values()) or 1
    shares = {key: total * weight // whole for key, weight in weights.items()}
    by_remainder = sorted(weights, key=lambda key: -(total * weights[key] % whole))
    for key in by_remainder[:total - sum(shares.values())]:
        shares[key] += 1
    return shares


def by_key(production, used, key):
    shares = {meter: share for meter, share, _ in key.parts if share is not None}
    ranks = {meter: rank for meter, _, rank in key.parts if rank}
    got = dict.fromkeys(used, 0)
    for _ in range(key.rounds if shares else 0):
        left = production - sum(got.values())
        got = {meter: min(used[meter], got[meter] + left * shares.get(meter, 0) // WHOLE)
               for meter in used}
    for rank in sorted(set(ranks.values())) + [None] * (not shares):
        lack = {meter: used[meter] - got[meter] for meter in used if ranks.get(meter) == rank}
        offered = min(production - sum(got.values()), sum(lack.values()))
        for meter, part in apportion(offered, lack).items():
            got[meter] += part
    return got


def pairs(got, supplied, made):
    """Roofs sell the consumers' total, even if the grid operator's two totals differ."""
    weights = next(w for w in (supplied, made, dict.fromkeys(made, 1)) if any(w.values()))
    left, bought = apportion(sum(got.values()), weights), {}
    for flat, share in got.items():
        for roof, part in apportion(share, left).items():
            bought[flat, roof] = part
            left[roof] -= part
    return bought


def flow(metered, allocated, key):
    """`allocated` has the grid operator's shares, if it states any."""
    made = {meter: mwh for meter, mwh in metered.items() if meter[2] in ROOFS}
    used = {meter: mwh for meter, mwh in metered.items() if meter not in made}
    production = sum(made.values())
    got = {m: allocated[m] for m in used} if allocated else by_key(production, used, key)
    supplied = ({meter: allocated[meter] for meter in made if meter in allocated}
                or apportion(min(sum(got.values()), production), made))
    return Flow(metered, got | supplied, pairs(got, supplied, made))
