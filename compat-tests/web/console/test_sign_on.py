"""Single sign-on at two brokers behind one address."""
import contextlib
import http.client
import http.server
import threading
import urllib.parse
from collections.abc import Iterator

import pytest
from lib.api import SERVED
from lib.cluster import Cluster, Node
from lib.strom import Broker
from playwright.sync_api import expect

from . import openid
from .browser import Tab
from .sites import LOGINS

BUTTON = "Log in with single sign-on"


@contextlib.contextmanager
def balancer(first: Node, second: Node) -> Iterator[str]:
    """One address at which the second broker finishes a sign-on, and the first does all else."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            node = second if self.path.endswith(("/finish", "/login")) else first
            with contextlib.closing(http.client.HTTPConnection(node.admin, timeout=120)) as onward:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                onward.request(self.command, self.path, body or None, dict(self.headers) | {"Connection": "close"})
                with contextlib.suppress(ConnectionError):
                    self.wfile.write(onward.sock.makefile("rb").read())

        do_POST = do_GET

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.socket.listen(64)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


class Site(contextlib.ExitStack):
    def __init__(self) -> None:
        super().__init__()
        self.issuer = self.enter_context(openid.provider())
        self.settings = [
            *SERVED, LOGINS[0], "sasl.enabled.mechanisms=SCRAM-SHA-512,OAUTHBEARER", *LOGINS[2:],
            f"sasl.oauthbearer.jwks.endpoint.url={self.issuer}/.well-known/jwks.json",
            f"sasl.oauthbearer.expected.issuer={self.issuer}", "sasl.oauthbearer.expected.audience=kafka,public"]
        self.client = ["strom.sso.client.id=confidential", f"strom.sso.client.secret={openid.SECRET}"]
        settings = [*self.settings, *self.client, "strom.sso.scope=kafka"]
        cluster = self.enter_context(Cluster.joined(1, settings))
        self.url = self.enter_context(balancer(cluster.nodes[0], cluster.join(settings)))


@pytest.fixture(scope="module")
def site() -> Iterator[Site]:
    with Site() as site:
        yield site


def begin(tab: Tab, url: str) -> None:
    tab.page.goto(f"{url}/console/#/topics")
    tab.click(BUTTON)


def identify(tab: Tab) -> None:
    tab.page.get_by_label("Username").fill("ann")
    tab.page.get_by_label("Password:").fill("ann-secret")
    tab.click("Continue")


def test_a_user_of_the_provider_is_logged_in_until_the_logout(site: Site, tab: Tab) -> None:
    begin(tab, site.url)
    identify(tab)
    expect(tab.page.locator(".account strong")).to_have_text("ann")
    assert tab.page.url == f"{site.url}/console/#/topics"
    copied = tab.context.cookies(site.url)
    tab.click("Log out")
    tab.sees(BUTTON)
    assert not tab.dialog.get_by_role("alert").count()
    assert not (found := tab.violations()), found
    tab.context.add_cookies(copied)
    assert tab.context.request.get(f"{site.url}/api/v1/session").status == 401
    tab.click(BUTTON)
    tab.sees("Log out")


def test_an_answer_to_another_login_is_refused(site: Site, tab: Tab) -> None:
    reasons = {"state": "its state differs", "nonce": "nonce of another login", "code_challenge": "invalid_grant",
               "scope": "refused the login: invalid_scope"}
    tab.page.goto(f"{site.url}/console/?code=1&state=2")
    tab.sees("This tab has not begun the login")
    for name, reason in reasons.items():
        tab.context.clear_cookies()
        tab.click(BUTTON)
        tab.page.wait_for_url(f"{site.issuer}/accounts/**")
        (asked,) = urllib.parse.parse_qs(urllib.parse.urlsplit(tab.page.url).query)["next"]
        # The value keeps its length, because the provider refuses a malformed challenge before the login.
        before, marker, value = asked.partition(f"&{name}=")
        tab.page.goto(site.issuer + before + marker + ("y" if value[0] == "x" else "x") + value[1:])
        identify(tab)
        tab.sees(reason)
        assert not tab.context.cookies(site.url)


def test_a_user_outside_the_groups_of_the_console_gets_no_token(site: Site, tab: Tab) -> None:
    limit = ["strom.sso.scope=kafka", "strom.sasl.oauthbearer.groups.claim.name=sub"]
    for group, text in ("operators", "only for the groups of strom.sso.groups"), ("ann", "Log out"):
        with Broker([*site.settings, *site.client, *limit, f"strom.sso.groups={group}"]) as broker:
            begin(tab, f"http://{broker.admin}")
            if group == "operators":
                identify(tab)
            tab.sees(text)


def test_an_id_token_counts_only_if_the_listener_takes_it(site: Site, tab: Tab) -> None:
    with Broker([*site.settings, *site.client]) as broker:
        begin(tab, f"http://{broker.admin}")
        identify(tab)
        tab.sees("the token is for another audience")
    with Broker([*site.settings, "strom.sso.client.id=public"]) as broker:
        begin(tab, f"http://{broker.admin}")
        expect(tab.page.locator(".account strong")).to_have_text("4711")


def test_a_refusal_without_a_state_is_shown(site: Site, tab: Tab) -> None:
    begin(tab, site.url)
    tab.page.wait_for_url(f"{site.issuer}/accounts/**")
    tab.page.goto(f"{site.url}/console/?error=access_denied")
    tab.sees("refused the login: access_denied")


def test_the_first_login_with_a_new_key_succeeds(site: Site, tab: Tab) -> None:
    openid.rotate_key()
    begin(tab, site.url)
    identify(tab)
    tab.sees("Log out")
