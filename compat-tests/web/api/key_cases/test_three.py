"""Three brokers with logins and ACLs."""

import contextlib
import http.client
import signal
import tempfile
from multiprocessing.connection import wait

import pytest
from lib.api import Api
from lib.cluster import Cluster, until
from lib.commands import run
from lib.lookups import check_commits, index_of, metric
from lib.records import column, write

from ..administration_cases.secured import CLIENT, admin, allow, three_brokers

pytestmark = pytest.mark.smoke


@pytest.fixture(scope="module")
def cluster():
    with three_brokers() as cluster:
        yield cluster


def test_look_ups_without_a_leader_keep_no_other_call_waiting(cluster):
    api = admin(cluster)
    api.post("/topics", {"topic": "one", "partitions": 3, "replicas": 1, "configs": {"strom.index": "key"}}, status=201)
    until(lambda: api.get("/topics/one/keys"), "the leaders")
    cluster.node(3).end()
    with contextlib.ExitStack() as stack:
        stack.callback(until, lambda: api.get("/topics/one/keys"), "the third leader", 120)
        stack.callback(cluster.node(3).start)
        askers = [stack.enter_context(contextlib.closing(http.client.HTTPConnection(api.broker.admin))) for _ in range(20)]
        for asker in askers:
            asker.request("GET", "/api/v1/topics/one/keys/k", headers=api.headers)
        for _ in range(3):
            assert api.send("GET", "/openapi.json")[0] == 200
        assert not wait([asker.sock for asker in askers], 0)


def test_a_commit_and_the_newest_spelling_are_seen_at_any_leader(cluster: Cluster) -> None:
    api = admin(cluster)
    api.post("/topics", {"topic": "c", "partitions": 3, "replicas": 1, "configs": {"strom.index": "key,value.n"}}, status=201)
    until(lambda: api.get("/topics/c/keys"), "the leaders")
    check_commits([api], "c", **CLIENT)
    write(api, "c", [{"key": '{"id":%s1}' % (" " * n), "value": '{"n":%d}' % n, "partition": n} for n in range(3)], **CLIENT)
    assert [column(index_of(api, "c", partial=True).find("value.n", n), "partition") for n in range(3)] == [[], [], [2]]


def test_the_command_advises_a_key_format_if_it_may_not_read_the_setting(cluster: Cluster) -> None:
    api = admin(cluster)
    api.post("/topics", {"topic": "n", "configs": {"strom.index": "key", "strom.key.format": "long"}}, status=201)
    allow(api, "User:carol", "read topic n")
    with tempfile.NamedTemporaryFile("w") as login:
        settings = CLIENT | {"sasl.username": "carol", "sasl.password": "carol"}
        login.writelines(f"{name}={value}\n" for name, value in settings.items())
        login.flush()
        words = api.broker, "get", "n", "7", "--command-config", login.name
        until(lambda: "give --key-format" in run(*words).stderr, "the advice")
        until(lambda: run(*words, "--key-format", "long").stderr.endswith("not found in topic n: 7\n"), "no advice")
        api.post("/topics", {"topic": "m", "configs": {"strom.key.format": "long"}}, status=201)
        allow(api, "User:carol", "read topic m")
        write(api, "m", [{"key": (7).to_bytes(8, "big"), "value": "v"}], **CLIENT)
        words = api.broker, "consume", "m", "--command-config", login.name, "--where"
        until(lambda: "give --key-format" in run(*words, "key = 7").stderr, "the warning")
        for more in ["key = 7", "--key-format", "long"], ["value = 'v'"]:
            done = run(*words, *more)
            assert done.stdout == "v\n" and "--key-format" not in done.stderr, done


def test_any_broker_answers_readers_and_a_new_leader_needs_no_new_index(cluster):
    api, keys = admin(cluster), [f"k{n:03}" for n in range(600)]
    api.post("/topics", {"topic": "t", "partitions": 3, "replicas": 3, "configs": {"strom.index": "key"}}, status=201)
    readers = [Api(node, "bob:bob") for node in cluster.nodes]
    readers[1].get("/topics/t/keys/k001", status=403)
    readers[1].post("/topics/t/keys", {"keys": keys}, status=403)
    allow(api, "User:bob", "read topic t")
    for reader in readers:
        until(lambda: reader.get("/topics/t/keys"), "the rights and the leaders")
    before = {reader: metric(Api(reader.broker, "admin:secret"), "records_total") for reader in readers}
    write(api, "t", [{"key": key, "value": key} for key in keys], enable_idempotence=True, **CLIENT)
    for reader in readers:
        assert column(index_of(reader, "t").scan()) == keys
        until(lambda: metric(Api(reader.broker, "admin:secret"), "records_total") == before[reader] + 600, "the index of the followers")
    leader = api.get("/topics/t")["partitions"][0]["leader"]
    readers.pop(leader - 1).broker.end(signal.SIGKILL)
    for reader in readers:
        assert column(index_of(reader, "t").get_many(keys)) == keys
        assert (metric(Api(reader.broker, "admin:secret"), "records_total"), metric(Api(reader.broker, "admin:secret"), "rebuilds_total")) == (before[reader] + 600, 0)
