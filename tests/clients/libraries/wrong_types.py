"""wrong_types.py PROFILE: gives each parameter of each public method values of every other type."""
import dataclasses
import inspect
import sys
from collections.abc import Iterator

import concordat as c

C, PARTY, KEY = "harbour.dues", "pmo.roquefort", "parties/pmo.roquefort.key"
WRONG = [None, 5, 1.5, True, "x", b"x", object(), [None], [[5]], [[C, 5]], {5: 5}, len]
ledger = c.Ledger(sys.argv[1], as_=PARTY)
request, signer = ledger.prepare(C, "ring"), c.KeyFile(PARTY, KEY)
GOOD = {"contract": C, "event": "ring", "events": [c.Event(C, "ring")],
        "saved": request.bytes, "id": "none", "family": "port", "table": "berth",
        "accounts": [(C, "port")], "method": "Operator/Status", "signer": signer, "party": PARTY,
        "path": KEY, "message": b"", "ns": 1, "count": "1 EUR", "receipt": "", "policy": "",
        "position": request.send().position}
MADE = {c.Ledger: ledger, c.Request: request, c.KeyFile: signer}


def public():
    """What programs call. Results, errors and iterators are constructed by the library."""
    yield from (c.Ledger, c.KeyFile, c.Amount, c.Event, c.Options)
    for found in (getattr(c, name) for name in c.__all__ if name != "Signer"):
        if inspect.isfunction(found):
            yield found
            continue
        for name, member in vars(found).items():
            if not name.startswith("_") and (isinstance(member, classmethod) or (
                    inspect.isfunction(member) and len(inspect.signature(member).parameters) > 1)):
                yield getattr(MADE.get(found, found), name)


def call(function, changes):
    bound = inspect.signature(function).bind_partial()
    bound.apply_defaults()
    for name, p in bound.signature.parameters.items():
        if name in changes:
            value = changes[name]
            bound.arguments[name] = {p.VAR_POSITIONAL: (value,),
                                     p.VAR_KEYWORD: {"n": value}}.get(p.kind, value)
        elif name not in bound.arguments:
            bound.arguments[name] = GOOD[name]
    if "follow" in bound.arguments and changes.get("follow", True) is True:
        bound.arguments["follow"] = False
    result = function(*bound.args, **bound.kwargs)
    if isinstance(result, Iterator):  # some arguments are used only later
        next(result, None)
    elif isinstance(result, c.Event):
        ledger.prepare_many([result])
    elif isinstance(result, c.Options):
        ledger.prepare(C, "ring", result)


faults, calls = [], 0
for function in public():
    if function is not c.verify_receipt:
        call(function, {})  # so that only the one wrong argument makes it fail
    for parameter in inspect.signature(function).parameters:
        for wrong in WRONG:
            calls += 1
            try:
                call(function, {parameter: wrong})
            except c.ConcordatError:
                pass
            except Exception as error:
                faults.append(f"{function.__qualname__}({parameter}={wrong!r}): {error!r}")
assert not faults, "\n".join(faults)


def error_of(work):
    try:
        work()
    except Exception as error:
        return error


assert error_of(lambda: ledger.prepare(C, "ring", c.Options(signers=5))).path == "options.signers"
assert isinstance(error_of(lambda: ledger.watch(contracts=C)), c.BadArgument)
assert isinstance(error_of(lambda: ledger.balances(None)), TypeError)
Device = dataclasses.make_dataclass("Device", ["party", "public_key", "sign"])
own = error_of(lambda: request.sign(Device(PARTY, signer.public_key, abs)))
assert type(own) is TypeError, f"a signer's own exception must pass through: {own!r}"
print(calls)
