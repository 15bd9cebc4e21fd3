"""Who gets into the HTTP API, as whom, and how far: settings, cookies, certificates, quotas and limits."""

import base64
import contextlib
import http.client
import json
import re
import signal
import ssl
from concurrent.futures import ThreadPoolExecutor

import pytest
from lib.api import SERVED, Api
from lib.certificates import Certificates
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import strom
from lib.provider import Key, Provider, settings as trusting
from lib.strom import Broker, NotReady

pytestmark = pytest.mark.smoke
AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
USERS = ["listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=SCRAM-SHA-512",
         "strom.add.scram=SCRAM-SHA-512=[name=ann,password=secret]"]
BROWSER = {"Accept": "text/html,application/xhtml+xml"}
RECORDS = "/api/v1/topics/t/records"


def begin(broker, line, headers=None, body=None, tls=None, source="127.0.0.1"):
    """The answer to a request such as `GET /`, of which only the head is read; closing it ends the connection."""
    kind, more = (http.client.HTTPSConnection, {"context": tls}) if tls else (http.client.HTTPConnection, {})
    connection = kind(broker.admin, timeout=60, source_address=(source, 0), **more)
    usual = {"Content-Type": "application/json", "Connection": "close"}
    connection.request(*line.split(), body and json.dumps(body), usual | (headers or {}))
    return connection.getresponse()


def ask(*words, **more):
    with begin(*words, **more) as answer:
        answer.text = answer.read().decode()
        return answer


def cookie(broker, authorization):
    given = ask(broker, "POST /api/v1/login", {"Authorization": authorization}).headers["Set-Cookie"]
    assert "HttpOnly; SameSite=Strict" in given, given
    return {"Cookie": "other=1; " + given.split(";")[0]}


def test_records_are_served_only_where_a_setting_says_so():
    for services, statuses in ("registry", [404, 404, 200]), ("api", [200, 404, 404]), ("console", [200, 200, 302]):
        with Broker([SERVED[0], f"strom.admin.services={services}"]) as broker:
            found = [ask(broker, f"GET {path}", {"Accept": BROWSER["Accept"] + ",*/*"}).status
                     for path in ("/api/v1/topics", "/console/", "/")]
            assert found == statuses, (services, found)


def test_a_protection_that_is_misspelled_stops_the_start():
    for setting in ("strom.api.readonly=true", "strom.console.read.only=true", "strom.masks=value",
                    "strom.api.masked.fields=card.number", "strom.api.masked.fields=value.a value.b"):
        try:
            with Broker([*SERVED, setting]):
                raise AssertionError(f"it started with {setting}")
        except NotReady as error:
            assert "strom.api." in str(error), error


def test_the_files_of_the_console_are_guarded_and_cached(broker_with):
    broker = broker_with([*SERVED, *USERS])
    assert broker.says(f"http://{broker.admin}/console/")
    assert ask(broker, "GET /console").headers["Location"] == "console/"
    headers = ask(broker, "GET /console/").headers
    assert "require-trusted-types-for 'script'" in headers["Content-Security-Policy"]
    known = {"If-None-Match": headers["ETag"]}
    assert [ask(broker, f"GET /console/{name}", known).status for name in ("", "main.js", "../x")] == [304, 200, 404]


def test_other_pages_neither_read_nor_change(broker_with):
    broker = broker_with([*SERVED, "strom.api.read.only=true"])
    for headers in {"Origin": "http://a.example"}, {"Host": "a.example"}, {"Sec-Fetch-Site": "same-site"}:
        assert ask(broker, "GET /api/v1/topics", headers).status == 403, headers
    for headers, status in ({"Origin": f"http://{broker.admin}"}, 403), ({}, 200):
        assert ask(broker, "POST /subjects/a/versions", headers, {"schema": '"int"'}).status == status
    for line, body in [("DELETE /subjects/a", None), ("DELETE /subjects/a/versions/1", None), ("DELETE /config/a", None),
                       ("PUT /config", {"compatibility": "NONE"}), ("PUT /mode", {"mode": "READONLY"})]:
        refused = ask(broker, line, body=body)
        assert refused.status == 403 and "strom.api.read.only" in refused.text, line
    assert ask(broker, "POST /subjects/a", body={"schema": '"int"'}).status == 200
    assert json.loads(ask(broker, "POST /topics/t", body={"records": []}).text)["error_code"] == 403


def test_a_cookie_opens_api_and_registry_until_the_password_changes(broker_with):
    broker = broker_with([*SERVED, *USERS, "strom.admin.users=reader:secret"])
    assert "WWW-Authenticate" in ask(broker, "GET /metrics", {"X-Requested-With": "XMLHttpRequest"}).headers
    assert "Basic" in ask(broker, "GET /api/v1/session").headers["WWW-Authenticate"]
    assert "WWW-Authenticate" not in ask(broker, "GET /api/v1/session", {"X-Requested-With": "strom"}).headers
    ann = cookie(broker, "Basic " + base64.b64encode(b"ann:secret").decode())
    assert json.loads(ask(broker, "GET /api/v1/session", ann).text)["user"] == "User:ann"
    lines = "GET /subjects", "GET /iceberg/v1/config", "POST /api/v1/login"
    assert [ask(broker, line, ann).status for line in lines] == [200, 401, 401]
    ask(broker, "POST /api/v1/topics", ann, {"topic": "t"})
    with begin(broker, f"GET {RECORDS}?follow=true", ann) as stream:
        assert ask(broker, "PUT /api/v1/users/ann/password", ann, {"password": "new"}).status == 200
        assert any(b'"status":401' in stream.readline() for _ in range(12))
    assert ask(broker, "GET /api/v1/session", ann).status == 401


def test_the_metrics_need_credentials_if_clients_do(broker_with):
    def statuses(*settings):
        users = USERS[2] + ",SCRAM-SHA-512=[name=admin,password=secret]"
        broker = broker_with([*USERS[:2], users, AUTHORIZER, "super.users=User:admin", SERVED[0], *settings])
        assert ask(broker, "GET /readyz").status == 200
        logins = [{}, *(Api(broker, login).headers for login in ("admin:wrong", "ann:secret", "admin:secret"))]
        return [ask(broker, "GET /metrics", login).status for login in logins]

    assert statuses() == [401, 401, 403, 200]
    assert statuses("strom.admin.metrics.open=true") == [200] * 4


def test_a_token_of_the_identity_provider_becomes_a_cookie():
    with Provider() as provider:
        with Broker([*SERVED, USERS[0], "sasl.enabled.mechanisms=OAUTHBEARER", *trusting(provider)]) as broker:
            ann = cookie(broker, f"Bearer {provider.token('ann')}")
            assert json.loads(ask(broker, "GET /api/v1/session", ann).text)["user"] == "User:ann"
            assert json.loads(ask(broker, "POST /api/v1/logout", ann).text) == {"revoked": True}
            # The last character of the signature has bits that do not count.
            respelled = {"Cookie": ann["Cookie"][:-1] + chr(ord(ann["Cookie"][-1]) + 1)}
            assert [ask(broker, "GET /api/v1/session", each).status for each in (ann, respelled)] == [401, 401]
            foreign = provider.token("ann", key=Key(provider.home, "other"))
            assert ask(broker, "POST /api/v1/login", {"Authorization": f"Bearer {foreign}"}).status == 401


def test_a_logout_and_a_withdrawn_right_hold_on_every_broker(cluster_of) -> None:
    shared = [*SERVED, USERS[1], USERS[2] + ",SCRAM-SHA-512=[name=admin,password=secret]", AUTHORIZER,
              "super.users=User:admin", "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512",
              "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram."
              'ScramLoginModule required username="admin" password="secret";']
    own = [[*shared, f"listeners=SASL_PLAINTEXT://127.0.0.1:{port}"] for port in free_ports(2)]
    cluster = cluster_of(1, own[0])
    first, second = cluster.nodes[0], cluster.join(own[1])
    admin = Api(second, "admin:secret")
    acls = {"acls": [{"resource_type": "TOPIC", "name": "t", "principal": "User:ann", "operation": "READ"}]}
    admin.post("/topics", {"topic": "t", "partitions": 2}, status=201)
    admin.post("/acls", acls, status=201)
    ended, kept = (cookie(node, Api(node, "ann:secret").headers["Authorization"]) for node in cluster.nodes)

    def statuses(login: dict[str, str]) -> set[int]:
        return {ask(node, f"GET {RECORDS}", login).status for node in cluster.nodes}

    until(lambda: statuses(ended) == {200}, "the ACL")
    with begin(first, f"GET {RECORDS}?follow=true", ended) as stream:
        assert json.loads(ask(second, "POST /api/v1/logout", ended).text) == {"revoked": True}
        assert any(b'"status":401' in stream.readline() for _ in range(12))
    bearer = {"Authorization": "Bearer " + ended["Cookie"].rpartition("=")[2]}
    assert statuses(ended) == statuses(bearer) == {ask(first, "POST /api/v1/login", bearer).status} == {401}
    for node in second, first:
        node.end()
    cluster.start()
    until(lambda: statuses(kept) == {200}, "the restart", 120)
    assert statuses(ended) == {401}
    with begin(second, f"GET {RECORDS}?follow=true", kept) as stream:
        admin.post("/acls/delete", acls)
        assert ask(second, f"GET {RECORDS}", kept).status == 403
        assert any(b'"status":403' in stream.readline() for _ in range(12))


def test_the_catalog_refuses_masked_tables(broker_with) -> None:
    broker = broker_with([*SERVED, "strom.api.masked.fields=pay:value.card"])
    api, tables = Api(broker), "GET /iceberg/v1/namespaces/strom/tables"
    for topic in "open", "pay":
        api.post("/topics", {"topic": topic, "configs": {"strom.lake": "iceberg"}}, status=201)
        api.post(f"/topics/{topic}/records", {"value": {"card": 1}})
        until(lambda: api.post(f"/tables/{topic}/flush"), "the table", 120)
    assert [ask(broker, f"{tables}/{name}").status for name in ("open", "pay", "PAY")] == [200, 403, 404]
    assert [table["name"] for table in json.loads(ask(broker, tables).text)["identifiers"]] == ["open"]


def test_a_masked_column_is_hidden_in_the_primary_key_too(broker_with, tmp_path) -> None:
    broker = broker_with([*SERVED, "strom.api.masked.fields=value.email"])
    (file := tmp_path / "people.csv").write_text("email,city\nann@example.com,Oslo\n")
    for table, key in ("people", "email,city"), ("cities", "city"):
        strom(broker, "table", "load", table, file, "--primary-key", key, "--registry", f"http://{broker.admin}")
    topic = "GET /api/v1/topics/people"
    (record,) = json.loads(ask(broker, f"{topic}/records").text)["records"]
    assert record["key"] == {"email": "***", "city": "Oslo"}
    for query in "keyEncoding=hex", "keyEncoding=base64", "keyEncoding=text":
        assert json.loads(ask(broker, f"{topic}/records?{query}").text)["records"][0]["key"] in ("***", record["key"]), query
    assert not json.loads(ask(broker, f"{topic}/records?search=ann").text)["records"]
    for path in f"partitions/{record['partition']}/records/0/key", "keys":
        assert ask(broker, f"{topic}/{path}").status == 403, path
    assert ask(broker, "GET /api/v1/topics/cities/keys").status == 200


def test_other_nodes_see_the_certificate_and_the_address_of_the_caller():
    certificates = Certificates()
    shared = [
        *certificates.listener(certificates.broker("127.0.0.1"))[1:], "ssl.client.auth=required", AUTHORIZER,
        "ssl.principal.mapping.rules=RULE:.*CN=(ann).*/$1/,RULE:.+/admin/", "super.users=User:admin", SERVED[1],
        "strom.admin.listener=HTTPS://127.0.0.1:0", "security.inter.broker.protocol=SSL",
    ]
    ports = dict(enumerate(free_ports(2), 1))
    shared.append("controller.quorum.voters=" + ",".join(f"{n}@127.0.0.1:{port}" for n, port in ports.items()))
    admin, ann = (ssl.create_default_context(cafile=certificates.authority) for _ in range(2))
    admin.load_cert_chain(certificates.client("admin"))
    ann.load_cert_chain(certificates.client("ann"))
    with Cluster([Node([*shared, f"node.id={n}", f"listeners=SSL://127.0.0.1:{p}"]) for n, p in ports.items()]) as both:
        both.start()
        node, topic = both.node(1), {"topic": "t", "partitions": 2, "replicas": 2}
        until(lambda: ask(node, "POST /api/v1/topics", body=topic, tls=admin).status == 201, "two brokers")
        acl = {"resource_type": "TOPIC", "name": "t", "principal": "User:ann"}
        acls = [acl | {"operation": "DESCRIBE"}, acl | {"operation": "WRITE", "host": "127.0.0.2"}]
        assert ask(node, "POST /api/v1/acls", body={"acls": acls}, tls=admin).status == 201
        for record in {"value": 1, "partition": 0}, {"value": 1, "partition": 1}:
            until(lambda: ask(node, f"POST {RECORDS}", body=record, tls=ann, source="127.0.0.2").status == 200, "ACLs")
            assert ask(node, f"POST {RECORDS}", body=record, tls=ann).status == 403


def test_a_quota_holds_across_calls(broker_with):
    broker = broker_with(SERVED)
    api = Api(broker)
    api.post("/topics", {"topic": "t"}, status=201)
    api.patch("/quotas", {"entity": {"user": None}, "quotas": {"producer_byte_rate": 1000}})
    api.post("/topics/t/records", {"value": "x" * 500_000})
    answer = ask(broker, f"POST {RECORDS}", body={"value": "x"})
    assert answer.status == 429 and int(answer.headers["Retry-After"]) > 0
    assert api.get("/topics/t")["records"] == 1
    api.patch("/quotas", {"entity": {"user": None}, "quotas": {"consumer_byte_rate": 1000}})
    pages = [api.send("GET", "/topics/t/records") for _ in range(3)]
    assert pages[-1][0] == 429 and not any(page.get("unavailable") for _, page in pages), pages


def test_clients_may_have_another_mechanism_than_brokers(broker_with):
    broker = broker_with([*SERVED, *USERS[1:], "listeners=IN://127.0.0.1:0,OUT://127.0.0.2:0", "inter.broker.listener.name=IN",
                          "listener.security.protocol.map=IN:SASL_PLAINTEXT,OUT:SASL_PLAINTEXT",
                          "listener.name.in.sasl.enabled.mechanisms=SCRAM-SHA-256",
                          "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256"])
    assert Api(broker, "ann:secret").get("/session")["user"] == "User:ann"


def test_a_list_asks_for_nothing_that_the_caller_may_not_see(broker_with):
    users = USERS[2] + ",SCRAM-SHA-512=[name=admin,password=secret]"
    broker = broker_with([*SERVED, *USERS[:2], users, AUTHORIZER, "super.users=User:admin"])
    admin, ann = Api(broker, "admin:secret"), Api(broker, "ann:secret")
    admin.post("/topics", {"topic": "t"}, status=201)
    acl = {"resource_type": "TOPIC", "name": "t", "principal": "User:ann", "operation": "DESCRIBE"}
    admin.post("/acls", {"acls": [acl]}, status=201)
    assert ann.get("/topics")["total"] == 1
    ann.get("/hanging-transactions", topic="t", status=403)
    assert broker.says("access denied") and broker.last_words().count("access denied") == 1


def test_the_status_names_an_advertised_address_that_is_dead(broker_with):
    broker = broker_with([*SERVED, f"advertised.listeners=PLAINTEXT://127.0.0.1:{next(free_ports(1))}"])
    assert "cannot reach its own address" in json.dumps(Api(broker).get("/cluster")["suggestions"])


def test_without_a_quorum_the_partitions_of_a_dead_node_are_offline(enter):
    cluster = enter(Cluster.configured(2, SERVED))
    api, topic = Api(cluster.node(1)), {"topic": "t", "partitions": 2, "replicas": 2}
    until(lambda: api.send("POST", "/topics", topic)[0] == 201, "two brokers")
    cluster.node(2).end(signal.SIGKILL)
    until(lambda: api.get("/cluster")["offlinePartitions"] == 1, "the end of the quorum")
    (row,) = api.get("/topics")["topics"]
    assert (row["offline"], row["underReplicated"]) == (1, 2), row


def test_a_stop_tells_producers_what_was_written():
    with Broker(SERVED) as broker, ThreadPoolExecutor(4) as pool:
        api, statuses = Api(broker), []
        api.post("/topics", {"topic": "t", "partitions": 20}, status=201)

        def produce(_):
            """The most records that the answers allow to be written."""
            body, count = {"records": [{"value": 1, "partition": n} for n in range(20)]}, 0
            while True:
                try:
                    status, answer = api.send("POST", "/topics/t/records", body)
                except (OSError, http.client.HTTPException):
                    return count + 20
                statuses.append(status)
                if status >= 400:
                    return count + 20 * (status == 504)
                count += sum(record["written"] is not False for record in answer["records"])

        counts = pool.map(produce, range(4))
        until(lambda: len(statuses) > 10, "the first answers")
        broker.end()
        most = sum(counts)
        broker.start()
        assert 20 * statuses.count(200) <= api.get("/topics/t")["records"] <= most


def test_streams_are_limited_and_give_back_what_they_took(broker_with):
    # So little memory leaves the API 12 places, and its streams 4.
    broker = broker_with([*SERVED, "strom.memory.bytes=8388608"])
    Api(broker).post("/topics", {"topic": "t"}, status=201)
    Api(broker).post("/topics/t/records", {"value": 1})
    line = f"GET {RECORDS}?follow=true&from=beginning"

    def held():
        return int(re.search(r'strom_memory_bytes{account="api"} (\d+)', ask(broker, "GET /metrics").text)[1])

    with contextlib.ExitStack() as streams:
        assert [streams.enter_context(begin(broker, line)).status for _ in range(3)] == [200, 200, 429]
        assert held() > 0 and Api(broker).get("/topics/t/records")["records"]
    until(lambda: held() == 0, "the streams end")
    with begin(broker, line) as stream:
        assert stream.status == 200
        broker.end()
        assert broker.process.returncode == 0


def test_the_history_has_each_broker_with_an_admin_listener(cluster_of):
    cluster = cluster_of(1, SERVED)
    cluster.join(SERVED[:1])
    cluster.join()
    api = Api(cluster.node(1))
    api.post("/topics", {"topic": "t", "partitions": 3}, status=201)
    for partition in range(3):
        until(lambda: api.send("POST", "/topics/t/records", {"value": 1, "partition": partition})[0] == 200, "leaders")

    def busy():
        return [node["node"] for node in api.get("/history")["nodes"]
                if any(sample["bytesIn"] for sample in node["samples"])
                and any(sample["produceP99Ms"] and sample["diskTotal"] for sample in node["samples"])]

    until(lambda: busy() == [1, 2], "samples", seconds=60, pause=0.5)
    assert api.get("/history")["missing"] == [3] and api.get("/history", since=2**62)["nodes"][0]["samples"] == []
