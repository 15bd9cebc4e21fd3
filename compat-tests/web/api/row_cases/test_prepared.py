"""Prepared transactions: what ends them, how they are shown, and the setting that forbids them."""

import json
import os
import pty
import signal
import subprocess
import urllib.request

import pytest
from confluent_kafka import KafkaException
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import run, strom
from lib.prepared import begin, prepare
from lib.records import create, served
from lib.rows import read, tuples
from lib.strom import binary

SETTINGS = ["transaction.state.log.num.partitions=1", "transaction.abort.timed.out.transaction.cleanup.interval.ms=100",
            "allow.everyone.if.no.acl.found=true", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"]


def committed(api, topic):
    until(lambda: api.get(f"/transactions/{topic}")["state"] == "CompleteCommit", "the markers")
    return [value for value, in tuples(read(api, topic, "__value"))]


def is_fatal(action):
    try:
        action(60)
    except KafkaException as error:
        return error.args[0].fatal()
    return False


def test_a_prepared_transaction_outlives_its_timeout_its_producer_and_its_broker(api):
    create(api, "kept")
    api.post("/transactions/kept/prepare", kept := begin(api, "kept", "kept", 5000)[1])
    api.broker.restart(signal.SIGKILL)
    _, expired = begin(api, "expired", "kept", 5000)
    until(lambda: api.get("/transactions/expired")["state"] == "CompleteAbort", "the timeout")
    assert "is gone" in api.post("/transactions/expired/prepare", expired, 410)["message"]
    for verb in "prepare", "commit", "commit":
        api.post(f"/transactions/kept/{verb}", kept)
    assert committed(api, "kept") == [b"kept"]
    _, successor = begin(api, "kept", "kept")
    for verb in "prepare", "commit":
        api.post(f"/transactions/kept/{verb}", kept, 410)
    api.post("/transactions/kept/prepare", successor)
    assert api.post("/transactions/kept/abort") == {"aborted": "kept"}
    api.post("/transactions/kept/commit", successor, 410)
    strom(api.broker, "acl", "add", "--allow-principal", "User:ANONYMOUS", "--operation", "write", "--transactional-id", "plain")
    api.post("/transactions/plain/prepare", begin(api, "plain", "kept")[1], 403)


def test_a_producer_cannot_abort_its_prepared_transaction(api):
    producer, body = prepare(api, "closed")
    assert is_fatal(producer.abort_transaction)
    assert api.broker.says("`strom txn abort closed`")
    api.post("/transactions/closed/commit", body)
    assert committed(api, "closed") == [b"closed"]


def test_a_late_commit_does_not_reach_the_next_transaction_of_a_producer(api):
    producer, body = prepare(api, "reused")
    producer.commit_transaction(60)
    producer.begin_transaction()
    producer.produce("reused", "next")
    assert is_fatal(producer.flush) or is_fatal(producer.commit_transaction)
    api.post("/transactions/reused/prepare", body, 410)
    api.post("/transactions/reused/commit", body)
    assert committed(api, "reused") == [b"reused"]


def gauges(api):
    with urllib.request.urlopen(f"http://{api.broker.admin}/metrics") as page:
        values = dict(line.rsplit(" ", 1) for line in page.read().decode().splitlines())
    return int(values["strom_transactions_prepared"]), float(values["strom_transaction_oldest_prepared_seconds"])


def test_a_prepared_transaction_is_shown_as_such_and_its_abort_warns(api):
    prepare(api, "shown")
    begin(api, "shown-not", "shown")
    listed = {each["transactionalId"]: each["prepared"] for each in api.get("/transactions", state="Ongoing")["transactions"]}
    assert (listed["shown"], listed["shown-not"]) == (True, False)
    described = api.get("/transactions/shown")
    assert described["state"] == "Ongoing" and described["preparedTimeMs"] >= described["startTimeMs"]
    assert [described] == json.loads(strom(api.broker, "txn", "describe", "shown", "--json"))
    _, row = strom(api.broker, "txn", "list", "--prepared").splitlines()
    assert row.startswith("shown ") and "Ongoing (prepared)" in row, row
    assert "timeout      none" in strom(api.broker, "txn", "describe", "shown")
    assert "prepared" not in strom(api.broker, "txn", "describe", "shown-not")
    until(lambda: gauges(api)[0] == 1 and 0 < gauges(api)[1] < 600, "the metrics")
    assert run(api.broker, "txn", "abort", "shown-not", code=0).stderr.count("\n") == 1
    assert "--yes" in strom(api.broker, "txn", "abort", "shown", code=1) and api.get("/transactions/shown")["prepared"]
    assert "is prepared" in run(api.broker, "txn", "abort", "shown", "--yes", code=0).stderr
    assert not api.get("/transactions/shown")["prepared"] and gauges(api) == (0, 0)


def test_the_transactions_of_one_sink_are_aborted_by_its_prefix(api):
    own, others = ["totals-0-0", "totals-12-1"], ["totals-eu-0-0", "totals-0", "totals2-0-0"]
    for name in own + others:
        prepare(api, name)
    assert abort_on_terminal(api, "--prefix", "totals", answer=b"no\n") != 0
    done = run(api.broker, "txn", "abort", "--prefix", "totals", "--json", "--yes", code=0)
    assert json.loads(done.stdout) == {"aborted": own} and done.stderr.count("is prepared") == 2
    assert [name for name in own + others if api.get(f"/transactions/{name}")["prepared"]] == others
    assert "nothing to do" in strom(api.broker, "txn", "abort", "--prefix", "totals")
    for name in others:
        strom(api.broker, "txn", "abort", name, "--yes")


def abort_on_terminal(api, *words, answer, meanwhile=lambda: None):
    """Returns the exit code of the command, which must warn."""
    primary, secondary = pty.openpty()
    with subprocess.Popen([binary(), "txn", "abort", *words, "-b", api.broker.bootstrap], stdin=secondary,
                          stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as command:
        try:
            assert command.stderr.readline().startswith(f"strom: the cluster is {api.broker.bootstrap} ")
            assert "is prepared" in command.stderr.readline()
            meanwhile()
            os.write(primary, answer)
            return command.wait(60)
        finally:
            command.kill()
            os.close(primary)
            os.close(secondary)


def test_the_abort_of_a_prepared_transaction_asks_on_a_terminal(api):
    _, body = prepare(api, "asked")
    assert abort_on_terminal(api, "asked", answer=b"no\n") == 1
    assert abort_on_terminal(api, "--partition", "asked:0", "--start", "0", answer=b"\n") == 1

    def go_on():
        api.post("/transactions/asked/commit", body)
        assert committed(api, "asked") == [b"asked"]
        api.post("/transactions/asked/prepare", begin(api, "asked", "asked")[1])

    assert abort_on_terminal(api, "asked", answer=b"yes\n", meanwhile=go_on) == 1
    assert api.get("/transactions/asked")["prepared"]
    assert abort_on_terminal(api, "asked", answer=b"yes\n") == 0
    prepare(api, "unasked")
    assert abort_on_terminal(api, "unasked", "--yes", answer=b"") == 0
    assert not any(api.get(f"/transactions/{name}")["prepared"] for name in ("asked", "unasked"))


def test_without_two_phase_commit_only_what_is_prepared_goes_on():
    with served("transaction.state.log.num.partitions=1") as api:
        _, earlier = prepare(api, "earlier")
        assert "Flink" not in api.broker.last_words()
        api.broker.settings.append("transaction.two.phase.commit.enable=false")
        api.broker.restart()
        assert api.broker.says("Flink's exactly-once sink fails")
        for verb in "prepare", "commit":
            api.post(f"/transactions/earlier/{verb}", earlier)
        assert committed(api, "earlier") == [b"earlier"]
        producer, later = begin(api, "later", "earlier")
        assert "transaction.two.phase.commit.enable" in api.post("/transactions/later/prepare", later, 409)["message"]
        producer.abort_transaction(60)


@pytest.mark.upgrade
def test_one_build_commits_what_the_other_has_prepared(enter):
    before = os.environ["STROM_BEFORE"]
    cluster = enter(Cluster.configured(3, [*SERVED, "transaction.state.log.num.partitions=3", "default.replication.factor=3"], before))
    first, second, _ = cluster.nodes
    # The calls go through either build, and the three ids have three coordinators.
    for step, (program, preparing, committing) in enumerate([(None, second, first), (before, first, second)]):
        bodies = {name: prepare(Api(preparing), name)[1] for name in (f"{step}-{letter}" for letter in "abc")}
        assert len({Api(second).get(f"/transactions/{name}")["coordinator"] for name in bodies}) == 3
        first.program = program
        first.restart()
        until(lambda: strom(cluster, "cluster", "status", "--check"), "a healthy cluster", 120, 0.2)
        until(lambda: strom(cluster, "topic", "elect"), "the preferred leaders", 120, 0.2)
        for name, body in bodies.items():
            for node in committing, preparing:
                Api(node).post(f"/transactions/{name}/commit", body)
            assert committed(Api(committing), name) == [name.encode()]
