"""Composes a letter as an Internet message (RFC 5322)."""
import email.policy
import email.utils
import html
import re
from dataclasses import dataclass
from email.header import Header
from email.message import EmailMessage

from .mail_command import Frame, frame_of
from .mail_config import Config
from .mail_texts import FRAMES, ONLINE, SUBJECTS, TEXTS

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
    words: tuple[str, str] | None = None  # a document's own subject and text, which replace `text`
    issuer: tuple[str, str] | None = ("", "")  # the contract and party whose letterhead it has


def header_text(text: str) -> str:
    """Neither a line break nor an encoded word, which the email package would decode."""
    return "".join(c if c.isprintable() or c == "\xa0" else " " for c in text).replace("=?", "= ?")


def mailbox(name: str, address: str) -> str:
    """Already folded: when Python 3.11 folds a long name it drops the quotes, and each comma
    then starts another address."""
    name = header_text(name)
    if name.isascii():
        return email.utils.formataddr((name, address))
    return f"{Header(name, 'utf-8', header_name='From').encode()}\n <{address}>"


def words_of(config: Config, letter: Letter) -> tuple[str, str]:
    """The subject and the text."""
    language = letter.language
    if letter.words:
        subject, text = letter.words
        return subject, f"{text}\n{ONLINE[language].format(site=config.gateway)}\n"
    subject, body = (one.format(number=letter.number, site=config.gateway)
                     for one in TEXTS[letter.text][language])
    return (SUBJECTS[language].format(sender=config.name, subject=subject),
            FRAMES[language].format(body, config.name))


def add_html(message: EmailMessage, frame: Frame, text: str, site: str) -> None:
    """The only link is the site's address, shown in full."""
    link = '<a href="{0}">{0}</a>'.format(html.escape(site))
    lines = "".join(f"{link if line == site else html.escape(line)}<br>\n"
                    for line in text.splitlines())
    page = EmailMessage(POLICY)
    page.set_content(frame.before + lines + frame.after, subtype="html")
    if frame.logo:
        page.add_related(frame.logo, "image", "png", cid=f"<{frame.logo_id}>", disposition="inline")
    message.make_alternative()
    message.attach(page)


def compose(config: Config, letter: Letter) -> bytes:
    subject, text = words_of(config, letter)
    frame = frame_of(config, *letter.issuer) if letter.issuer else None
    message = EmailMessage(POLICY)
    message.set_raw("From", mailbox(config.name, config.sender))
    message["To"] = letter.address
    message["Subject"] = header_text(subject)
    message["Date"] = email.utils.formatdate(localtime=True)
    message["Message-ID"] = f"<{letter.id}@{config.sender.partition('@')[2]}>"
    message["Auto-Submitted"] = "auto-generated"  # RFC 3834: no out-of-office replies
    message.set_content(text + (frame.signature if frame else ""))
    if frame:
        add_html(message, frame, text, config.gateway)
    for number, pdf in ((letter.number, letter.pdf), *letter.enclosures) if letter.pdf else ():
        name = re.sub(r"[^A-Za-z0-9._-]", "_", number)[:60]
        message.add_attachment(pdf, maintype="application", subtype="pdf", filename=f"{name}.pdf")
    message["Content-Language"] = letter.language
    return message.as_bytes()
