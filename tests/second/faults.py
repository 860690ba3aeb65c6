"""The ends of an event other than acceptance (docs/reference/language/, 10)."""


class Fault(Exception):
    def __init__(self, kind: str):
        super().__init__(kind)
        self.kind = kind


class Rejection(Exception):
    def __init__(self, clause: str, why: str, line: int = 0):
        super().__init__(f"clause {clause}: {why}")
        self.clause, self.why, self.line = clause, why, line


def fits(number: int, bits: int) -> bool:
    return -(1 << bits - 1) <= number < 1 << bits - 1


def checked(number: int, bits: int = 64) -> int:
    if not fits(number, bits):
        raise Fault("overflow")
    return number
