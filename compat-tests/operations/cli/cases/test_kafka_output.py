"""What scripts read from Kafka's tools, and what they change with them."""

import json
import re
import tempfile
from pathlib import Path

from lib.cluster import Cluster, until
from lib.command_line import lines, run, strom, told


def test_kafka_configs_sets_and_deletes_passwords(broker):
    def configs(*words, code=0):
        return strom("kafka-configs.sh", "--entity-type=users", "--entity-name=eve", *words, broker=broker, code=code)

    configs("--alter", "--add-config", "SCRAM-SHA-256=[password=a],SCRAM-SHA-512=[iterations=8192,password=b],producer_byte_rate=1024")
    assert lines(configs("--describe")) == [
        "Quota configs for user-principal 'eve' are producer_byte_rate=1024.0",
        "SCRAM credential configs for user-principal 'eve' are SCRAM-SHA-256=iterations=4096, SCRAM-SHA-512=iterations=8192",
    ]
    assert "SCRAM-SHA256 is no quota" in configs("--alter", "--delete-config", "SCRAM-SHA256", code=1)
    configs("--alter", "--delete-config", "SCRAM-SHA-256,SCRAM-SHA-512,producer_byte_rate")
    assert "eve" not in strom("user", "list", broker=broker) and not configs("--describe")


def test_kafkas_tools_print_the_columns_that_scripts_cut(broker_with):
    broker = broker_with(["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"])

    def tool(line):
        name, *words = line.split()
        return lines(strom(f"kafka-{name}.sh", "--bootstrap-server", broker.bootstrap, *words))

    assert tool("topics -create -topic t --config retention.ms=7000000") == ["Created topic t."]
    strom("produce", "t", input=b"1\n2\n3\n", broker=broker)
    strom("group", "reset", "--create", "g", "--topic", "t", "--to-offset", "1", "--execute", broker=broker)
    topic, partition = tool("topics --describe --topic t")
    assert re.fullmatch(r"Topic: t\tTopicId: \S+\tPartitionCount: 1\tReplicationFactor: 1\tConfigs: retention.ms=7000000", topic)
    assert partition.startswith("\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\t")
    assert tool("get-offsets --topic t") == ["t:0:3"]
    assert tool("consumer-groups --list") == ["g"]
    assert tool("consumer-groups --list --state")[1].split() == ["g", "Empty"]
    assert tool("consumer-groups --describe --group g")[2].split() == ["g", "t", "0", "1", "3", "2", "-", "-", "-"]
    assert tool("consumer-groups --describe --group g --state")[2].split()[2:] == ["(1)", "-", "Empty", "0"]
    heading, setting = tool("configs --describe --topic t")
    assert heading == "Dynamic configs for topic t are:" and setting.startswith("  retention.ms=7000000 sensitive=false synonyms={DYN")
    assert len(tool("configs --describe --topic t --all")) > 20
    tool("acls --add --allow-principal User:a --operation Read --topic t")
    assert tool("acls --list")[1] == "\t(principal=User:a, host=*, operation=READ, permissionType=ALLOW)"
    directories = json.loads(tool("log-dirs --describe --topic-list t")[2])["brokers"][0]["logDirs"]
    assert [each["partition"] for each in directories[0]["partitions"]] == ["t-0"]
    assert tool("cluster cluster-id") == ["Cluster ID: " + told("cluster", "info", broker=broker)["cluster"]]
    assert "(id: 1 rack: null" in tool("broker-api-versions")[0]
    assert any(line.startswith("Feature: metadata.version\tSupportedMinVersion: 3.3-IV3") for line in tool("features describe"))
    assert "no ZooKeeper" in strom("kafka-topics", "--list", "--zookeeper", "localhost:2181", broker=broker, code=64)


def test_kafka_metadata_quorum_shows_and_changes_the_voters():
    with Cluster.joined(3) as cluster, tempfile.TemporaryDirectory() as folder:

        def tool(*words, code=0):
            return strom("kafka-metadata-quorum.sh", "--bootstrap-server", cluster.nodes[0].bootstrap, *words, code=code)

        def voters():
            status = dict(line.split(":", 1) for line in lines(tool("describe", "--status")))
            return {voter["id"]: voter["directoryId"] for voter in json.loads(status["CurrentVoters"])}

        until(lambda: len(voters()) == 3, "three voters")
        rows = [line.split() for line in lines(tool("describe", "--replication"))]
        assert [row[6] for row in rows] == ["Status", "Leader", "Follower", "Follower"], rows
        remove = ("remove-controller", "--controller-id", "3", "--controller-directory-id")
        assert "votes with the data directory" in tool(*remove, voters()[2], code=1)
        tool(*remove, voters()[3], "--dry-run")
        tool(*remove, voters()[3])
        assert 3 not in voters()
        settings = Path(folder, "controller.properties")
        settings.write_text("node.id=3\n")
        until(lambda: "Observer" in tool("describe", "--replication"), "an observer")
        tool("--command-config", str(settings), "add-controller")
        assert 3 in voters()


def test_a_timeout_ends_the_delay_of_a_quota(broker):
    strom("produce", "metered", "--batch-bytes", "100000", input=(b"x" * 999 + b"\n") * 3000, broker=broker)
    strom("quota", "set", "--client", "metered", "consumer_byte_rate=100", broker=broker)
    try:
        done = run("consume", "metered", "-X", "client.id=metered", "--timeout", "2", broker=broker, seconds=30)
    finally:
        strom("quota", "delete", "--client", "metered", broker=broker)
    assert done.returncode == 1 and b"THROTTLING_QUOTA_EXCEEDED" in done.stderr, done.stderr
