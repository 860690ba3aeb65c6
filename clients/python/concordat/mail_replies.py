"""What a relay's refusal is about.

Only a status code makes a refusal final. Relays disagree on codes, so their words count too, but
only to choose how a message waits.
"""
import enum
import re


class Fault(enum.Enum):
    RECIPIENT = enum.auto()  # there is no such mailbox; nothing else is final
    MESSAGE = enum.auto()  # this message is not taken now
    LIMIT = enum.auto()  # the relay takes no more for a while
    SENDER = enum.auto()  # it takes nothing from this sender
    UNCONFIRMED = enum.auto()  # it has the whole message, and has not answered


# RFC 3463. It begins the text (RFC 2034); later digits may be an address or a quoted reply.
STATUS = re.compile(r"\s*([45]\.(\d{1,3}\.\d{1,3}))(?!\.?\d)")
LIMIT_WORDS = re.compile(r"limit|quota|too (many|much)|throttl|\brate\b")
# Without their class. Google's daily limit, its bulk limit, and that of Microsoft 365.
LIMIT_STATUSES = {"4.5", "7.28", "1.90"}
SIZE_STATUSES = {"2.3", "3.1", "3.4"}
# Not 1.0, which does not say whose address it means.
MAILBOX_STATUSES = {"1.1", "1.2", "1.3", "1.4", "1.6", "1.10", "2.1", "2.2"}
SUBMISSION_REFUSED = 554, "2.0"  # Microsoft 365, after the data
TRY_LATER = 421, "7.0"  # Google, and Postfix for too many connections
TOO_LARGE = 552


def codes_of(code: int, text: str) -> str:
    """A reply often repeats the address, so only this is stored."""
    status = STATUS.match(text)
    return f"{code} {status[1]}" if status else str(code)


def fault_of(step: str, code: int, text: str) -> Fault:
    """`step` is the command that was refused: MAIL, RCPT or DATA; or "" before those."""
    words = re.sub(r"\S*@\S*", "", text.lower())  # an address may have any word
    status = found[2] if (found := STATUS.match(text)) else ""
    is_limit = (status in LIMIT_STATUSES or bool(LIMIT_WORDS.search(words))
                or (code, status) == TRY_LATER)
    if status in MAILBOX_STATUSES and step == "RCPT" and "sender" not in words:
        return Fault.RECIPIENT if code >= 500 else Fault.MESSAGE
    if status in SIZE_STATUSES or re.search(r"\bsize\b", words):
        return Fault.MESSAGE
    if is_limit or (step == "DATA" and (code, status) == SUBMISSION_REFUSED):
        return Fault.LIMIT
    if step == "MAIL" and code >= 500 and code != TOO_LARGE:
        return Fault.SENDER
    if step == "DATA" and code >= 500 and status == "1.1":
        return Fault.RECIPIENT
    return Fault.MESSAGE
