"""`strom mirror finish` beside producers that already run in the new cluster."""

import json
import signal

from confluent_kafka import Producer
from lib.mirror.directories import node_at_level_0
from lib import commands
from lib.cluster import until
from lib.mirror.rights import PROTECTED, RESOURCES, admin, mirror, protected_source, rights_of_the_manual
from lib.mirror.steps import catch_up, setting, strom
from lib.strom import Broker

SMALL = ["offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1"]


def producer(broker, transactional_id=None):
    kind = {"transactional.id": transactional_id} if transactional_id else {"enable.idempotence": True}
    made = Producer({"bootstrap.servers": broker.bootstrap, "reconnect.backoff.max.ms": 100, "log_level": 0} | kind)
    if transactional_id:
        made.init_transactions(60)
        made.begin_transaction()
    return made


def send(sender, topic, value):
    """Returns the offset at which a record is acknowledged."""
    results = []
    sender.produce(topic, value, partition=0, on_delivery=lambda error, message: results.append(error or message.offset()))
    sender.flush(60)
    return results[0]


def committed(broker):
    return strom("consume", "t", "--isolation-level", "read_committed", "--from", "beginning", "--to", "end", to=broker.bootstrap).split()


def finish(source, target):
    return strom("mirror", "finish", "--from", source.bootstrap, to=target.bootstrap)


def test_with_the_id_of_a_copied_producer(source, target):
    """A producer that has the id of a copied one loses no record, also if the broker is killed after the first."""
    former, running = producer(source), producer(target)
    assert [send(former, "t", f"old{number}") for number in range(3)] == [0, 1, 2]
    send(running, "other", "it has its id")
    catch_up(source.bootstrap, target.bootstrap)
    finish(source, target)
    assert send(running, "t", "new0") == 3
    target.restart(signal.SIGKILL)
    assert [send(running, "t", f"new{number}") for number in (1, 2)] == [4, 5]
    assert committed(target) == ["old0", "old1", "old2", "new0", "new1", "new2"]


def test_after_an_interruption():
    """A finish that was interrupted runs again. It ends the copied transaction, but not a new one with the same producer id."""
    with Broker(SMALL) as source, Broker(SMALL) as target:
        former, running = producer(source, "till"), producer(target, "till")
        send(former, "t", "abandoned")
        catch_up(source.bootstrap, target.bootstrap)
        # The first step of the command.
        strom("config", "delete", "--topic", "t", "strom.mirror", to=target.bootstrap)
        assert send(running, "t", "paid") == 2
        assert "1 topic can be written to" in finish(source, target)
        assert not setting(target.bootstrap, "strom.mirror.topic.id")
        running.commit_transaction(60)
        until(lambda: committed(target) == ["paid"], "the committed record")


def test_before_the_upgrade(source):
    """The leaders of a cluster without Strom's feature level would not end the copied transactions."""
    commands.strom(source, "produce", "t", text="x\n")
    with node_at_level_0() as target:
        assert "strom cluster upgrade" in commands.strom(target, "mirror", "--from", source.bootstrap, "--until-caught-up", code=1)
        assert commands.strom(target, "topic", "list", "--json").strip() == "[]"


def test_with_hidden_topics():
    """Both commands say that the old cluster may hide topics from the user, and fail."""
    with protected_source() as source, Broker(PROTECTED) as target:
        for side, resource, operation in rights_of_the_manual():
            admin(source if side == "old" else target, "acl", "add", "--allow", "mover", "--operation", operation, *RESOURCES[resource])
        assert mirror(source, target, "--until-caught-up", "--strict", user="mover").returncode == 0
        admin(source, "produce", "salaries", text="1\n")
        admin(source, "acl", "add", "--deny", "mover", "--operation", "all", "--topic", "salaries")
        done = mirror(source, target, "--until-caught-up", user="mover")
        assert done.returncode == 1 and "topics that are not copied" in done.stderr, done
        done = mirror(source, target, "finish", user="mover")
        assert done.returncode == 1 and "topics that are not copied" in done.stderr, done
        done = mirror(source, target, "finish", "--strict", "--exclude", "salaries", "--json", user="mover")
        assert json.loads(done.stdout)["topics"] == ["orders"], done


def test_the_copy_of_a_second_source_is_left_out_and_not_forced(source, broker, target):
    for cluster, topic in (source, "a"), (broker, "b"):
        commands.strom(cluster, "produce", topic, text="x\n")
        commands.strom(target, "mirror", "--from", cluster.bootstrap, "--until-caught-up")
    words = target, "mirror", "finish", "--from", source.bootstrap
    assert "--exclude b" in commands.strom(*words, code=1)
    assert "1 topic can be written to" in commands.strom(*words, "--exclude", "b")
