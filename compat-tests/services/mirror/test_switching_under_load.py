"""Switches back and forth under a transactional load, while the command or a leader is killed after each step."""

import signal
import subprocess

import pytest
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient
from lib.cluster import until
from lib.commands import run, strom
from lib.mirror.steps import catch_up, mirroring
from lib.mirror.switching import STEPS, has_members, interrupted, switch

from .load import PARTITIONS, Load, committed

SETTINGS = ["group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3"]


def takes_writes(cluster):
    errors = []
    producer = Producer({"bootstrap.servers": cluster.bootstrap, "message.timeout.ms": 500, "log_level": 0})
    producer.produce("a-probe", "0", on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    return errors[0] is None


def kill_command(running, primary, standby):
    running.kill()


def kill_leader(cluster):
    leader = AdminClient({"bootstrap.servers": cluster.bootstrap}).list_topics("out", 30).topics["out"].partitions[0].leader
    cluster.node(leader).end(signal.SIGKILL)


def kill_leader_of_primary(running, primary, standby):
    kill_leader(primary)


def kill_leader_of_standby(running, primary, standby):
    kill_leader(standby)


def heal(cluster):
    for node in getattr(cluster, "nodes", []):
        if node.process.poll() is not None:
            node.start()
            until(lambda: all(len(each.isrs) == 3 for topic in AdminClient({"bootstrap.servers": cluster.bootstrap}).list_topics(timeout=30).topics.values()
                              for each in topic.partitions.values()), "the returned broker", 120, 0.5)


def switch_with(fault, step, primary, standby):
    def act(running: subprocess.Popen):
        fault(running, primary, standby)

    interrupted("switch", primary, standby, step, act)
    assert not (takes_writes(standby) and takes_writes(primary))
    # A switch that has cancelled itself may find members that have yet to time out in the standby.
    until(lambda: switch(primary, standby), "the switch", 120)
    assert not takes_writes(primary)


def drill(primary, standby, fault, steps):
    for topic in "in", "out", "a-probe":
        strom(primary, "topic", "create", topic, "--partitions", str(PARTITIONS))
    catch_up(primary.bootstrap, standby.bootstrap)
    with Load(primary) as load:
        for step in steps:
            with mirroring(primary.bootstrap, standby.bootstrap):
                switch_with(fault, step, primary, standby)
            primary, standby = standby, primary
            load.move(primary)
            heal(primary)
            heal(standby)
            until(lambda old=standby: not has_members(old, "pipeline"), "the members that have left", 60)
        load.finish(primary)
    catch_up(primary.bootstrap, standby.bootstrap)
    written, output = committed(primary, "in"), committed(primary, "out")
    numbers = sorted(number for *_, number in written)
    assert load.acknowledged <= set(numbers) and len(set(numbers)) == len(numbers)
    assert sorted(number for *_, number in output) == numbers and load.processed <= set(numbers)
    assert (committed(standby, "in"), committed(standby, "out")) == (written, output)
    assert "closed" not in run(standby, "cluster", "status").stdout + run(primary, "cluster", "status").stdout


@pytest.mark.smoke
def test_there_and_back_with_a_killed_command(broker_with):
    drill(broker_with(SETTINGS), broker_with(SETTINGS), kill_command, ["close", "open"])


@pytest.mark.release
@pytest.mark.parametrize("fault", [kill_command, kill_leader_of_primary, kill_leader_of_standby])
def test_with_a_kill_after_each_step(cluster_of, fault):
    settings = [*SETTINGS, "default.replication.factor=3", "min.insync.replicas=2"]
    drill(cluster_of(3, settings), cluster_of(3, settings), fault, STEPS)
