"""Opens clusters and their standbys with the hidden state of version 0.6.0, in Tests/Golden/state.

`STROM=PROGRAM python -m operations.procedures.test_golden_cluster_state [WRITER...]` writes the archives with that build.

The tests look only at what users see, so they hold in whatever form a later build stores that state.
"""

import json
import shutil
import signal
import tempfile
from contextlib import contextmanager
from pathlib import Path

import pytest
from lib.api import Api
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import run, strom
from lib.members import streams_member
from lib.mirror.steps import copy
from lib.mirror.switching import killed_after, switch
from lib.provider import Provider
from lib.provider import settings as trusting
from lib.records import request
from lib.strom import Broker, NotReady

from lib.balanced import QUICK, Balanced

from .hidden_state import METADATA_LOG, SETTINGS, missing_kinds, notes_of, opened, pack, unpack, write_archives

# What each archive is there for.
KINDS = {
    "mirrored": ["time/*", "topic/t", "gaps/*/offsets", "acl/*/*", "quota/*/*", "strom.mirror", "strom.mirror.topic.id", "strom.deleted.0"],
    "closed": ["strom.closure"],
    "decided": ["strom.closure", "strom.switched.*"],
    "switched": ["strom.closure", "strom.switched.*"],
    "failed-over": ["failover/*", "strom.fork", "strom.fork.0"],
    "logouts": ["strom.logouts.*"],
    "decommissioned": ["strom.decommissioned.2", "strom.min.insync.replicas.origin"],
    "balancing": ["moves", "history", "down"],
    "tier": ["strom.tier.name", "strom.tier.mark.*", "strom.wal.home", "strom.tier.restored.from"],
    "tier-behind": ["strom.tier.behind"],
}
GUARDED = [*SETTINGS, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"]
READING = "--operation", "read", "--topic", "t"
# The beginning of the year 2200, in seconds.
TOKENS_END = 7_258_118_400


@pytest.mark.parametrize("name", KINDS)
def test_the_archive_has_its_kinds_of_state(name):
    assert missing_kinds(name, KINDS[name]) == []


def values(broker, topic="t"):
    return strom(broker, "consume", topic).split()


def produce(broker, value, code=0):
    return strom(broker, "produce", "t", *["--timeout=2"] * code, text=f"{value}\n", code=code)


def fail_over(address, standby, *options):
    return json.loads(strom(standby, "mirror", "finish", "--from", address, "--force", "--json", *options))


@contextmanager
def new_pair():
    """A primary and its standby, which both have two records in the topic t."""
    with Broker(GUARDED, seconds=60) as primary, Broker(GUARDED, seconds=60) as standby:
        produce(primary, "1\n2")
        copy(primary, standby)
        yield primary, standby


@contextmanager
def opened_pair(name):
    with opened(name, "primary", GUARDED) as primary, opened(name, "standby", GUARDED) as standby:
        yield primary.broker, standby.broker


def write_mirrored():
    with new_pair() as (primary, standby):
        strom(primary, "table", "load", "sales", "-", "--partitions=1", text="n\n1\n2\n3\n")
        strom(primary, "table", "delete", "sales", "--where", "n = 2")
        strom(primary, "acl", "add", "--allow", "contractor", *READING)
        strom(standby, "acl", "add", "--allow", "watcher", "--operation", "describe", "--cluster")
        for broker, user in (primary, "contractor"), (standby, "watcher"):
            strom(broker, "quota", "set", "--user", user, "producer_byte_rate=9999")
        copy(primary, standby)
        strom(primary, "group", "reset", "--create", "busy", "-t", "t", "--to-latest", "--execute")
        strom(standby, "topic", "create", "own")
        # The mirror cannot commit for a group that has a member.
        with streams_member(standby, "busy", "own"):
            copy(primary, standby, code=1)
        produce(primary, "3")
        checkpoint = fail_over(primary.bootstrap, standby, "--dry-run")["checkpoint"]
        assert checkpoint
        pack("mirrored", {"checkpoint": checkpoint}, primary=primary, standby=standby)


def test_a_mirror_goes_on_where_it_has_stopped():
    with opened_pair("mirrored") as (primary, standby):
        produce(standby, "refused", code=1)
        strom(primary, "group", "delete", "busy")
        strom(primary, "table", "delete", "sales", "--where", "n = 3")
        copy(primary, standby)
        assert values(standby) == ["1", "2", "3"]
        assert strom(standby, "table", "read", "sales").split() == ["n", "1"]
        assert fail_over(primary.bootstrap, standby, "--dry-run")["checkpoint"] > notes_of("mirrored")["checkpoint"]


def test_a_mirror_removes_only_the_acls_and_quotas_that_it_has_copied():
    with opened_pair("mirrored") as (primary, standby):
        strom(primary, "group", "delete", "busy")
        strom(primary, "acl", "delete", "--allow", "contractor", *READING)
        strom(primary, "quota", "delete", "--user", "contractor", "producer_byte_rate")
        copy(primary, standby)
        for noun in "acl", "quota":
            listed = strom(standby, noun, "list")
            assert "watcher" in listed and "contractor" not in listed, listed


def test_a_failover_without_the_primary_names_the_checkpoint_and_what_was_not_copied():
    with opened("mirrored", "standby", GUARDED) as api:
        report = fail_over(f"127.0.0.1:{next(free_ports(1))}", api.broker)
        assert report["checkpoint"] == notes_of("mirrored")["checkpoint"], report
        assert "offsets of group busy are not copied" in report["missingOffsets"][0], report
        produce(api.broker, "new")
        assert values(api.broker) == ["1", "2", "new"]
        assert strom(api.broker, "table", "read", "sales").split() == ["n", "1", "3"]


def write_switches():
    for name, step in ("closed", "close"), ("decided", "decideToOpen"), ("switched", None):
        with new_pair() as (primary, standby):
            produce(primary, "3")
            if step:
                killed_after(step, primary, standby)
            else:
                switch(primary, standby)
            pack(name, primary=primary, standby=standby)


def test_a_closed_primary_refuses_writes_until_the_switch_is_cancelled():
    with opened_pair("closed") as (primary, standby):
        assert "closed for a switch" in produce(primary, "refused", code=1)
        assert switch(primary, standby, "--cancel")["state"] == "cancelled"
        produce(primary, "4")
        copy(primary, standby)
        assert values(standby) == ["1", "2", "3", "4"]


def test_a_switch_that_the_standby_has_accepted_can_only_be_finished():
    with opened_pair("decided") as (primary, standby):
        assert "cannot be cancelled" in switch(primary, standby, "--cancel", code=1)
        assert "closed for a switch" in produce(primary, "refused", code=1)
        assert switch(primary, standby)["topics"] == ["t"]
        produce(standby, "4")
        copy(standby, primary)
        assert values(primary) == ["1", "2", "3", "4"]


def test_the_former_primary_stays_a_standby_until_the_switch_back():
    with opened_pair("switched") as (former, present):
        assert "has taken over" in strom(former, "topic", "create", "new", code=1)
        produce(former, "refused", code=1)
        produce(present, "4")
        switch(present, former)
        produce(former, "5")
        assert values(former) == ["1", "2", "3", "4", "5"]


def write_failed_over():
    with new_pair() as (primary, standby):
        strom(primary, "produce", "same", text="1\n")
        copy(primary, standby)
        produce(primary, "lost")
        primary.end(signal.SIGKILL)
        fail_over(primary.bootstrap, standby)
        produce(standby, "new")
        pack("failed-over", primary=primary, standby=standby)


def test_the_old_mirror_brings_nothing_back_after_a_failover():
    with opened_pair("failed-over") as (old, new):
        strom(new, "topic", "delete", "same")
        assert "mirror has ended" in copy(old, new, code=1)
        assert strom(new, "topic", "list") == "t\n"


def test_the_old_primary_is_reused_from_where_the_failover_has_left_it(tmp_path):
    with opened_pair("failed-over") as (old, new):
        options = "--export", str(tmp_path), "--delete-differing", "--json"
        report = json.loads(strom(old, "mirror", "reuse", "--from", new.bootstrap, *options))
        (differing,) = report["differing"]
        assert (report["copies"], differing["topic"]) == (["same"], "t"), report
        assert [json.loads(line)["value"] for line in Path(differing["file"]).read_text().splitlines()] == ["lost"]
        copy(new, old)
        assert values(old) == ["1", "2", "new"]


def with_tokens(keys):
    """The settings of a broker whose HTTP API takes the tokens that these public keys verify."""
    return [*SETTINGS, "listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=OAUTHBEARER,SCRAM-SHA-512",
            "strom.add.scram=SCRAM-SHA-512=[name=admin,password=secret]", *trusting(None, f"file://{keys}")]


def bearing(token, broker):
    api = Api(broker)
    api.headers = {"Authorization": f"Bearer {token}"}
    return api


def log_out(api):
    with request(api, "/api/v1/login", method="POST") as answer:
        api.headers = {"Cookie": answer.headers["Set-Cookie"].split(";")[0]}
    assert api.send("POST", "/logout") == (200, {"revoked": True})


def write_logouts():
    with Provider() as provider:
        (keys := Path(provider.home, "keys.json")).write_text(json.dumps(provider.document()))
        tokens = {name: provider.token("ann", exp=TOKENS_END, jti=name) for name in ("ended", "kept")}
        with Broker(with_tokens(keys), seconds=60) as broker:
            log_out(bearing(tokens["ended"], broker))
            pack("logouts", tokens | {"keys": provider.document()}, data=broker)


def test_a_token_stays_logged_out(tmp_path):
    notes = notes_of("logouts")
    (keys := tmp_path / "keys.json").write_text(json.dumps(notes["keys"]))
    (login := tmp_path / "admin.properties").write_text(
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.username=admin\nsasl.password=secret\n")
    with opened("logouts", settings=with_tokens(keys), options=("--command-config", str(login))) as api:
        def statuses():
            return [bearing(notes[name], api.broker).send("GET", "/session")[0] for name in ("ended", "kept")]

        assert statuses() == [401, 200]
        log_out(bearing(notes["kept"], api.broker))
        assert statuses() == [401, 401]


def write_decommissioned():
    with Cluster.joined(2, SETTINGS) as cluster:
        first, second = cluster.nodes
        strom(first, "cluster", "decommission", "2")
        second.end()
        pack("decommissioned", {"identity": Path(second.data, "meta.properties").read_text()}, data=first)


def test_a_decommissioned_node_stays_out(tmp_path):
    with opened("decommissioned") as api:
        assert strom(api.broker, "cluster", "decommission", "2", "--dry-run") == "node 2: decommissioned already\n"
        # The node's own files would name an address of the past. So a new node gets the id of its data directory.
        with Node([*SETTINGS, "node.id=2", "process.roles=broker"], ["--join", api.broker.bootstrap], place=str(tmp_path)) as second:
            pass
        Path(second.data, "meta.properties").write_text(notes_of("decommissioned")["identity"])
        with pytest.raises(NotReady, match="was decommissioned"), second:
            pass


def test_a_value_of_min_insync_replicas_that_no_administrator_has_set_follows_the_settings():
    with opened("decommissioned", settings=[*SETTINGS, "min.insync.replicas=2"]) as api:
        def shown():
            return " ".join(strom(api.broker, "config", "describe", "--broker", "all").split())

        until(lambda: "min.insync.replicas 2 " in shown(), "the new value", pause=0.1)


def write_balancing():
    with Balanced.joined(1, [*SETTINGS, *QUICK]) as cluster:
        second = cluster.join([*SETTINGS, *QUICK, "process.roles=broker"])
        cluster.crawl([[1]] * 3)
        second.end()
        until(lambda: b"strom:balance\5down" in Path(cluster.nodes[0].data, METADATA_LOG).read_bytes(), "the note on the node")
        pack("balancing", data=cluster.nodes[0])


def test_the_balancer_knows_its_own_move():
    first = Node([*SETTINGS, *QUICK])
    unpack("balancing", "data", first.data)
    with Balanced([first.start()]) as cluster:
        # The feature level cannot rise until the second node has come back with this build.
        cluster.join([*SETTINGS, *QUICK, "process.roles=broker", "node.id=2"])
        cluster.do("cluster upgrade")
        first.restart(signal.SIGKILL)
        assert cluster.counts()[2] == 1
        cluster.set("strom.balance=off")
        until(lambda: cluster.places() == [[1]] * 3, "the end of the move", pause=0.1)


def with_tier(bucket):
    return [*SETTINGS, f"strom.tier=file://{bucket}", "strom.tier.catalog.interval.ms=100", "diskless.append.commit.interval.ms=20"]


def await_catalog(bucket, text, *options):
    until(lambda: text in strom("cluster", "restore", "--from", f"file://{bucket}", "--dry-run", *options), "the catalog", 60, 0.1)


def problems(broker):
    return run(broker, "cluster", "status").stdout


def write_tier():
    with tempfile.TemporaryDirectory() as bucket, Broker(with_tier(bucket), seconds=60) as broker:
        strom(broker, "topic", "create", "t", "--partitions=1", "--config=diskless.enable=true")
        produce(broker, "1\n2")
        await_catalog(bucket, "0 to 1")
        broker.end(signal.SIGKILL)
        shutil.rmtree(broker.data)
        strom("cluster", "restore", "--from", f"file://{bucket}", "--data-dir", broker.data)
        produce(broker.start(), "3")
        broker.end()
        backup = shutil.copytree(broker.data, Path(broker.home, "backup"))
        produce(broker.start(), "4")
        strom(broker, "topic", "create", "lost", "--partitions=1")
        name = until(lambda: next(Path(bucket).glob(f"{broker.cluster}.*")).name, "the cluster's folder")
        await_catalog(bucket, "\nlost ", "--cluster", name)
        pack("tier", {"name": name}, data=broker, bucket=Path(bucket))
        # The backup finds that the cluster has gone on without it.
        shutil.rmtree(broker.data)
        backup.rename(broker.data)
        broker.start()
        until(lambda: "that these disks lack" in problems(broker), "the alert", 60, 0.1)
        broker.end()
        pack("tier-behind", data=broker, bucket=Path(bucket))


def test_a_restored_cluster_knows_its_objects_in_the_store(tmp_path):
    unpack("tier", "bucket", bucket := tmp_path / "bucket")
    with opened("tier", settings=with_tier(bucket)) as api:
        produce(api.broker, "5")
        assert values(api.broker) == ["1", "2", "3", "4", "5"]
        # Only a cluster that finds no other history than its own in the store writes the catalog.
        strom(api.broker, "topic", "create", "later", "--partitions=1")
        await_catalog(bucket, "\nlater ", "--cluster", notes_of("tier")["name"])
        assert "strom.tier.inherited.clusters" not in problems(api.broker)


def test_a_broker_notices_that_its_store_is_another_one(tmp_path):
    with opened("tier", settings=with_tier(tmp_path)) as api:
        until(lambda: "/wal/home" in problems(api.broker), "the alert", pause=0.1)


def test_a_backup_that_is_behind_the_store_stays_so(tmp_path):
    unpack("tier-behind", "bucket", bucket := tmp_path / "bucket")
    # The catalog would tell it again.
    shutil.rmtree(bucket / "strom-catalog")
    with opened("tier-behind", settings=with_tier(bucket)) as api:
        until(lambda: "that these disks lack" in problems(api.broker), "the alert", pause=0.1)


if __name__ == "__main__":
    write_archives(KINDS, write_mirrored, write_switches, write_failed_over, write_logouts, write_decommissioned,
                   write_balancing, write_tier)
