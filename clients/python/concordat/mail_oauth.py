"""Gets the access token with which the service signs in to a relay (RFC 6749)."""
import http.client
import json
import re
import ssl
import time
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

TIMEOUT_S = 30
RESPONSE_BYTES_MAX = 1 << 16
EARLY_S = 120  # a token must outlast the sign-in


class NoToken(OSError):
    """The text has no secret."""


def json_object(response: Any) -> dict[str, Any]:
    try:
        value = json.loads(response.read(RESPONSE_BYTES_MAX))
    except (OSError, ValueError, http.client.HTTPException):
        return {}
    return value if isinstance(value, dict) else {}


class Tokens:
    """Keeps a token in memory until shortly before it expires."""

    def __init__(self, url: str, form: dict[str, str], context: ssl.SSLContext) -> None:
        self._url, self._form, self._context = url, form, context
        self._token, self._expires = "", 0.0

    def _request(self) -> dict[str, Any]:
        form = urllib.parse.urlencode(self._form).encode()
        try:
            with urllib.request.urlopen(self._url, form, TIMEOUT_S,
                                        context=self._context) as response:
                return json_object(response)
        except urllib.error.HTTPError as error:
            word = re.sub(r"\W", "", str(json_object(error).get("error", "")))[:40]
            raise NoToken(f"{self._url} answered {error.code} {word}".strip()) from None
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise NoToken(f"{self._url}: {getattr(error, 'reason', error)}") from None

    def current(self) -> str:
        if time.time() >= self._expires:
            answer = self._request()
            token, seconds = answer.get("access_token"), str(answer.get("expires_in"))
            if not isinstance(token, str) or not re.fullmatch("[!-~]+", token):
                raise NoToken(f"{self._url} answered without an access token")
            renewed = answer.get("refresh_token")  # section 6: it replaces the old one
            if "refresh_token" in self._form and isinstance(renewed, str) and renewed:
                self._form = self._form | {"refresh_token": renewed}
            lifetime = int(seconds) if re.fullmatch("[0-9]{1,9}", seconds) else 0
            self._token, self._expires = token, time.time() + lifetime - EARLY_S
        return self._token

    def discard(self) -> None:
        self._expires = 0.0
