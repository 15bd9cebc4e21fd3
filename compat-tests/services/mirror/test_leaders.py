"""The leaders of the copy fetch the records."""

import signal
import time

from confluent_kafka.admin import AdminClient
from lib.cluster import Cluster, until
from lib.mirror.steps import catch_up, copiers, edges, fill, last_report, mirroring, pair, refusal_to_finish, strom, write


def records(cluster):
    return sorted(strom("consume", "t", "--from", "beginning", "--to", "end", "--json", to=cluster).splitlines())


def test_without_the_command(source, target):
    """Records arrive while the command stands still; the copying ends with the command, or with its lease."""
    strom("topic", "create", "t", to=source.bootstrap)
    for number in (signal.SIGTERM, signal.SIGKILL):
        with mirroring(source.bootstrap, target.bootstrap, "--timeout", "10") as running:
            until(lambda: copiers(target) == 4, "the copiers")
            running.send_signal(signal.SIGSTOP)
            write(source.bootstrap, 3)
            until(lambda: edges(target.bootstrap) == edges(source.bootstrap), "the records", 5)
            running.send_signal(signal.SIGCONT)
            running.send_signal(number)
            until(lambda: copiers(target) == 0, "the end of the copiers", 3 if number == signal.SIGTERM else 15)


def test_at_a_rate():
    """The leaders keep the rate."""
    with pair() as (source, target):
        fill(source, 8000)
        begun = time.monotonic()
        told = last_report(catch_up(source, target, "--rate", "2MB", "--json"))
        assert told["copiedBytes"] > 8_000_000 and time.monotonic() - begun > 2.4, told


def test_while_brokers_die():
    """New leaders of both clusters go on where the copy ends."""
    settings = ["default.replication.factor=3"]
    with Cluster.joined(3, settings) as source, Cluster.joined(3, settings) as target:
        strom("topic", "create", "t", "--partitions", "6", to=source.bootstrap)
        fill(source.bootstrap, 12_000)
        with mirroring(source.bootstrap, target.bootstrap, "--rate", "2MB", "--until-caught-up") as running:
            for cluster in (target, source):
                time.sleep(1.5)
                cluster.nodes[1].end_only(signal.SIGKILL)
            assert running.wait(90) == 0, running.stderr.read()
        copied = records(target.bootstrap)
        assert len(copied) == 12_000 and copied == records(source.bootstrap)


def test_refused_by_the_source():
    """The command says why a broker cannot copy."""
    with pair() as (source, target):
        write(source, 3)
        catch_up(source, target)
        # As with a Kafka that has no topic ids.
        strom("config", "delete", "--topic", "t", "strom.mirror.topic.id", to=target)
        admin = AdminClient({"bootstrap.servers": source})
        admin.delete_topics(["t"])["t"].result(20)
        strom("topic", "create", "t", to=source)
        told = catch_up(source, target, "--timeout", "2", succeeds=False)
        assert "broker 1 cannot copy" in told and "more records" in told, told
        assert "longer than the original" in refusal_to_finish(source, target)


def test_under_a_quota():
    """A quota of the other cluster slows the copy down; one that would stop it for hours is reported."""
    with pair() as (source, target):
        fill(source, 3000)
        strom("quota", "set", "--client", "strom-mirror", "consumer_byte_rate=300000", to=source)
        assert "cannot copy" not in catch_up(source, target)
        strom("quota", "set", "--client", "strom-mirror", "consumer_byte_rate=10", to=source)
        fill(source, 1000)
        with mirroring(source, target, "--timeout", "2") as running:
            assert any("THROTTLING_QUOTA_EXCEEDED" in line for line in running.stderr)
        assert edges(target)[1] >= 3000
