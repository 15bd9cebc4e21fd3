"""The REST catalog and the served files of real brokers, for pyiceberg, DuckDB and bare HTTP."""

import base64
import contextlib
import hashlib
import hmac
import http.client
import json
import os
import pathlib
import random
import re
import shutil
import signal
import socket
import ssl
import subprocess
import tempfile
import time
import urllib.parse
from xml.etree import ElementTree

import pytest
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType
from lib import commands
from lib.certificates import Certificates
from lib.cluster import Cluster, Node, free_ports, until
from lib.lake import attached, catalog
from lib.pages import Page
from lib.strom import ROOT, Broker, binary
from pyiceberg.exceptions import ForbiddenError, NoSuchTableError, OAuthError, UnauthorizedError

HTTP = ["strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=all"]
SASL = ["listeners=SASL_PLAINTEXT://127.0.0.1:0", "connection.failed.authentication.delay.ms=0"]
SCRAM = [
    *SASL, "sasl.enabled.mechanisms=SCRAM-SHA-512",
    "strom.add.scram=SCRAM-SHA-512=[name=root,password=root-secret],SCRAM-SHA-512=[name=ann,password=a+b:c]",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:root",
]
PLAIN = [
    *SASL, "sasl.enabled.mechanisms=PLAIN", "listener.name.sasl_plaintext.plain.sasl.jaas.config="
    'org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="secret";',
]
FORM = {"Content-Type": "application/x-www-form-urlencoded"}
NAMESPACES = "/iceberg/v1/namespaces"


@pytest.fixture
def broker(broker_with):
    return broker_with(HTTP)


def login_of(broker: Broker, user: str, password: str) -> list[str]:
    path = pathlib.Path(broker.home, f"{user}.properties")
    path.write_text(f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.username={user}\nsasl.password={password}\n")
    return ["--command-config", str(path)]


def strom(broker, *words, lines=None):
    """Runs a command; as root where logins are required."""
    login = login_of(broker, "root", "root-secret") if SASL[1] in broker.settings else []
    commands.strom(broker, *words, *login, text=lines, seconds=None)


def fill(broker, topic, values, create=True):
    """The table of a new topic commits only when it is asked to."""
    if create:
        settings = ["strom.lake=iceberg", "strom.lake.value=string", "strom.lake.commit.interval.ms=3600000"]
        strom(broker, "topic", "create", topic, "--partitions", "2", *(word for line in settings for word in ("--config", line)))
    strom(broker, "produce", topic, lines="".join(f"{value}\n" for value in values))


def ask(broker, path, headers=None, method="GET", body=None, tls=None):
    """The answer, with all its bytes in `body`."""
    kind, options = (http.client.HTTPSConnection, {"context": tls}) if tls else (http.client.HTTPConnection, {})
    with contextlib.closing(kind(broker.admin, timeout=60, **options)) as connection:
        connection.request(method, path, body, headers or {})
        answer = connection.getresponse()
        answer.body = answer.read()
        return answer


def values_in(table):
    return sorted(table.scan().to_arrow()["value"].to_pylist())


def trade(broker, **fields):
    answer = ask(broker, "/iceberg/v1/oauth/tokens", FORM, "POST", urllib.parse.urlencode({"grant_type": "client_credentials", **fields}))
    return answer.status, json.loads(answer.body)


def status_with(broker, token):
    return ask(broker, NAMESPACES, {"Authorization": f"Bearer {token}"}).status


class Files:
    """A client of S3 with the keys of one table. It sends each path as it is given."""

    def __init__(self, broker, topic, login=None):
        loaded = json.loads(ask(broker, f"{NAMESPACES}/live/tables/{topic}", login).body)
        self.broker, self.access, self.secret = broker, loaded["config"]["s3.access-key-id"], loaded["config"]["s3.secret-access-key"]
        self.bucket, self.folder = loaded["metadata"]["location"][len("s3://"):].split("/")
        self.metadata = loaded["metadata-location"][len(f"s3://{self.bucket}/"):]
        self.disk = pathlib.Path(broker.data, "lake", self.folder)

    def ask(self, key, method="GET", query=None, headers=None, signed_key=None):
        stamp, query = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), urllib.parse.urlencode(sorted((query or {}).items()), quote_via=urllib.parse.quote)
        headers = dict(sorted({"host": self.broker.admin, "x-amz-content-sha256": "UNSIGNED-PAYLOAD", "x-amz-date": stamp, **(headers or {})}.items()))
        lines = [method, f"/{self.bucket}/{signed_key or key}", query, *(f"{name}:{value}" for name, value in headers.items())]
        scope, secret = f"{stamp[:8]}/us-east-1/s3/aws4_request", f"AWS4{self.secret}".encode()
        digest = hashlib.sha256("\n".join([*lines, "", ";".join(headers), "UNSIGNED-PAYLOAD"]).encode()).hexdigest()
        for text in [*scope.split("/"), f"AWS4-HMAC-SHA256\n{stamp}\n{scope}\n{digest}"]:
            secret = hmac.digest(secret, text.encode(), "sha256")
        proof = f"AWS4-HMAC-SHA256 Credential={self.access}/{scope}, SignedHeaders={';'.join(headers)}, Signature={secret.hex()}"
        return ask(self.broker, f"/{self.bucket}/{key}" + f"?{query}" * bool(query), {**headers, "authorization": proof}, method)

    def listed(self, **query):
        """All keys and common prefixes, page by page."""
        names, query = [], {"list-type": "2", **{name.replace("_", "-"): value for name, value in query.items()}}
        while True:
            page = ElementTree.fromstring(self.ask("", query=query).body)
            names += [item.text for path in ("{*}Contents/{*}Key", "{*}CommonPrefixes/{*}Prefix") for item in page.findall(path)]
            if page.findtext("{*}IsTruncated") == "false":
                return sorted(names)
            query["continuation-token"] = page.findtext("{*}NextContinuationToken")


def test_readers_need_only_the_url_and_live_has_the_tail(broker):
    tables, sql = catalog(broker), attached(broker)
    assert tables.list_namespaces() == [("strom",), ("live",)] and tables.list_tables("strom") == []
    assert not os.path.exists(f"{broker.data}/lake")
    fill(broker, "Orders.eu", "ab")
    assert values_in(tables.load_table(("live", "Orders.eu"))) == ["a", "b"]
    fill(broker, "Orders.eu", "c", create=False)
    assert values_in(tables.load_table(("strom", "orders.EU"))) == ["a", "b"]
    assert sql.execute('SELECT value FROM lake.live."Orders.eu" ORDER BY 1').fetchall() == [("a",), ("b",), ("c",)]
    assert sql.execute("SELECT schema, name FROM (SHOW ALL TABLES) ORDER BY 1").fetchall() == [("live", "Orders.eu"), ("strom", "Orders.eu")]
    assert tables.table_exists(("strom", "Orders.eu")) and tables.namespace_exists("live") and not tables.namespace_exists("main")
    strom(broker, "topic", "delete", "Orders.eu")
    assert values_in(tables.load_table(("live", "Orders.eu"))) == ["a", "b", "c"]


def test_the_catalog_only_reads_and_says_what_is_missing():
    with Broker(HTTP) as broker:
        for topic in ("twin", "Twin"):
            fill(broker, topic, "a")
            assert ask(broker, f"{NAMESPACES}/live/tables/{topic}").status == 200
        assert b'"https://' in ask(broker, f"{NAMESPACES}/strom/tables/twin", {"X-Forwarded-Proto": "HTTPS, http"}).body
        strom(broker, "topic", "create", "plain")
        for method, path, status, kind in [
            ("GET", "/strom/tables/TWIN", 404, "NoSuchTable"), ("GET", "/live/tables/plain", 404, "NoSuchTable"),
            ("GET", "/strom%1Ftwin/tables/files", 404, "NoSuchTable"),
            ("GET", "/main/tables", 404, "NoSuchNamespace"), ("GET", "?parent=main", 404, "NoSuchNamespace"),
            ("GET", "/strom/views", 404, "NotFound"), ("DELETE", "/strom/tables/twin", 405, "UnsupportedOperation"),
        ]:
            error = json.loads(ask(broker, NAMESPACES + path, method=method).body)["error"]
            assert (error["code"], error["type"]) == (status, kind + "Exception"), (path, error)
        assert json.loads(ask(broker, f"{NAMESPACES}?parent=strom").body) == {"namespaces": []}
        for headers in ({"Host": "pages.example"}, {"Origin": "http://pages.example"}):
            assert ask(broker, f"{NAMESPACES}/strom/tables/twin", headers).status == 403
        proxied = ask(broker, f"{NAMESPACES}/strom/tables/twin", {"Host": "strom:443", "X-Forwarded-Proto": "https"})
        assert json.loads(proxied.body)["config"]["s3.endpoint"] == "https://strom:443"
        assert trade(broker)[0] == 200 and ask(broker, "/subjects").status == 200
    with Broker([HTTP[0], "strom.admin.services=registry"]) as broker:
        assert ask(broker, "/iceberg/v1/config").status == 404


def test_no_two_tables_have_one_name(broker):
    tables = catalog(broker)
    for value in "ab":
        fill(broker, "orders", value)
        tables.load_table("live.orders")
        strom(broker, "topic", "delete", "orders")
    _, (_, ended) = tables.list_tables("strom")
    fill(broker, ended, "c")
    assert [values_in(tables.load_table(("live", name))) for name in (ended + "_", "orders", ended)] == [["a"], ["b"], ["c"]]


def test_keys_open_only_the_folder_of_their_table(broker):
    for topic in ("own", "other"):
        fill(broker, topic, "a")
    own, other = Files(broker, "own"), Files(broker, "other")
    assert own.ask(own.metadata).body == (own.disk.parent / own.metadata).read_bytes()
    for key, status in [
        (other.metadata, 403), (f"{own.folder}x/a", 403), (f"{own.folder}/../{other.metadata}", 404),
        (f"{own.folder}/%2e%2e/{other.metadata}", 404), (f"{own.folder}/..%2f..%2fmeta.properties", 404), ("../meta.properties", 403),
        (f"/{own.metadata}", 403), (f"{own.metadata}%00", 404), (f"{own.folder}/metadata", 404), (f"{own.folder}/", 404), (own.folder, 404),
    ]:
        assert own.ask(key).status == status, key
    for prefix in (f"{other.folder}/", "other"):
        assert own.ask("", query={"list-type": "2", "prefix": prefix}).status == 403
    assert own.listed(prefix=f"{own.folder}/../") == [] and own.listed(delimiter="/") == [f"{own.folder}/"]
    assert own.ask(own.metadata, signed_key=f"{own.folder}/a").status == 403 and ask(broker, f"/{own.bucket}/{own.metadata}").status == 403
    assert [own.ask(own.metadata, method).status for method in ("PUT", "DELETE", "HEAD")] == [405, 405, 200]
    own.access, right = other.access, own.access
    assert b"SignatureDoesNotMatch" in own.ask(other.metadata).body
    own.access = right
    strom(broker, "topic", "delete", "own")
    strom(broker, "lake", "drop", "own")
    until(lambda: own.ask(own.metadata).status == 403, "the keys end with the table")
    assert ask(broker, f"{NAMESPACES}/strom/tables/own").status == 404


def test_files_come_by_range_in_pieces_and_lists_in_pages(broker):
    fill(broker, "orders", "a")
    files = Files(broker, "orders")
    data, key = random.randbytes(1 << 20) * 96 + b"end", f"{files.folder}/x/large"
    (files.disk / "x" / "y").mkdir(parents=True)
    for name, content in {"large": data, "empty": b"", "a&b c": b"1", "y/1": b"1", "y/2": b"2", "z": b"3"}.items():
        (files.disk / "x" / name).write_bytes(content)
    for header, part in [("0-0", data[:1]), ("5-300000", data[5:300001]), ("-3", b"end"), (f"{len(data) - 2}-{10**30}", b"nd")]:
        answer = files.ask(key, headers={"range": f"bytes={header}"})
        assert (answer.status, answer.body) == (206, part) and answer.headers["Content-Range"].endswith(f"/{len(data)}"), header
    assert files.ask(key, headers={"range": f"bytes={len(data)}-"}).status == 416
    head, before = files.ask(key, "HEAD"), broker.memory()[1]
    modified = time.strftime("%a, %d %b %Y %H:%M:%S GMT", time.gmtime((files.disk / "x" / "large").stat().st_mtime))
    assert (head.headers["Content-Length"], head.headers["Last-Modified"]) == (str(len(data)), modified)
    assert files.ask(key).body == data and broker.memory()[1] - before < 48
    assert (files.ask(f"{files.folder}/x/empty").body, files.ask(f"{files.folder}/x/a%26b%20c").body) == (b"", b"1")
    inside = f"{files.folder}/x/"
    for size in ("1", "2", "1000"):
        assert files.listed(prefix=inside, delimiter="/", max_keys=size) == [inside + name for name in ("a&b c", "empty", "large", "y/", "z")]
    assert files.listed(prefix=inside, start_after=inside + "y/1") == [inside + "y/2", inside + "z"]
    assert files.listed(prefix=inside + "a", encoding_type="url") == [inside + "a%26b%20c"]


def test_with_logins_a_table_needs_read_on_its_topic(broker_with):
    broker = broker_with([*SCRAM, *HTTP])
    for topic in ("orders", "wages"):
        fill(broker, topic, "a")
        catalog(broker, credential="root:root-secret").load_table(("live", topic))
    strom(broker, "acl", "add", "--allow", "User:ann", "--operation", "read", "--topic", "orders", "--topic", "absent")
    tables = catalog(broker, credential="ann:a+b:c")
    until(lambda: tables.list_tables("strom") == [("strom", "orders")], "ann sees her table")
    assert values_in(tables.load_table("live.orders")) == ["a"]
    assert attached(broker, "CLIENT_ID 'ann', CLIENT_SECRET 'a+b:c', OAUTH2_SERVER_URI "
                    f"'http://{broker.admin}/iceberg/v1/oauth/tokens'").execute("SELECT value FROM lake.live.orders").fetchall() == [("a",)]
    for error, act in [
        (ForbiddenError, lambda: tables.load_table("strom.wages")), (ForbiddenError, lambda: tables.load_table("live.WAGES")),
        (ForbiddenError, lambda: tables.load_table("strom.unknown")), (NoSuchTableError, lambda: tables.load_table("strom.absent")),
        (UnauthorizedError, lambda: catalog(broker)), (OAuthError, lambda: catalog(broker, credential="ann:wrong")),
    ]:
        with contextlib.suppress(error):
            act()
            raise AssertionError(f"no {error.__name__}")
    token = trade(broker, client_id="ann", client_secret="a+b:c")[1]["access_token"]
    start, _, end, proof = token.split(".")
    assert [status_with(broker, text) for text in (token, f"{start}.cm9vdA.{end}.{proof}", token.replace(end, end + "0"))] == [200, 401, 401]
    renewal = ask(broker, "/iceberg/v1/oauth/tokens", {**FORM, "Authorization": f"Bearer {token}"}, "POST", "grant_type=client_credentials")
    assert renewal.status == 401
    assert trade(broker, client_id="ann", client_secret="a+b:c", grant_type="password")[1]["error"] == "unsupported_grant_type"
    assert status_with(broker.restart(), token) == 200
    strom(broker, "acl", "remove", "--allow", "User:ann", "--operation", "read", "--topic", "orders")
    until(lambda: ask(broker, f"{NAMESPACES}/strom/tables/orders", {"Authorization": f"Bearer {token}"}).status == 403, "the right ends with its ACL")
    strom(broker, "user", "password", "ann", "--mechanism", "SCRAM-SHA-512", "--password-file", "-", lines="another\n")
    until(lambda: status_with(broker, token) == 401, "the token ends with the password")


def basic(login: str) -> dict[str, str]:
    return {"Authorization": f"Basic {base64.b64encode(login.encode()).decode()}"}


def test_keys_end_with_the_right_the_password_and_the_user(broker_with) -> None:
    def answers(status: int, files: Files) -> None:
        until(lambda: files.ask(files.metadata).status == status, f"the keys get {status}")
        assert files.ask("", query={"list-type": "2"}).status == status

    right = ["--allow", "User:ann", "--operation", "read", "--topic", "orders"]
    broker = broker_with([*SCRAM, *HTTP])
    fill(broker, "orders", "a")
    strom(broker, "acl", "add", *right)
    first, root = until(lambda: Files(broker, "orders", basic("ann:a+b:c")), "keys"), Files(broker, "orders", basic("root:root-secret"))
    for verb, status in (("remove", 403), ("add", 200)):
        strom(broker, "acl", verb, *right)
        answers(status, first)
    strom(broker, "user", "password", "ann", "--mechanism", "SCRAM-SHA-512", "--password-file", "-", lines="another\n")
    answers(403, first)
    second = Files(broker, "orders", basic("ann:another"))
    answers(200, second)
    answers(403, first)
    strom(broker, "user", "delete", "ann")
    answers(403, second)
    answers(200, root)


def test_the_table_of_an_earlier_namesake_needs_a_right_on_the_id_of_its_topic(broker_with) -> None:
    def refused(name: str) -> str:
        until(lambda: ask(broker, f"{NAMESPACES}/strom/tables/{name}", ann).status == 403, "the table is closed")
        assert ("strom", name) not in tables.list_tables("strom") and files.ask(files.metadata).status == 403
        assert name not in [each["table"] for each in json.loads(commands.strom(broker, "lake", "status", "--quick", "--json", *as_ann))]
        commands.strom(broker, "lake", "verify", name, *as_ann, code=1)
        return re.findall(r"@[\w-]+", ask(broker, f"{NAMESPACES}/live/tables/{name}", ann).body.decode())[0]

    broker = broker_with([*SCRAM, *HTTP])
    ann, tables, as_ann = basic("ann:a+b:c"), catalog(broker, credential="ann:a+b:c"), login_of(broker, "ann", "a+b:c")
    strom(broker, "acl", "add", "--allow", "User:ann", "--operation", "read", "--topic", "orders")
    fill(broker, "orders", "a")
    strom(broker, "topic", "delete", "orders")
    files = Files(broker, "orders", ann)
    for verb in ("create", "delete"):
        strom(broker, "topic", verb, "orders")
        refused("orders")
    fill(broker, "orders", "b")
    assert values_in(tables.load_table("live.orders")) == ["b"]
    _, (_, earlier) = catalog(broker, credential="root:root-secret").list_tables("strom")
    strom(broker, "acl", "add", "--allow", "User:ann", "--operation", "read", "--topic", refused(earlier))
    assert values_in(until(lambda: tables.load_table(("strom", earlier)), "the table opens")) == ["a"]
    commands.strom(broker, "lake", "verify", earlier, *as_ann)


def test_a_table_keeps_its_readers_although_its_id_has_no_acl(broker_with) -> None:
    def status(name: str) -> int:
        return ask(broker, f"{NAMESPACES}/strom/tables/{name}", basic("ann:a+b:c")).status

    broker = broker_with([*SCRAM, *HTTP, "allow.everyone.if.no.acl.found=true"])
    fill(broker, "orders", "a")
    strom(broker, "topic", "delete", "orders")
    strom(broker, "topic", "create", "orders")
    assert status("orders") == 200
    strom(broker, "acl", "add", "--allow", "User:ann", "--operation", "read", "--topic", "orders")
    until(lambda: status("orders") == 403, "the right on the new topic does not open the old table")


def test_the_quick_start_works_in_an_empty_folder_and_columns_come_before_rows() -> None:
    page = Page(pathlib.Path(ROOT, "docs/how-to/lake.md"), varying=[], repeated="")
    create, register, produce, _ = (command.line.removeprefix("strom ") for command in page.opening)
    with Broker(HTTP) as broker, tempfile.TemporaryDirectory() as folder:
        def enter(topic: str, *lines: str) -> None:
            for line in lines:
                subprocess.run(["bash", "-c", f'"$0" {line.replace("orders", topic)}', binary()], cwd=folder, input=b"", check=True,
                               stdout=subprocess.DEVNULL, env={"STROM_BOOTSTRAP": broker.bootstrap})

        sql = attached(broker)
        enter("filled", create, register, produce)
        enter("empty", create, register)
        for topic in ("filled", "empty"):
            assert sql.execute(f"SELECT item FROM lake.strom.{topic} WHERE price > 4").fetchall() == []
        enter("empty", produce)
        assert sql.execute("SELECT sum(price) FROM lake.live.empty").fetchall() == [(9.5,)]
        for topic, more, first in (("one", "", "a"), ("two", "message B { A a = 1; }", "__partition")):
            enter(topic, create, f"schema add orders-value - <<< 'syntax = \"proto3\"; message A {{ int32 a = 1; }} {more}'")
            assert catalog(broker).load_table(("strom", topic)).schema().fields[0].name == first


def test_a_stopping_broker_says_so_to_a_flush() -> None:
    def questions(broker: Broker) -> list[str]:
        return re.findall(r'requests_total{api="AskLake"} \d+', ask(broker, "/metrics").body.decode())

    with socket.create_server(("127.0.0.1", 0)) as silent, tempfile.TemporaryDirectory() as store:
        with Broker([*HTTP, f"strom.lake.store=file://{store}", f"strom.lake.catalog=http://127.0.0.1:{silent.getsockname()[1]}"]) as broker:
            fill(broker, "orders", "a")
            earlier = questions(broker)
            with subprocess.Popen([binary(), "lake", "flush", "orders", "-b", broker.bootstrap], stderr=subprocess.PIPE, text=True) as flush:
                until(lambda: questions(broker) != earlier, "the flush waits")
                os.kill(broker.pid, signal.SIGTERM)
                assert "broker 1 is stopping" in (said := flush.communicate()[1]), said
            silent.close()


def test_a_history_needs_read_on_the_topic_of_its_table(broker_with):
    broker = broker_with([*SCRAM, *HTTP])
    for topic in ("orders", "wages"):
        settings = ["strom.lake=iceberg", "strom.lake.value=string", "strom.lake.mode=upsert", "strom.lake.history=changelog"]
        strom(broker, "topic", "create", topic, *(word for line in settings for word in ("--config", line)))
        fill(broker, topic, "a", create=False)
    strom(broker, "lake", "flush", "orders", "wages")
    strom(broker, "acl", "add", "--allow", "User:ann", "--operation", "read", "--topic", "orders", "--topic", "wages__changelog")
    tables = catalog(broker, credential="ann:a+b:c")
    until(lambda: tables.list_tables("live") == [("live", "orders"), ("live", "orders__changelog")], "ann sees her tables")
    assert values_in(tables.load_table("live.ORDERS__changelog")) == ["a"]
    with contextlib.suppress(ForbiddenError):
        tables.load_table("strom.wages__changelog")
        raise AssertionError("the name of a history gives a right")


def test_the_mode_schema_needs_the_right_to_read_all_schemas(broker_with):
    def outcomes():
        mode, topic = {"strom.lake.value": " schema "}, ResourceType.TOPIC
        change = ConfigEntry("strom.lake.key", "schema", incremental_operation=AlterConfigOpType.SET)
        calls = [
            admin.create_topics([NewTopic("new", 1, config=mode)], validate_only=True), admin.alter_configs([ConfigResource(topic, "mine", mode)]),
            admin.incremental_alter_configs([ConfigResource(topic, "mine", incremental_configs=[change])]),
        ]
        return [future.exception(60) for call in calls for future in call.values()]

    broker = broker_with([*SCRAM, *HTTP])
    strom(broker, "acl", "add", "--allow", "User:ann", "--operation", "all", "--topic", "mine", "--topic", "new")
    strom(broker, "topic", "create", "mine")
    admin = AdminClient({
        "bootstrap.servers": broker.bootstrap, "security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-512",
        "sasl.username": "ann", "sasl.password": "a+b:c", "log_level": 0,
    })
    assert ["needs READ on the topic _schemas" in str(error) for error in outcomes()] == [True] * 3
    strom(broker, "acl", "add", "--allow", "User:ann", "--operation", "read", "--topic", "_schemas")
    until(lambda: outcomes() == [None] * 3, "the mode is allowed")


def test_a_token_of_plain_ends_after_its_time(broker_with):
    broker = broker_with([*PLAIN, *HTTP])
    def made(user, password, end):
        claim = f"strom.{base64.urlsafe_b64encode(user.encode()).decode().rstrip('=')}.{end}"
        signed = f"{broker.cluster} {claim}".encode()
        proof = hmac.digest(hashlib.pbkdf2_hmac("sha256", password.encode(), signed, 4096), signed, "sha256")
        return f"{claim}.{base64.urlsafe_b64encode(proof).decode().rstrip('=')}"

    answer = trade(broker, client_id="ann", client_secret="secret")[1]
    end = int(answer["access_token"].split(".")[2])
    assert answer["access_token"] == made("ann", "secret", end) and answer["expires_in"] == 3600
    tokens = [made("ann", "secret", end), made("ann", "secret", end - 3_600_001), made("ann", "wrong", end), made("nobody", "", end)]
    assert [status_with(broker, token) for token in tokens] == [200, 401, 401, 401]


def test_every_broker_of_a_cluster_has_the_tables_and_takes_the_token():
    login = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="root" password="root-secret";'
    ports, store = list(free_ports(2)), tempfile.TemporaryDirectory()
    shared = [
        *SCRAM[1:], *HTTP, f"listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config={login}", f"strom.lake.store=file://{store.name}",
        "controller.quorum.voters=" + ",".join(f"{number}@127.0.0.1:{port}" for number, port in enumerate(ports, 1)),
    ]
    first, second = (Node([*shared, f"node.id={number}", f"listeners=SASL_PLAINTEXT://127.0.0.1:{port}"]) for number, port in enumerate(ports, 1))
    with store, Cluster([first, second]) as cluster:
        cluster.start()
        token = trade(first, client_id="root", client_secret="root-secret")[1]["access_token"]
        for index, node in enumerate((first, second)):
            fill(node, "orders", "ab"[index], create=node is first)
            table = catalog(node, token=token).load_table("live.orders")
            assert values_in(table) == ["a", "b"][:index + 1] and table.config == {} and table.location().startswith("file://")


def test_files_come_over_tls_where_the_catalog_does():
    with tempfile.TemporaryDirectory() as home:
        own = Certificates(home)
        with Broker(own.listener(own.broker(), HTTP[1], "strom.admin.listener=HTTPS://localhost:0")) as broker:
            command = ["topic", "create", "orders", "--config", "strom.lake=iceberg", "--command-config", own.properties()]
            strom(broker, *command)
            loaded = ask(broker, f"{NAMESPACES}/live/tables/orders", tls=ssl.create_default_context(cafile=own.authority))
            assert json.loads(loaded.body)["config"]["s3.endpoint"] == f"https://{broker.admin}"


class TwoDisks(Broker):
    order = "ab"

    def __init__(self):
        super().__init__(HTTP)
        self.settings.append(f"metadata.log.dir={self.home}/a")

    @property
    def data(self):
        return ",".join(f"{self.home}/{name}" for name in self.order)


def test_tables_are_found_in_any_data_directory_and_named_after_a_change_of_the_store():
    with TwoDisks() as broker:
        fill(broker, "orders", "a")
        strom(broker, "lake", "flush", "orders")
        broker.order = "ba"
        broker.restart()
        assert values_in(catalog(broker).load_table("live.orders")) == ["a"]
        broker.settings.append(f"strom.lake.store=file://{broker.home}/store")
        broker.restart()
        (folder,) = pathlib.Path(broker.home, "a/lake").glob("orders-*")
        assert f"{folder.name} of the data directory" in ask(broker, f"{NAMESPACES}/strom/tables/orders").body.decode()


def test_a_table_without_rows_follows_a_log_that_begins_anew():
    with TwoDisks() as broker:
        strom(broker, "topic", "create", "orders", "--config", "strom.lake.value=string")
        fill(broker, "orders", "abc", create=False)
        strom(broker, "cluster", "move-dir", "orders:0", "--broker", "1", "--to", f"{broker.home}/b")
        until(lambda: os.path.isdir(f"{broker.home}/b/orders-0"), "the log has moved")
        strom(broker, "topic", "delete-records", "orders:0", "--before", "3")
        strom(broker, "config", "set", "--topic", "orders", "strom.lake=iceberg")
        strom(broker, "lake", "flush", "orders")
        broker.end()
        shutil.rmtree(f"{broker.home}/b")
        os.mkdir(f"{broker.home}/b")
        election = [binary(), "topic", "elect", "orders", "--unclean", "-b", broker.start().bootstrap]
        until(lambda: subprocess.run(election, capture_output=True).returncode == 0, "the empty log leads")
        fill(broker, "orders", "vwxyz", create=False)
        assert values_in(catalog(broker).load_table("live.orders")) == list("vwxyz")


def test_a_broker_writes_no_rows_to_a_folder_that_it_does_not_share():
    class AtHome(Node):
        def command(self):
            return ["env", "-C", self.home, *super().command()]

    settings = [*HTTP, "strom.lake.store=file:///proc/self/cwd/store"]
    with AtHome(settings) as first, AtHome(settings, ["--join", first.bootstrap]) as second:
        strom(second, "topic", "create", "orders", "--replica-assignment", "1,2", "--config", "strom.lake=iceberg")
        strom(second, "produce", "orders", "--partition", "1", lines="a\n")
        assert b"broker 2 does not see the table" in ask(first, f"{NAMESPACES}/live/tables/orders").body
        assert not list(pathlib.Path(second.home).rglob("*.parquet"))
