"""Hands a message to the relay, and tells whom a failure concerns."""
import contextlib
import re
import select
import smtplib
import ssl
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from .mail_config import Config, Relay
from .mail_message import Letter, compose, header_text
from .mail_oauth import NoToken
from .mail_replies import Fault, codes_of, fault_of

SIGN_IN_TIMEOUT_S = 60
COMMAND_TIMEOUT_S, DATA_TIMEOUT_S = 300, 600  # RFC 5321, 4.5.3.2
WAKE_S = 20
LOGIN_REQUIRED = 530


class RelayDown(Exception):
    """No message can be sent now. The text names the setting to check."""

    def __init__(self, text: str, is_limit: bool = False) -> None:
        super().__init__(text)
        self.is_limit = is_limit


class Undeliverable(Exception):
    """This message cannot be sent. The text is stored, so it has no personal data."""

    def __init__(self, reason: str, permanent: bool) -> None:
        super().__init__(reason)
        self.permanent = permanent


class NotAccepted(Undeliverable):
    """By the relay, after the sign-in."""

    def __init__(self, reason: str, fault: Fault) -> None:
        super().__init__(reason, permanent=fault is Fault.RECIPIENT)
        self.fault = fault


@dataclass(frozen=True)
class Progress:
    waiting: Callable[[], None] = lambda: None  # while the relay is silent
    handing_over: Callable[[], None] = lambda: None  # from now on, a copy may arrive


def text_of(reply: bytes | str) -> str:
    return reply.decode(errors="replace") if isinstance(reply, bytes) else reply


def cause(error: OSError) -> str:
    if not isinstance(error, smtplib.SMTPResponseException):
        return str(error)
    return f"{error.smtp_code} {header_text(text_of(error.smtp_error))}"


def is_limit(error: OSError) -> bool:
    return (isinstance(error, smtplib.SMTPResponseException)
            and fault_of("", error.smtp_code, text_of(error.smtp_error)) is Fault.LIMIT)


def remedy(error: OSError, relay: Relay) -> str:
    if isinstance(error, NoToken):
        return "check relay.oauth, and whether its secret has expired or been replaced"
    if isinstance(error, ssl.SSLCertVerificationError):
        return "give the name in its certificate as relay.host, and its CA as relay.ca_file"
    if is_limit(error):
        return "wait, or have the relay's limit raised"
    code = getattr(error, "smtp_code", 0)
    if isinstance(error, smtplib.SMTPAuthenticationError) or code == LOGIN_REQUIRED:
        return ("check relay.username, and that relay.oauth may send as that user" if relay.tokens
                else "check relay.username, relay.password_file and relay.tls")
    if isinstance(error, smtplib.SMTPSenderRefused):
        return "set `from` to an address that the relay accepts, and check relay.username"
    if isinstance(error, (ssl.SSLError, smtplib.SMTPNotSupportedError)):
        return "check that relay.tls and relay.username suit relay.port"
    return "check relay.host, relay.port and relay.tls, and that the relay is running"


def exchange(smtp: smtplib.SMTP, data: bytes, timeout_s: int,
             progress: Progress) -> tuple[int, str]:
    smtp.send(data)
    for _ in range(timeout_s // WAKE_S):
        if select.select([smtp.sock], [], [], WAKE_S)[0]:
            code, reply = smtp.getreply()
            if not 200 <= code < 600:
                raise smtplib.SMTPServerDisconnected("the reply is not SMTP")
            return code, text_of(reply)
        progress.waiting()
    raise TimeoutError


def transmit(smtp: smtplib.SMTP, sender: str, address: str, message: bytes,
             progress: Progress) -> None:
    """Not smtplib's sendmail, which does not tell whether a lost connection took the message."""
    size = f" SIZE={len(message)}" if smtp.has_extn("size") else ""
    content = re.sub(rb"(?m)^\.", b"..", message).removesuffix(b"\r\n") + b"\r\n.\r\n"
    steps = [("MAIL", f"MAIL FROM:<{sender}>{size}\r\n".encode(), 2),
             ("RCPT", f"RCPT TO:<{address}>\r\n".encode(), 2),
             ("DATA", b"DATA\r\n", 3), ("DATA", content, 2)]
    for step, data, expected_class in steps:
        if is_content := data is content:
            progress.handing_over()
        try:
            code, text = exchange(smtp, data, DATA_TIMEOUT_S if is_content else COMMAND_TIMEOUT_S,
                                  progress)
        except OSError:
            if is_content:
                raise NotAccepted("the relay did not confirm it", Fault.UNCONFIRMED) from None
            raise NotAccepted(f"the relay did not answer {step}", Fault.MESSAGE) from None
        if code // 100 != expected_class:
            if (fault := fault_of(step, code, text)) is Fault.SENDER:
                raise smtplib.SMTPSenderRefused(code, text.encode(), sender)
            raise NotAccepted(f"the relay answered {codes_of(code, text)}", fault)


def sign_in(smtp: smtplib.SMTP, relay: Relay) -> None:
    if relay.tokens:
        response = f"user={relay.username}\1auth=Bearer {relay.tokens.current()}\1\1"
        try:  # a challenge describes a failure, and wants an empty answer
            smtp.auth("XOAUTH2", lambda challenge=None: response if challenge is None else "")
        except smtplib.SMTPAuthenticationError:
            relay.tokens.discard()
            raise
    elif relay.username:
        smtp.login(relay.username, relay.password)


@contextlib.contextmanager
def connection(config: Config) -> Iterator[smtplib.SMTP]:
    relay, domain = config.relay, config.sender.partition("@")[2]
    try:
        smtp = (smtplib.SMTP_SSL(relay.host, relay.port, domain, timeout=SIGN_IN_TIMEOUT_S,
                                 context=relay.context) if relay.tls == "implicit"
                else smtplib.SMTP(relay.host, relay.port, domain, SIGN_IN_TIMEOUT_S))
        with contextlib.closing(smtp):
            if relay.tls == "starttls":
                smtp.starttls(context=relay.context)
            smtp.ehlo_or_helo_if_needed()
            sign_in(smtp, relay)
            assert smtp.sock is not None
            smtp.sock.settimeout(COMMAND_TIMEOUT_S)
            yield smtp
            with contextlib.suppress(OSError):  # any message is already accepted
                smtp.sock.settimeout(WAKE_S)
                smtp.quit()
    except OSError as error:
        text = f"relay {relay.host}:{relay.port}: {cause(error)}; {remedy(error, relay)}"
        raise RelayDown(text, is_limit(error)) from None


def send(config: Config, letter: Letter, progress: Progress = Progress()) -> None:
    """Each message has its own connection, so one refusal cannot affect the next message."""
    message = compose(config, letter)
    with connection(config) as smtp:
        transmit(smtp, config.sender, letter.address, message, progress)
