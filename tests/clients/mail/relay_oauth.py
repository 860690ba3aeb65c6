"""Signs in with the OAuth settings of the guide, at a token endpoint and a relay on loopback."""
import http.server
import json
import re
import urllib.parse
from pathlib import Path
from typing import Any

import harness
import yaml
from harness import check, equal
from post_room import HOUR, MINUTE, Room, post_room
from scripted_relay import Relay, serving

GUIDE = Path(harness.ROOT, "docs/how-to/operate/send-email.md")
SECRET, REFRESH = "s3cret&=+", "1//refresh"


class Endpoint(http.server.HTTPServer):
    """Each token replaces the last one at the relay."""

    def __init__(self, relay: Relay, user: str) -> None:
        super().__init__(("127.0.0.1", 0), Grant)
        assert relay.tls
        self.socket = relay.tls.wrap_socket(self.socket, server_side=True)
        self.relay, self.user = relay, user
        self.forms: list[dict[str, str]] = []


class Grant(http.server.BaseHTTPRequestHandler):
    server: Endpoint

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.server.forms.append(form := dict(urllib.parse.parse_qsl(body)))
        token = f"token{len(self.server.forms)}"
        self.server.relay.xoauth2 = f"user={self.server.user}\1auth=Bearer {token}\1\1"
        is_known = form["client_secret"] == SECRET
        answer = json.dumps({"access_token": token, "expires_in": 3599, "refresh_token": "next"}
                            if is_known else {"error": "invalid_client"}).encode()
        self.send_response(200 if is_known else 401)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, format: str, *args: Any) -> None:
        pass


def follow(room: Room, relay: Relay, settings: dict[str, Any], grant: dict[str, str]) -> None:
    oauth, user = settings["oauth"], settings["username"]
    relay.tls, relay.xoauth2 = room.certificate(), "none yet"
    room.secret(oauth["client_secret_file"], SECRET)
    room.secret(oauth.get("refresh_token_file", "unused"), REFRESH)
    with serving(Endpoint(relay, user)) as endpoint:
        room.configure(relay.port, tls="starttls", ca_file="relay.crt", username=user, oauth=oauth
                       | {"token_url": f"https://127.0.0.1:{endpoint.server_port}/token"})
        room.add("m1", "m2")
        room.round()
        equal(endpoint.forms, [grant | {"client_id": oauth["client_id"], "client_secret": SECRET}],
              f"{settings['host']}: one token serves two messages")
        room.add("m3")
        room.round(HOUR)
        equal((len(endpoint.forms), room.problems), (2, []), "it is renewed before it expires")
        equal(endpoint.forms[1].get("refresh_token"), "next" if "refresh_token" in grant else None,
              "a new refresh token replaces the old one")
        relay.xoauth2 = "revoked"
        room.add("m4")
        room.round(MINUTE)
        check("535" in room.problems[0] and "relay.oauth" in room.problems[0], room.problems[0])
        room.round(MINUTE)
        equal(relay.recipients(), ["m1", "m2", "m3", "m4"], "a refused token is replaced")
        equal(room.command("--test", "you@ville.example").returncode, 0, "--test signs in too")
        room.secret(oauth["client_secret_file"], "expired-secret")
        said = room.command("--connect").stderr
        check("401 invalid_client" in said and "expired-secret" not in said, said.strip())


def main() -> None:
    blocks = [yaml.safe_load(block) for block in re.findall(
        r"```yaml\n(.*?)```", GUIDE.read_text(), re.S) if "oauth:" in block]
    grants = [{"grant_type": "client_credentials",
               "scope": "https://outlook.office365.com/.default"},
              {"grant_type": "refresh_token", "refresh_token": REFRESH}]
    for block, grant in zip(blocks, grants, strict=True):
        with post_room() as room, serving(Relay()) as relay:
            follow(room, relay, block["relay"], grant)


if __name__ == "__main__":
    main()
