"""Hands messages to the relay."""
import contextlib
import re
import smtplib
import ssl
from collections.abc import Iterator

from .mail_config import Config
from .mail_message import Letter, compose, header_text

TIMEOUT_S = 60
CLOSING, LOGIN_REQUIRED, TOO_LARGE = 421, 530, 552


class RelayDown(Exception):
    """No message can be sent now. The text names the setting to check."""


class Undeliverable(Exception):
    """This message cannot be sent. The text is stored, so it has no personal data."""

    def __init__(self, reason: str, permanent: bool) -> None:
        super().__init__(reason)
        self.permanent = permanent


def cause(error: OSError) -> str:
    if not isinstance(error, smtplib.SMTPResponseException):
        return str(error)
    reply = error.smtp_error
    text = reply.decode(errors="replace") if isinstance(reply, bytes) else reply
    return f"{error.smtp_code} {header_text(text)}"


def remedy(error: OSError) -> str:
    if isinstance(error, ssl.SSLCertVerificationError):
        return "give the name in its certificate as relay.host, and its CA as relay.ca_file"
    code = getattr(error, "smtp_code", 0)
    if isinstance(error, smtplib.SMTPAuthenticationError) or code == LOGIN_REQUIRED:
        return "check relay.username, relay.password_file and relay.tls"
    if isinstance(error, smtplib.SMTPSenderRefused):
        return "set `from` to an address that the relay accepts"
    if isinstance(error, (ssl.SSLError, smtplib.SMTPNotSupportedError)):
        return "check that relay.tls and relay.username suit relay.port"
    return "check relay.host, relay.port and relay.tls, and that the relay is running"


def refusal(code: int, reply: bytes | str) -> Exception:
    """A reply often repeats the address, so only its codes are kept."""
    if code in (CLOSING, LOGIN_REQUIRED):
        return smtplib.SMTPResponseException(code, reply)
    status = re.search(r"\b[45]\.\d{1,3}\.\d{1,3}\b", str(reply))
    return Undeliverable(f"the relay answered {code}{f' {status[0]}' if status else ''}",
                         permanent=code >= 500)


def transmit(smtp: smtplib.SMTP, config: Config, letter: Letter) -> None:
    try:
        smtp.sendmail(config.sender, [letter.address], compose(config, letter))
    except smtplib.SMTPRecipientsRefused as error:
        raise refusal(*error.recipients[letter.address]) from None
    except (smtplib.SMTPDataError, smtplib.SMTPSenderRefused) as error:
        if isinstance(error, smtplib.SMTPSenderRefused) and error.smtp_code != TOO_LARGE:
            raise
        raise refusal(error.smtp_code, error.smtp_error) from None


@contextlib.contextmanager
def connection(config: Config) -> Iterator[smtplib.SMTP]:
    relay, domain = config.relay, config.sender.partition("@")[2]
    try:
        smtp = (smtplib.SMTP_SSL(relay.host, relay.port, domain, timeout=TIMEOUT_S,
                                 context=relay.context) if relay.tls == "implicit"
                else smtplib.SMTP(relay.host, relay.port, domain, TIMEOUT_S))
        with contextlib.closing(smtp):
            if relay.tls == "starttls":
                smtp.starttls(context=relay.context)
            if relay.username:
                smtp.login(relay.username, relay.password)
            yield smtp
            with contextlib.suppress(OSError):  # any message is already accepted
                smtp.quit()
    except OSError as error:
        text = f"relay {relay.host}:{relay.port}: {cause(error)}; {remedy(error)}"
        raise RelayDown(text) from None


def send(config: Config, letter: Letter) -> None:
    """Each message has its own connection, so one refusal cannot affect the next message."""
    with connection(config) as smtp:
        transmit(smtp, config, letter)
