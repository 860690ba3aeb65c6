"""Composes a letter as an Internet message (RFC 5322)."""
import email.policy
import email.utils
import re
from dataclasses import dataclass
from email.header import Header
from email.message import EmailMessage

from .mail_config import Config
from .mail_texts import FRAMES, TEXTS

POLICY = email.policy.SMTP.clone(cte_type="7bit", refold_source="none")


@dataclass(frozen=True)
class Letter:
    id: str
    address: str
    language: str
    text: str  # a key of TEXTS
    number: str = ""
    pdf: bytes = b""
    enclosures: tuple[tuple[str, bytes], ...] = ()  # further numbers with their PDFs
    covers: tuple[str, ...] = ()  # the items of the outbox that those belong to


def header_text(text: str) -> str:
    """Neither a line break nor an encoded word, which the email package would decode."""
    return "".join(c if c.isprintable() else " " for c in text).replace("=?", "= ?")


def mailbox(name: str, address: str) -> str:
    """Already folded: when Python 3.11 folds a long name it drops the quotes, and each comma
    then starts another address."""
    name = header_text(name)
    if name.isascii():
        return email.utils.formataddr((name, address))
    return f"{Header(name, 'utf-8', header_name='From').encode()}\n <{address}>"


def compose(config: Config, letter: Letter) -> bytes:
    subject, body = TEXTS[letter.text][letter.language]
    message = EmailMessage(POLICY)
    message.set_raw("From", mailbox(config.name, config.sender))
    message["To"] = letter.address
    message["Subject"] = header_text(subject.format(letter.number))
    message["Date"] = email.utils.formatdate(localtime=True)
    message["Message-ID"] = f"<{letter.id}@{config.sender.partition('@')[2]}>"
    message["Auto-Submitted"] = "auto-generated"  # RFC 3834: no out-of-office replies
    message.set_content(FRAMES[letter.language].format(f"{body}\n\n{config.gateway}", config.name))
    for number, pdf in ((letter.number, letter.pdf), *letter.enclosures) if letter.pdf else ():
        name = re.sub(r"[^A-Za-z0-9._-]", "_", number)[:60]
        message.add_attachment(pdf, maintype="application", subtype="pdf", filename=f"{name}.pdf")
    message["Content-Language"] = letter.language
    return message.as_bytes()
