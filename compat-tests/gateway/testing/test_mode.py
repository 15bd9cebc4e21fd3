"""`strom serve --testing` and `--exit-on-eof`, and a broker without them."""

import json
import shutil
import struct
import subprocess

import pytest
from conformance.lib import logs
from lib.cluster import Node, until
from lib.commands import run, strom
from lib.strom import READY, Broker, NotReady

from .brokers import add, for_tests, link

NOTICE = "runs with --testing, and is not for production"
DESCRIBE_NODE, CONTROL_FAULTS = 10060, 10077


def test_the_mode_is_announced_and_a_setting_of_the_user_wins():
    with for_tests("group.share.heartbeat.interval.ms=700") as broker, link(broker) as c:
        assert broker.says(NOTICE)
        assert NOTICE in strom(broker, "cluster", "status", "--check")
        assert NOTICE in strom(broker, "doctor")
        findings = json.loads(run(broker, "doctor", "--production", "--json", code=1).stdout)
        assert [each["verdict"] for each in findings if NOTICE in each["finding"]] == ["failed"]
        assert [logs.broker_setting(c, f"group.{kind}.heartbeat.interval.ms") for kind in ("consumer", "share")] == ["100", "700"]


def test_only_topics_with_short_limits_lose_records_soon(c):
    day = 86_400_000
    limits = {"retention.ms": day}, {"cleanup.policy": "compact"}, {"retention.ms": 1000}, {"cleanup.policy": "compact", "segment.ms": 1000}
    kept, history, expired, compacted = (c.create_topic(configs=configs) for configs in limits)

    def write(topic):
        for number in range(1, 4):
            logs.put(c, topic, f"k{number}", timestamp=30 * day * number)

    write(compacted)
    logs.comes_to(c, compacted, "1:k2 2:k3", seconds=10)
    for topic in kept, history, expired:
        write(topic)
    # The usual check comes after 30 seconds, and the usual round of the cleaner after 15.
    until(lambda: logs.start(c, expired) == 3, "retention", seconds=10)
    assert logs.shown(c, kept) == logs.shown(c, history) == "0:k1 1:k2 2:k3"


def test_a_fault_needs_alter_on_the_cluster():
    with for_tests("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer") as broker:
        assert "no ACL allows ALTER on the cluster" in strom(broker, "fault", "add", "Produce", "hold", code=1)


def test_a_broker_without_the_flag_has_no_faults():
    with Broker() as broker, link(broker) as c:
        assert "started without --testing" in strom(broker, "fault", "add", "Produce", "lose-request", code=1)
        assert "--testing" not in strom(broker, "cluster", "status") + strom(broker, "doctor") + broker.last_words()
        assert logs.broker_setting(c, "group.consumer.heartbeat.interval.ms") == "5000"
        offered = c.call("ApiVersions", 3, {"ClientSoftwareName": "strom", "ClientSoftwareVersion": "1"})["ApiKeys"]
        keys = {each["ApiKey"] for each in offered}
        assert (DESCRIBE_NODE in keys, CONTROL_FAULTS in keys) == (True, False)
        c.send_frame(struct.pack(">hhihb", CONTROL_FAULTS, 0, 1, -1, 0))
        assert broker.says("reason=unsupported-request")


@pytest.mark.parametrize("made, other, word", [([], ["--testing"], "without"), (["--testing"], [], "with")])
def test_a_directory_and_a_cluster_keep_their_mode(made, other, word):
    with Node([], made) as first:
        joining = Node([], [*other, "--join", first.bootstrap])
        with pytest.raises(NotReady, match=f"the cluster at .* was made {word} --testing"):
            joining.start()
        shutil.rmtree(joining.home)
        first.end()
        first.arguments = other
        with pytest.raises(NotReady, match=f"the data directory .* was made {word} --testing"):
            first.start()
        first.arguments = made
        first.start()


def test_the_end_of_the_input_stops_the_broker_in_order_even_while_it_holds_a_response():
    broker = for_tests()
    with subprocess.Popen([*broker.command(), "--exit-on-eof"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            broker.port = int(READY.match(process.stdout.readline().strip())[2])
            print("this is discarded", file=process.stdin, flush=True)
            held = add(broker, "Metadata hold --client victim")
            with link(broker) as c:
                c.send("Metadata", 1, {"Topics": []}, client="victim")
                strom(broker, "fault", "wait", held)
                process.stdin.close()
                assert process.wait(60) == 0
        finally:
            process.kill()
            shutil.rmtree(broker.home)
