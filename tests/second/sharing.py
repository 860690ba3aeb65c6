"""The arithmetic of apportion and clear (docs/reference/language/, 7.1, 7.2)."""

from faults import Fault, checked

Order = tuple[int, int]  # quantity, price


def apportion(total: int, weights: list[int]) -> list[int]:
    if min([total, *weights]) < 0:
        raise Fault("negative")
    whole = checked(sum(weights), 128)
    if total == 0:
        return [0] * len(weights)
    if whole == 0:
        raise Fault("weights")
    shares = [checked(total * weight, 128) // whole for weight in weights]
    ranking = sorted(range(len(weights)), key=lambda i: -(total * weights[i] % whole))
    for i in ranking[: total - sum(shares)]:
        shares[i] += 1
    return shares


def clear(bids: list[Order], offers: list[Order]) -> tuple[int | None, list[int], list[int]]:
    if any(quantity < 0 for quantity, _ in bids + offers):
        raise Fault("negative")
    buyers = sorted((i for i, o in enumerate(bids) if o[0]), key=lambda i: -bids[i][1])
    sellers = sorted((j for j, o in enumerate(offers) if o[0]), key=lambda j: offers[j][1])
    bought, sold = [0] * len(bids), [0] * len(offers)
    last = None
    while buyers and sellers and bids[buyers[0]][1] >= offers[sellers[0]][1]:
        i, j = buyers[0], sellers[0]
        traded = min(bids[i][0] - bought[i], offers[j][0] - sold[j])
        bought[i] += traded
        sold[j] += traded
        last = bids[i][1], offers[j][1]
        if bought[i] == bids[i][0]:
            buyers.pop(0)
        if sold[j] == offers[j][0]:
            sellers.pop(0)
    if last is None:
        return None, bought, sold
    lower = max([last[1]] + [bids[i][1] for i in buyers[:1]])
    upper = min([last[0]] + [offers[j][1] for j in sellers[:1]])
    return (lower + upper) // 2, bought, sold
