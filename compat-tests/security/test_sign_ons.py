"""Single sign-on without a browser, at a provider that issues whatever claims a case asks for."""

import contextlib
import http.client
import json
import urllib.parse
import uuid

from lib.api import SERVED
from lib.provider import AUDIENCE, Provider
from lib.strom import Broker


class OpenProvider(Provider):
    """Its token endpoint answers with `tokens`."""

    tokens = None

    def _handler(provider):
        class Handler(super()._handler()):
            def do_GET(self):
                if not self.path.endswith("/openid-configuration"):
                    return super().do_GET()
                return self.answer(200, {"issuer": provider.url, "authorization_endpoint": provider.url, "token_endpoint": provider.url})

            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                self.answer(200, provider.tokens)

        return Handler


class Browser:
    """It keeps cookies, and drops those that are too long."""

    def __init__(self, broker, provider):
        self.broker, self.provider, self.cookies = broker, provider, {}

    def ask(self, line, body=None, **headers):
        headers |= {"Content-Type": "application/json", "Cookie": "; ".join(map("=".join, self.cookies.items()))}
        with contextlib.closing(http.client.HTTPConnection(self.broker.admin, timeout=60)) as connection:
            connection.request(*line.split(), body and json.dumps(body), headers)
            answer = connection.getresponse()
            for cookie in answer.headers.get_all("Set-Cookie", []):
                name, value = cookie.split(";")[0].split("=", 1)
                self.cookies.pop(name, None)
                if "Max-Age=0;" not in cookie and len(name + value) <= 4096:
                    self.cookies[name] = value
            return json.loads(answer.read())

    def user(self):
        return self.ask("GET /api/v1/session").get("user")

    def log_in(self, **claims):
        return self.ask("POST /api/v1/login", Authorization=f"Bearer {self.provider.token(iss=self.provider.url, **claims)}")

    def sign_on(self, access=None, **claims):
        """Returns the user, or why the sign-on is refused. `access` has the claims of the access token."""
        begun = self.ask("POST /console/sso/begin", back := {"redirect": "http://localhost/console/"})
        asked = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(begun["url"]).query))
        self.provider.tokens = {"id_token": self.provider.token(iss=self.provider.url, nonce=asked["nonce"], **claims),
                                "access_token": self.provider.token(iss=self.provider.url, **access) if access else "opaque"}
        found = self.ask("POST /console/sso/finish", back | {"seed": begun["seed"], "code": "1", "state": asked["state"]})
        if "token" not in found:
            return found["message"]
        self.ask("POST /api/v1/login", Authorization=f"Bearer {found['token']}")
        return self.user()


@contextlib.contextmanager
def browser(*settings):
    with OpenProvider() as provider, Broker([
        *SERVED, "listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=OAUTHBEARER", f"strom.sso.client.id={AUDIENCE}",
        f"sasl.oauthbearer.jwks.endpoint.url={provider.url}/keys", f"sasl.oauthbearer.expected.issuer={provider.url}",
        f"sasl.oauthbearer.expected.audience={AUDIENCE}", *settings,
    ]) as broker:
        yield Browser(broker, provider)


def test_an_address_that_is_not_verified_names_no_user():
    with browser("sasl.oauthbearer.sub.claim.name=email") as tab:
        ann = {"email": "ann@example.com"}
        assert tab.log_in(**ann, email_verified=False) != {} and tab.user() is None
        assert "not verified" in tab.sign_on(**ann, email_verified=False)
        assert "not verified" in tab.sign_on(access=ann, **ann, email_verified=False)
        assert tab.sign_on(**ann, email_verified=True) == "User:ann@example.com"
        assert tab.sign_on(email="bob@example.com") == "User:bob@example.com"


def test_an_id_token_with_a_further_audience_must_name_its_client():
    with browser() as tab:
        assert "further audience" in tab.sign_on(aud=[AUDIENCE, "other"])
        assert "another client" in tab.sign_on(aud=[AUDIENCE, "other"], azp="other")
        assert tab.sign_on(subject="ann", aud=[AUDIENCE, "other"], azp=AUDIENCE) == "User:ann"
        assert tab.sign_on(subject="bob", aud=[AUDIENCE]) == "User:bob"


def test_a_member_of_many_groups_has_a_session():
    def groups(count):
        return [str(uuid.uuid4()) for _ in range(count)]

    with browser() as tab:
        assert tab.sign_on(subject="ann", groups=groups(200)) == "User:ann" and len(tab.cookies) == 3
        copied = dict(tab.cookies)
        assert tab.ask("POST /api/v1/logout") == {"revoked": True} and not tab.cookies
        tab.cookies = copied
        assert tab.user() is None
        tab.ask("POST /console/sso/forget")
        assert tab.sign_on(subject="bob", groups=groups(246)) == "User:bob" and len(tab.cookies) == 4
        assert tab.sign_on(subject="eve") == "User:eve" and len(tab.cookies) == 1
        assert "leave groups" in tab.log_in(groups=groups(300))["error"]["advice"]
