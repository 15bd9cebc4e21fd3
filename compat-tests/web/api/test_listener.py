"""The admin listener as a carrier of services: who gets in, and that nobody keeps the probes out. Needs libmicrohttpd12."""
import base64
import contextlib
import http.client
import json
import os
import pathlib
import socket
import ssl
import subprocess
import tempfile
import time
from multiprocessing.connection import wait

from lib.certificates import Certificates
from lib.cluster import until
from lib.commands import run, strom
from lib.provider import Key, Provider, settings as trusting
from lib.secured import Secured
from lib.strom import Broker, NotReady, binary

LOCAL, ALL = "strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=all"
SCHEMA = json.dumps({"schema": '"int"'})
JSON = {"Content-Type": "application/json"}
# So little memory leaves 64 connections, 8 places for logins, and less than 1 MiB for bodies.
SMALL = "strom.memory.bytes=8388608"
USERS = [
    "listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=SCRAM-SHA-512", "strom.admin.users=reader:reader-secret",
    "strom.add.scram=SCRAM-SHA-512=[name=root,password=root-secret],SCRAM-SHA-512=[name=ann,password=a:b]",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:root",
]


class WithFlag(Broker):
    def command(self):
        return [*super().command(), "--http", "0"]


def ask(broker, path="/subjects", headers=None, body=None, tls=None, method=None):
    """The status and the text of an answer; a request with a body is a POST, unless it has another method."""
    if tls:
        connection = http.client.HTTPSConnection(broker.admin, timeout=60, context=tls)
    else:
        connection = http.client.HTTPConnection(broker.admin, timeout=60)
    with contextlib.closing(connection):
        connection.request(method or ("GET" if body is None else "POST"), path, body, headers or {})
        answer = connection.getresponse()
        return answer.status, answer.read().decode()


def basic(login):
    return {"Authorization": "Basic " + base64.b64encode(login.encode()).decode()}


def begin(broker, line, headers, source="127.0.0.1"):
    """A socket that has sent the head of a request."""
    host, port = broker.admin.split(":")
    client = socket.create_connection((host, int(port)), 60, (source, 0))
    lines = [f"{line} HTTP/1.1", "Host: localhost", *(f"{name}: {value}" for name, value in headers.items())]
    client.sendall("\r\n".join([*lines, "", ""]).encode())
    return client


def status_of(client):
    with client:
        return int(client.recv(4096).split()[1])


def as_root(broker, *words):
    path = pathlib.Path(broker.home, "client.properties")
    path.write_text("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.username=root\nsasl.password=root-secret\n")
    strom(broker, *words, "--command-config", path)


def refuses_to_start(settings, words):
    try:
        with Broker(settings):
            raise AssertionError(f"it started with {settings}")
    except NotReady as error:
        assert words in str(error), error


def test_a_listener_has_only_the_services_that_are_named():
    with Broker([LOCAL]) as broker:
        assert ask(broker)[0] == 404
    with WithFlag() as broker:
        assert ask(broker) == (200, "[]") and broker.says(f"http://{broker.admin}")
    refuses_to_start([LOCAL, "strom.admin.services=registri"], "strom.admin.services")


def test_web_pages_are_kept_away_from_services_but_not_from_probes(enter):
    broker = enter(WithFlag(["strom.admin.hosts=Schemas.Example"]))
    for host, status in [("localhost:1", 200), ("strom", 200), ("[::1]:1", 200), ("schemas.example:1", 200), ("other.example", 403)]:
        assert ask(broker, headers={"Host": host})[0] == ask(broker, "/metrics", {"Host": host})[0] == status, host
    assert ask(broker, "/readyz", {"Host": "other.example", "Origin": "null"})[0] == 200
    for headers, status in [
        (JSON, 200), ({}, 200), ({"Content-Type": "application/vnd.schemaregistry.v1+json; charset=utf-8"}, 200),
        ({**JSON, "Origin": f"http://{broker.admin}"}, 200), ({**JSON, "Origin": "http://other.example"}, 403),
        ({"Content-Type": "text/plain; a=+json"}, 415), ({"Content-Type": "application/x-www-form-urlencoded"}, 415),
    ]:
        answer = ask(broker, "/subjects/a/versions", headers, SCHEMA)
        assert answer[0] == status, (headers, answer)


def test_idle_and_slow_clients_keep_nobody_out():
    with WithFlag([SMALL]) as broker, contextlib.ExitStack() as clients:
        host, port = broker.admin.split(":")
        for number in range(200):
            client = clients.enter_context(socket.create_connection((host, int(port)), 60))
            client.sendall(b"GET /sub"[:number % 9])
        assert ask(broker, "/readyz")[0] == ask(broker)[0] == 200
        assert 'strom_memory_bytes{account="http"}' in ask(broker, "/metrics")[1]


def test_the_ledger_has_a_connection_and_the_headers_of_its_request(enter):
    def entered():
        return int(ask(broker, "/metrics", {"Filler": "x" * 20000})[1].split('strom_memory_bytes{account="http"} ')[1].split()[0])

    broker = enter(WithFlag())
    for _ in range(3):
        until(lambda: 20000 < entered() - (32 << 10) < 21000, "only this request is in the account")


def test_passwords_and_acls_are_those_of_kafka(enter):
    broker = enter(WithFlag(USERS))
    for wrong in ({}, basic("root:wrong"), basic("nobody:root-secret"), basic("reader:reader-secret"), {"Authorization": "Bearer x"}):
        assert ask(broker, headers=wrong)[0] == 401, wrong
    assert ask(broker, "/metrics", basic("root:root-secret"))[0] == 401
    assert ask(broker, "/subjects/a-value/versions", {**JSON, **basic("root:root-secret")}, SCHEMA)[0] == 200
    assert ask(broker, "/subjects/a-value/versions", {**JSON, **basic("ann:a:b")}, SCHEMA)[0] == 403
    assert broker.says("access denied") and ask(broker, headers=basic("ann:a:b")) == (200, "[]")
    as_root(broker, "user", "delete", "ann")
    assert ask(broker, headers=basic("ann:a:b"))[0] == 401


def test_plain_users_log_in_over_tls(broker_with):
    listener = Secured(binary())
    broker = broker_with([*listener.settings, "strom.admin.listener=HTTPS://127.0.0.1:0,HTTP://127.0.0.1:0", ALL])
    for login, status in [("alice:alice-secret", 200), ("alice:wrong", 401), ("alice:", 401)]:
        assert ask(broker, headers=basic(login), tls=listener.context)[0] == status, login
    assert broker.says("http://127.0.0.1")


def test_certificates_are_those_of_kafka_and_need_https():
    with tempfile.TemporaryDirectory() as home, tempfile.TemporaryDirectory() as elsewhere:
        own, other = Certificates(home), Certificates(elsewhere)
        settings = own.listener(own.broker(), "ssl.client.auth=required", ALL)
        with Broker([*settings, "strom.admin.listener=HTTPS://localhost:0"]) as broker:
            for certificate, status in [(own.client("ann"), 200), (other.client("ann"), 401), (None, 401)]:
                tls = ssl.create_default_context(cafile=own.authority)
                if certificate:
                    tls.load_cert_chain(certificate)
                assert (ask(broker, tls=tls)[0], ask(broker, "/readyz", tls=tls)[0]) == (status, 200), certificate
        with Broker([*settings, LOCAL]) as broker:
            assert ask(broker)[0] == 403 and broker.says("nobody can use the services")
        for line in (f"ssl.truststore.location={other.authority}", "ssl.principal.mapping.rules=RULE:^CN=(ann)$/$1/"):
            refuses_to_start([*settings, "strom.admin.listener=HTTPS://localhost:0", f"listener.name.https.{line}"], "of its own")


def test_certificates_that_are_required_later_shut_the_services_until_a_restart():
    with tempfile.TemporaryDirectory() as home:
        own = Certificates(home)
        with Broker(own.listener(own.broker(), ALL, "strom.admin.listener=HTTPS://localhost:0")) as broker:
            tls = ssl.create_default_context(cafile=own.authority)
            tls.load_cert_chain(own.client("ann"))
            change = ["config", "set", "--broker", "1", "listener.name.ssl.ssl.client.auth=required"]
            strom(broker, *change, "--command-config", own.properties())
            until(lambda: "need a restart" in ask(broker, tls=tls)[1], "the services are shut")
            assert broker.says("nobody can use the services")
            assert ask(broker.restart(), tls=tls)[0] == 200


def test_new_connections_get_a_renewed_certificate_and_no_damaged_one():
    def connected():
        connection = http.client.HTTPSConnection(broker.admin, timeout=60, context=tls)
        connection.connect()
        return connection

    def serial():
        with contextlib.closing(connected()) as connection:
            return connection.sock.getpeercert()["serialNumber"]

    with tempfile.TemporaryDirectory() as home, contextlib.ExitStack() as stack:
        own = Certificates(home)
        store = pathlib.Path(own.broker())
        tls = ssl.create_default_context(cafile=own.authority)
        tls.load_cert_chain(own.client("ann"))
        broker = stack.enter_context(Broker(own.listener(store, "ssl.client.auth=required", ALL, "strom.admin.listener=HTTPS://localhost:0")))
        serials, kept = [serial()], []
        for _ in range(3):
            kept.append(stack.enter_context(contextlib.closing(connected())))
            own.broker()
            serials.append(until(lambda: (new := serial()) not in serials and new, "a new certificate"))
        store.write_text(store.read_text()[:-100])
        until(lambda: serial() == serials[-1] and broker.says("the old ones stay", 0.1), "the refusal of the file")
        # OpenSSL can use this key, and GnuTLS cannot.
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:brainpoolP256r1", "-nodes",
                        "-subj", "/CN=localhost", "-keyout", f"{home}/odd.pem", "-out", f"{home}/odd.pem"], check=True, capture_output=True)
        os.replace(f"{home}/odd.pem", store)
        until(lambda: serial() == serials[-1] and broker.says("GnuTLS refuses them", 0.1), "the refusal of the key")
        assert pathlib.Path(broker.home, "log").read_text().count("read new certificates listener=HTTPS") == 3
        assert serial() == serials[-1] and ask(broker, tls=tls)[0] == 200
        for connection in kept:
            connection.request("GET", "/subjects")
            assert connection.getresponse().status == 200


def test_tokens_are_those_of_the_identity_provider():
    with Provider() as provider, WithFlag([USERS[0], "sasl.enabled.mechanisms=OAUTHBEARER", *USERS[-2:], *trusting(provider)]) as broker:
        now = int(time.time())
        for token, status in [
            (provider.token("root"), 200), (provider.token("ann"), 403), (provider.token("root", aud="other"), 401),
            (provider.token("root", iat=now - 200, exp=now - 100), 401), (provider.token("root", key=Key(provider.home, "other")), 401),
        ]:
            assert ask(broker, "/config", {"Authorization": f"Bearer {token}"})[0] == status, token


def test_a_wrong_login_waits_for_its_refusal(enter):
    broker = enter(WithFlag([*USERS, "connection.failed.authentication.delay.ms=500"]))
    for path in ("/subjects", "/metrics"):
        begun = time.monotonic()
        assert ask(broker, path, basic("root:wrong"))[0] == 401 and time.monotonic() - begun >= 0.5, path


def test_an_address_that_tries_passwords_learns_nothing_and_keeps_nobody_out():
    with WithFlag([*USERS, SMALL, "connection.failed.authentication.delay.ms=600000"]) as broker, contextlib.ExitStack() as clients:
        assert ask(broker, headers=basic("ann:a:b"))[0] == 200
        guesses = [clients.enter_context(begin(broker, "GET /subjects", basic(f"ann:{number}"), "127.0.0.2")) for number in range(10)]
        until(lambda: len(wait(guesses, 0)) == 6, "six guesses get no place")
        assert status_of(begin(broker, "GET /subjects", basic("ann:a:b"), "127.0.0.2")) == 503
        assert ask(broker, headers=basic("root:root-secret"))[0] == 200
        assert broker.says("too many authentications wait")


def test_a_refused_request_is_not_asked_for_its_body(enter):
    broker = enter(WithFlag(USERS))
    for login, length, status in [({}, 9, 401), (basic("root:wrong"), 9, 401), (basic("ann:a:b"), 3 << 20, 413), (basic("ann:a:b"), 9, 100)]:
        headers = {**JSON, **login, "Expect": "100-continue", "Content-Length": length}
        assert status_of(begin(broker, "POST /subjects/a/versions", headers)) == status, (login, length)


def test_slow_bodies_keep_neither_metrics_nor_schemas_back():
    large = json.dumps({"schema": json.dumps({"type": "record", "name": "R", "doc": "d" * 30000, "fields": []})})
    with WithFlag([SMALL]) as broker, contextlib.ExitStack() as clients:
        assert ask(broker, "/subjects/a/versions", JSON, large)[0] == 200
        strom(broker, "topic", "create", "t", "-p", "30")
        for _ in range(2):
            slow = clients.enter_context(begin(broker, "POST /subjects/a", {**JSON, "Content-Length": 2 << 20}))
            slow.sendall(b" " * (1500 << 10))
        until(lambda: ask(broker, "/subjects/a", JSON, large)[0] == 503, "the memory for bodies is used up")
        for path in ("/metrics", "/schemas/ids/1"):
            status, text = ask(broker, path)
            assert status == 200 and len(text) > 16 << 10, (path, status, len(text))
        assert broker.says("the memory for HTTP bodies and answers is used up")


def test_the_owner_of_a_topic_reaches_no_other_subject(enter):
    broker = enter(WithFlag(USERS))
    as_root(broker, "acl", "add", "--allow", "ann", "--operation", "all", "--topic", "own")
    for login, path, body, status in [
        ("ann:a:b", "/config/own-value", {"alias": "other-value"}, 403), ("ann:a:b", "/config/own-value", {"alias": "own-key"}, 200),
        ("root:root-secret", "/config/own", {"alias": "other"}, 200), ("ann:a:b", "/config/own", {"normalize": True}, 200),
        ("ann:a:b", "/mode/own-key", {"mode": "IMPORT"}, 403), ("ann:a:b", "/mode/own-key", {"mode": "READONLY"}, 200),
        ("root:root-secret", "/mode/own-key", {"mode": "IMPORT"}, 200),
    ]:
        assert ask(broker, path, {**JSON, **basic(login)}, json.dumps(body), method="PUT")[0] == status, (login, path, body)


def test_the_audit_log_has_registrations_and_refusals_but_no_lists(enter):
    broker = enter(WithFlag(USERS))
    assert ask(broker, "/subjects/:.other:a/versions", {**JSON, **basic("root:root-secret")}, SCHEMA)[0] == 200
    assert ask(broker, "/contexts", basic("ann:a:b")) == (200, '["."]')
    assert ask(broker, "/contexts/.other/schemas/ids/1", basic("ann:a:b"))[0] == 403
    assert broker.says("access denied")
    lines = [line for line in broker.last_words().splitlines() if "authorizer:" in line]
    assert len(lines) == 2 and "operation=WRITE" in lines[0] and "TOPIC :.other:a" in lines[1], lines


def test_a_command_says_when_it_sends_a_login_without_encryption(enter):
    broker = enter(WithFlag(USERS))
    # The resolver takes 127.1 for this machine, and the command for any name.
    for host, is_told in [("127.0.0.1", False), ("127.1", True)]:
        url = f"ann:a:b@{host}:{broker.admin.split(':')[1]}"
        listed = run("schema", "list", "--registry", url, code=0)
        assert ("without encryption" in listed.stderr) == is_told and "a:b" not in listed.stderr, listed.stderr
