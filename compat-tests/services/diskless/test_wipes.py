"""Nodes lose their directories."""

import json
import shutil
import signal

from confluent_kafka import Producer
from lib import clients, commands
from lib.api import SERVED
from lib.cluster import until
from lib.diskless import WITHOUT_VOLUMES, Nodes

from services.tier import records

SERVICES = [*WITHOUT_VOLUMES, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS"]


def test_total_wipe():
    with Nodes(*SERVICES, *SERVED) as cluster:
        cluster.add()
        cluster.add()
        keeps_everything(cluster)


def test_total_wipe_with_controller():
    with Nodes(*SERVICES, "controller.listener.names=CONTROLLER") as cluster:
        cluster.add("process.roles=controller", f"listeners=CONTROLLER://127.0.0.1:{cluster.voter_port}")
        for _ in range(2):
            cluster.add("process.roles=broker", *SERVED)
        keeps_everything(cluster)


def keeps_everything(cluster):
    cluster.start()
    strom = cluster.strom
    cluster.create()
    strom("topic create letters payments")
    strom("produce letters", text="a\nb\nc\nd\ne\n")
    strom("topic delete-records letters:0 --before 1")
    assert strom("consume letters --group readers --count 2") == "b\nc\n"
    assert strom("consume letters --share workers --from beginning --count 3") == "b\nc\nd\n"
    strom("schema add names-value - --type avro", text='"string"')
    strom("user add alice --password-file -", text="alice-secret\n")
    strom("acl add --allow alice --producer --topic t")
    producer = Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": "payer", "log_level": 0,
                         "reconnect.backoff.max.ms": 500})
    producer.init_transactions(30)
    for value, end in ("committed", producer.commit_transaction), ("aborted", producer.abort_transaction), ("open", None):
        producer.begin_transaction()
        producer.produce("payments", value)
        assert producer.flush(30) == 0
        if end:
            end(30)
    before = {line: strom(line) for line in ("consume t --json", "schema export", "user list", "acl list")}

    cluster.wipe()
    cluster.start()
    for line, answer in before.items():
        assert (found := strom(line)) == answer, (line, found, answer)
    assert strom("consume letters") == "b\nc\nd\ne\n"
    assert strom("consume letters --group readers --count 1") == "d\n"
    assert strom("consume letters --share workers --from beginning --count 1") == "e\n"
    payments = "consume payments --isolation-level read_committed"
    assert strom(payments) == "committed\n"
    clients.insist(producer.commit_transaction, 30)
    until(lambda: strom(payments) == "committed\nopen\n", "the commit of the open transaction", pause=0.1)
    cluster.check()
    cluster.await_health()


def test_shared_bucket():
    """Two clusters have topics of the same name in one bucket, and each finds its own again."""
    with Nodes(*WITHOUT_VOLUMES) as one:
        one.add().start()
        one.create()
        with Nodes(*WITHOUT_VOLUMES, f"strom.tier=file://{one.bucket}", identity="Zy5lkzvHQki_FbHuXRHwXg") as other:
            other.add().start()
            other.create()
            one.write()
            other.check_after_wipe()
        one.check_after_wipe()


def lose_object(cluster):
    """Deletes the second object of a WAL, and wipes its writer. Returns the object's path and bytes."""
    cluster.add().start()
    cluster.strom("topic create t")
    for number in range(4):
        cluster.strom("produce t", text=f"{number}\n")
        cluster.written.append(number)
    cluster.wipe()
    path = sorted(cluster.bucket.glob("*/wal/*/0*"))[1]
    content = path.read_bytes()
    path.unlink()
    cluster.start()
    cluster.await_problem(f"{path.name} is missing or damaged")
    assert 1 not in cluster.leaders()
    assert commands.run(cluster, "consume", "t", "--timeout", "1").stdout == ""
    assert "Start broker" not in str(cluster.json("cluster status"))
    return path, content


def test_object_put_back():
    with Nodes(*WITHOUT_VOLUMES) as cluster:
        path, content = lose_object(cluster)
        path.write_bytes(content)
        cluster.check()
        cluster.await_health()


def test_object_given_up():
    """The records before the lost object stay, and the next leader does not miss it again."""
    with Nodes(*WITHOUT_VOLUMES) as cluster:
        lose_object(cluster)
        cluster.strom("topic elect t --unclean")
        del cluster.written[1:]
        cluster.check()
        cluster.check_after_wipe()


def await_tier(cluster):
    """Restarts the only node, which closes all segments, and waits until the tier has them."""
    cluster.nodes[0].restart()
    until(lambda: cluster.strom("tier status t __consumer_offsets").count(" 0\n") == 2, "the tier", pause=0.3)


def test_lag_in_tier():
    """A group that lacks only a marker is caught up, also when only the tier has that marker."""
    with Nodes(*WITHOUT_VOLUMES, "offsets.topic.num.partitions=1") as cluster:
        cluster.add().start()
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": "a", "log_level": 0})
        producer.init_transactions()
        producer.begin_transaction()
        producer.produce("t", "a")
        producer.commit_transaction()
        cluster.strom("group reset readers --create --topic t --to-offset 1 --execute")
        await_tier(cluster)
        cluster.nodes[0].restart()
        until(lambda: "caught up" in cluster.strom("group describe readers"), "the group's state", pause=0.3)


def test_tier_given_up():
    """A topic gives a lost manifest up by deleting its records, and a coordinator by an unclean election."""
    with Nodes(*WITHOUT_VOLUMES, "offsets.topic.num.partitions=1") as cluster:
        cluster.add().start()
        cluster.create(partitions=1)
        cluster.strom("consume t -g readers")
        await_tier(cluster)
        cluster.wipe()
        for path in cluster.bucket.glob("*/*/0/manifest-*"):
            path.unlink()
        cluster.start()
        cluster.await_problem("__consumer_offsets:0 has no leader")
        cluster.strom("topic elect __consumer_offsets --unclean")
        cluster.strom("topic delete-records t --before 30")
        cluster.written.clear()
        cluster.write()
        assert len(cluster.strom("consume t -g readers").split()) == 30
        await_tier(cluster)
        cluster.check_after_wipe()
        assert " 60 " in cluster.strom("group describe readers")


def test_restore():
    """With the metadata on disks, a restore brings back records, offsets and schemas, and all topics are still diskless."""
    with Nodes("log.diskless.enable=true", *records.SETTINGS, *SERVED, identity=None) as cluster:
        node, store = cluster.add().start(), [f"strom.tier=file://{cluster.bucket}"]
        cluster.create("-c local.retention.ms=100", partitions=1)
        cluster.strom("schema add names-value - --type avro", text='"string"')
        cluster.strom("consume t --share workers --from beginning --count 30")
        cluster.strom("group reset readers --create --topic t --to-offset 17 --execute")

        def is_current():
            code, told = records.offline(store, "cluster", "restore", "--dry-run")
            assert code == 0, told
            return len(told["groups"]) == 2 and [each["restored"]["endOffset"] for each in told["partitions"] if each["topic"] == "t"] == [30]

        until(is_current, "the catalog", pause=0.3)
        cluster.wipe()
        code, told = records.offline(store, "cluster", "restore", "--data-dir", node.data)
        assert code == 0, told
        node.settings = [*store, "log.diskless.enable=true", *SERVED]
        node.start()
        for topic in "t", "_schemas", "__consumer_offsets", "__share_group_state":
            assert cluster.json(f"topic describe {topic}")[0]["configs"]["diskless.enable"] == "true", topic
        for _ in range(2):
            assert " 17 " in cluster.strom("group describe readers")
            assert "workers" in cluster.strom("group list") and "names-value" in cluster.strom("schema list")
            cluster.check()
            node.restart()


def test_restore_after_a_backup_has_run():
    """A backup from before a failover reports the history that it lacks, and a restore then gives that history."""
    with Nodes(*records.SETTINGS, identity=None) as cluster:
        node, store = cluster.add().start(), [f"strom.tier=file://{cluster.bucket}"]
        cluster.create(partitions=1)
        node.end()
        shutil.copytree(node.data, f"{node.home}/backup")
        node.start()
        cluster.write()
        until(lambda: records.offline(store, "cluster", "restore", "--dry-run")[1]["partitions"][0]["restored"]["endOffset"] == 60
              and records.offline(store, "tier", "verify")[1]["partitions"][0]["tiered"]["endOffset"] == 30, "the tier", pause=0.3)
        pages = set(cluster.bucket.glob("strom-catalog/*/metadata/*"))
        cluster.strom("topic create later")
        until(lambda: set(cluster.bucket.glob("strom-catalog/*/metadata/*")) - pages, "the catalog")
        cluster.wipe()
        shutil.copytree(f"{node.home}/backup", node.data)
        node.start()
        cluster.await_problem("that these disks lack")
        cluster.strom("produce t", text="999\n" * 40)
        until(lambda: list(cluster.bucket.glob(f"strom-catalog/*/history/*-{1:020}-*")), "the backup's mark")
        cluster.wipe()
        assert records.offline(store, "cluster", "restore", "--data-dir", node.data)[0] == 0
        node.settings = store
        node.start()
        cluster.check()


def test_verify_reads_write_ahead_logs_and_metadata():
    with Nodes(*WITHOUT_VOLUMES, *records.SETTINGS) as cluster:
        cluster.add().start()
        store = [f"strom.tier=file://{cluster.bucket}"]
        for number in range(4):
            cluster.strom("produce t", text=f"{number}\n")
        until(lambda: records.offline(store, "tier", "verify")[1]["partitions"], "the catalog", pause=0.3)
        # The page of offsets ends with the high watermark.
        until(lambda: max(cluster.bucket.glob("strom-catalog/*/offsets-1/*")).read_bytes()[-1] == 4, "the offsets")
        cluster.wipe()
        assert records.offline(store, "tier", "verify")[0] == 0
        first, _, third, _ = sorted(cluster.bucket.glob("*/wal/*/0*"))
        first.write_bytes(first.read_bytes()[:-1] + b"?")
        third.unlink()
        max(cluster.bucket.glob("strom-metadata/*/log/*/*.checkpoint")).write_bytes(b"")
        code, told = records.offline(store, "tier", "verify")
        losses = [(*each["offsets"].values(), each["key"][-1], each["state"]) for each in told["partitions"][0]["losses"]]
        assert (code, losses) == (1, [(0, 1, "0", "damaged"), (2, 4, "2", "missing")]), told
        assert "is damaged" in told["metadataProblem"], told

        shutil.rmtree(first.parents[1])
        shutil.rmtree(cluster.bucket / "strom-metadata")
        done = commands.run("tier", "verify", f"file://{cluster.bucket}")
        assert done.returncode == 1 and "t-0, offsets 0 to 3" in done.stdout and "wal/home is missing" in done.stdout, done
        assert "the store has no metadata" in done.stderr, done
        done = commands.run("cluster", "restore", "--dry-run", "--from", f"file://{cluster.bucket}")
        assert "lack acknowledged records of t-0" in done.stdout, done


def test_restore_replays_write_ahead_logs():
    """The newest records of two leaders come back, and the transaction that was open among them is aborted."""
    with Nodes("log.diskless.enable=true", *records.SETTINGS, identity=None) as cluster:
        node, store = cluster.add().start(), [f"strom.tier=file://{cluster.bucket}"]
        cluster.create("-c segment.ms=3600000", partitions=2)
        until(lambda: '"t"' in json.dumps(records.offline(store, "cluster", "restore", "--dry-run")[1]), "the catalog", pause=0.3)
        node.restart()
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": "a", "log_level": 0})
        producer.init_transactions()
        for value in "1000", "open":
            producer.begin_transaction()
            producer.produce("t", value, partition=0)
            assert producer.flush(60) == 0
            if value != "open":
                producer.commit_transaction()
        cluster.write()
        cluster.wipe()
        code, told = records.offline(store, "cluster", "restore", "--data-dir", node.data)
        assert code == 0 and sum(each["restored"]["endOffset"] for each in told["partitions"]) == 63, told
        assert told["abortedTransactionsIn"] == [{"topic": "t", "partition": 0}], told
        node.settings = [*store, "log.diskless.enable=true"]
        for _ in range(2):
            node.start()
            found = cluster.strom("consume t --isolation-level read_committed").split()
            assert sorted(map(int, found)) == [*cluster.written, 1000], found
            cluster.write()
            node.end(signal.SIGKILL)
