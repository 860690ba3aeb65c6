"""deploy/setup on a fresh Debian 12 whose mirror no longer has bookworm-backports."""
import http.server
import pathlib
import re
import threading

import roots

SOURCES = "grep -r '' /etc/apt/sources.list /etc/apt/sources.list.d"


class Mirror(http.server.BaseHTTPRequestHandler):
    """Redirects to the real mirror, except for the paths that the test hides."""

    def do_GET(self):
        self.send_response(404 if re.search(self.server.hidden, self.path) else 302)
        self.send_header("Location", self.server.upstream + self.path.lstrip("/"))
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *arguments):
        pass


def check_setup(root, server, url):
    before = root.run(SOURCES, capture_output=True).stdout

    def check_apt():
        assert root.run(SOURCES, capture_output=True).stdout == before, "apt's sources changed"
        root.run("apt-get update -qq --error-on=any; test ! -e /usr/sbin/policy-rc.d")

    for hidden, cause in (("trixie", "does not have a Release file"),
                          ("trixie/(InRelease|Release.gpg)", "is not signed")):
        server.hidden = f"backports|{hidden}"
        done = root.run("deploy/setup --runtime", check=False, capture_output=True)
        assert done.returncode == 1 and f"trixie Release' {cause}" in done.stderr, done.stderr
        assert "complete Debian mirror" in done.stderr, done.stderr
        check_apt()
        print(f"ok: setup fails and apt still works if trixie {cause}")

    server.hidden = "backports"
    pathlib.Path(root.path("etc/apt/sources.list.d/concordat-backports.sources")).write_text(
        f"Types: deb\nURIs: {url}\nSuites: bookworm-backports\nComponents: main\n")
    root.run("deploy/setup --runtime; deploy/setup --runtime --check")
    root.run("dpkg-query -W libraft-dev | grep '0.22.1-.*~deb12$'")
    check_apt()
    print("ok: setup builds libraft, and removes the dead source that an earlier release added")


def test(root):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Mirror)
    server.upstream = roots.mirror()
    threading.Thread(target=server.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{server.server_port}/"
    pathlib.Path(root.path("etc/apt/apt.conf.d/99loopback")).write_text(
        'Acquire::http::Proxy::127.0.0.1 "DIRECT";\n')
    sources = pathlib.Path(root.path("etc/apt/sources.list"))
    original = sources.read_text()
    sources.write_text(original.replace(f" {server.upstream} ", f" {url} "))
    try:
        check_setup(root, server, url)
    finally:
        sources.write_text(original)
        server.shutdown()
