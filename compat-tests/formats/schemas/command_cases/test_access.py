"""Addresses, logins and certificates of registries."""

import base64
import socket

from lib.certificates import Certificates
from lib.provider import CLIENT, Provider
from lib.strom import hold_port

from ..registry import Refusal, Registry

PASSWORD = "s3cr:t/@,+ä"


def settings(user, *lines):
    return "--command-config", user.saves("client.properties", "\r\n".join(lines))


def demand(registry, accepts):
    def guard(_, headers):
        if not accepts(headers.get("Authorization", ""), headers):
            raise Refusal(401, "Unauthorized")

    registry.guard = guard


def test_the_option_comes_before_the_file_and_the_file_before_the_variable(user):
    with Registry(prefix="/apis/ccompat/v7") as other:
        other.add("other", '"int"')
        file = settings(user, f"schema.registry.url={other.url}/")
        assert user.sees("schema", "list", *file) == "other\n"
        assert user.sees("--registry", user.registry.url.removeprefix("http://"), "schema", "list", *file) == ""
        user.is_told("ends with /apis/ccompat/v7", "schema", "list", registry=other.url.removesuffix(other.prefix))


def test_the_next_server_is_asked_if_one_is_down_silent_or_failing(user):
    def fail(*_):
        raise Refusal(50003, "no leader")

    with hold_port() as closed, socket.create_server(("127.0.0.1", 0)) as silent, Registry() as failing:
        down, mute = (f"http://127.0.0.1:{each.getsockname()[1]}" for each in (closed, silent))
        failing.guard = fail
        user.registry.add("a", '"int"')
        user.sees("schema", "list", "a", "--registry", f"{down}, {failing.url},{user.registry.url}")
        assert len(failing.requests) == 1
        user.is_told("50003: no leader", "schema", "list", "--registry", f"{failing.url},{down}")
        user.is_told(f"cannot reach the registry at {mute}, {down}: ", "schema", "list", "--timeout", "200ms",
                     registry=f"{mute},{down}")


def test_a_password_is_sent_and_never_shown(user):
    expected = "Basic " + base64.b64encode(f"alice:{PASSWORD}".encode()).decode()
    demand(user.registry, lambda login, _: login == expected)
    host = user.registry.url.removeprefix("http://")
    user.sees("schema", "list", registry=f"http://alice:{PASSWORD}@{host}")
    user.sees("schema", "list", registry=f"http://alice:s3cr%3At%2F%40%2C%2B%C3%A4@{host}")
    jaas = f'org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="{PASSWORD}";'
    for lines in (["basic.auth.credentials.source=USER_INFO", f"basic.auth.user.info=alice:{PASSWORD} "],
                  [f"schema.registry.basic.auth.user.info=alice:{PASSWORD}"],
                  ["basic.auth.credentials.source=SASL_INHERIT", f"sasl.jaas.config={jaas}"]):
        user.sees("schema", "list", *settings(user, *lines))
    with hold_port() as closed:
        for words, url, code in (("Log in with", f"http://bob:{PASSWORD}@{host}", 1),
                                 ("cannot reach", f"http://bob:{PASSWORD}@127.0.0.1:{closed.getsockname()[1]}", 1),
                                 ("STROM_REGISTRY is not a list of URLs", f"htp://bob:{PASSWORD}@{host}", 64)):
            assert "s3cr" not in user.is_told(words, "schema", "list", registry=url, code=code)
    file = settings(user, "# no user", "basic.auth.user.info=s3cr")
    assert "s3cr" not in user.is_told("client.properties: line 2: basic.auth.user.info", "schema", "list", *file)


def test_a_token_is_given_or_fetched(user):
    demand(user.registry, lambda login, headers: login == "Bearer abc" and headers["target-sr-cluster"] == "lsrc-1")
    user.sees("schema", "list", *settings(user, "bearer.auth.token=abc", "bearer.auth.logical.cluster=lsrc-1"))
    demand(user.registry, lambda login, _: login.startswith("Bearer ey"))
    with Provider() as provider:
        lines = ["bearer.auth.credentials.source=OAUTHBEARER", f"bearer.auth.issuer.endpoint.url={provider.url}/token",
                 f"bearer.auth.client.id={CLIENT[0]}"]
        user.sees("schema", "config", *settings(user, *lines, f"bearer.auth.client.secret={CLIENT[1]}"))
        assert provider.requests == ["/token"]
        user.is_told("bearer.auth.client.secret is not set", "schema", "list", *settings(user, *lines))
        user.sees("schema", "list", *settings(
            user, "bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT",
            f"sasl.oauthbearer.token.endpoint.url={provider.url}/token",
            f"sasl.oauthbearer.client.id={CLIENT[0]}", f"sasl.oauthbearer.client.secret={CLIENT[1]}"))
        wrong = settings(user, *lines, "bearer.auth.client.secret=s3cr")
        assert "s3cr" not in user.is_told("no token for the registry", "schema", "list", *wrong)


def test_certificates_are_named_as_java_or_librdkafka_does(user):
    certificates = Certificates(user.home)
    server, own, authority = certificates.broker("127.0.0.1"), certificates.client("alice"), certificates.authority
    with Registry(certificate=server, clients=authority) as registry:
        command, prefix = ("schema", "list", "--registry", registry.url), "schema.registry.ssl"
        user.is_told("schema.registry.ssl.truststore.location", *command)
        system = settings(user, f"{prefix}.truststore.location=", f"ssl.truststore.location={authority}")
        user.is_told("cannot trust", *command, *system)
        user.is_told("cannot reach", *command, *settings(user, f"{prefix}.ca.location={authority}"))
        user.is_told(f"line 1: {prefix}.ca.location", *command, *settings(user, f"{prefix}.ca.location=missing.pem"))
        for lines in ([f"{prefix}.truststore.location={authority}", f"{prefix}.keystore.location={own}",
                       "ssl.truststore.location=only-for-brokers.jks"],
                      [f"ssl.ca.location={authority}", f"ssl.certificate.location={own}", f"ssl.key.location={own}"]):
            user.sees(*command, *settings(user, *lines))
