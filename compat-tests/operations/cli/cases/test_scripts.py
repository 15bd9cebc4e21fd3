"""What scripts for Kafka's tools and the manual's steps need of a cluster."""
import json
import tempfile
from pathlib import Path

from conformance.lib.broker import Connection
from lib.cluster import Cluster, Node, free_ports, until
from lib.command_line import lines, run, strom, told
from lib.strom import Broker


def plan(folder, *partitions):
    path = Path(folder, "plan.json")
    path.write_text(json.dumps({"version": 1, "partitions": list(partitions)}))
    return "--reassignment-json-file", str(path)


def throttles(broker, *resource):
    settings = told("config", "describe", *resource, "--changed", broker=broker)
    return {each["key"] for each in settings if "throttled" in each["key"] or "io.max" in each["key"]}


def test_kafka_reassign_partitions_prints_what_scripts_read():
    with Cluster.joined(2) as cluster, tempfile.TemporaryDirectory() as folder:
        first, second = cluster.nodes

        def tool(*words, code=0):
            return strom("kafka-reassign-partitions.sh", "--bootstrap-server", first.bootstrap, *words, code=code)

        strom("topic", "create", "orders", "-p", "4", "-r", "1", broker=first)
        strom("topic", "reassign", "orders", "--to", "1", "--wait", broker=first)
        topics = Path(folder, "topics.json")
        topics.write_text('{"version": 1, "topics": [{"topic": "orders"}]}')
        shown = lines(tool("--generate", "--topics-to-move-json-file", str(topics), "--broker-list", "1,2"))
        assert shown[0::3] == ["Current partition replica assignment", "Proposed partition reassignment configuration"]
        assert sorted(each["replicas"] for each in json.loads(shown[4])["partitions"]) == [[1], [1], [2], [2]]

        second.end()
        moves = plan(folder, {"topic": "orders", "partition": 0, "replicas": [2]})
        started = lines(tool("--execute", *moves, "--throttle", "1000000"))
        assert started[-2:] == ["The inter-broker throttle limit was set to 1000000 B/s",
                                "Successfully started partition reassignment for orders-0"], started
        assert json.loads(started[2])["partitions"][0]["replicas"] == [1]
        assert "Reassignment of partition orders-0 is still in progress." in lines(tool("--verify", *moves))
        assert lines(tool("--list"))[1] == "orders-0: replicas: 2,1. adding: 2. removing: 1."
        assert "--additional" in tool("--execute", *moves, code=1)
        tool("--execute", *moves, "--additional")
        waited = strom("topic", "reassign", "orders:0", "--to", "2", "--wait", "--timeout", "1", broker=first, code=1)
        assert "waiting for orders:0 to be copied to broker 2, which is unavailable" in waited, waited

        assert "Successfully cancelled partition reassignment for: orders-0" in tool("--cancel", *moves, "--preserve-throttles")
        assert "but replica set is 1 rather than 2." in tool("--verify", *moves, "--preserve-throttles")
        second.start()
        tool("--execute", *moves)
        until(lambda: "orders-0 is completed." in tool("--verify", *moves, "--preserve-throttles"), "the move")
        assert throttles(first, "--broker", "1") and throttles(first, "--topic", "orders")
        assert "Clearing broker-level throttles on brokers 1,2" in tool("--verify", *moves)
        assert not throttles(first, "--broker", "1") and not throttles(first, "--topic", "orders")
        assert tool("--list") == "No partition reassignments found.\n"

        more = plan(folder, {"topic": "orders", "partition": 1, "replicas": [1, 2]})
        assert "replication factor" in tool("--execute", *more, "--disallow-replication-factor-change", code=1).lower()
        assert "unknown broker id 9" in tool("--execute", *plan(folder, {"topic": "orders", "partition": 1, "replicas": [9]}), code=1)


def test_a_plan_moves_replicas_to_its_data_directories():
    with tempfile.TemporaryDirectory() as folder:
        directories = [f"{folder}/one", f"{folder}/two"]

        class WithTwoDisks(Broker):
            def command(self):
                return [*super().command()[:4], "--override", f"log.dirs={','.join(directories)}"]

        with WithTwoDisks() as broker:
            strom("produce", "orders", input=b"1\n", broker=broker)
            target = next(each for each in directories if not Path(each, "orders-0").exists())
            moves = plan(folder, {"topic": "orders", "partition": 0, "replicas": [1], "log_dirs": [target]})
            tool = ("kafka-reassign-partitions", *moves)
            assert f"log directory to {target} for replica orders-0" in strom(*tool, "--execute", broker=broker)
            until(lambda: "replica orders-0-1 completed successfully." in strom(*tool, "--verify", broker=broker), "the move")
            assert Path(target, "orders-0").exists()


def test_commands_work_at_every_controller():
    ports = list(free_ports(3))
    voters = ",".join(f"{number}@127.0.0.1:{port}" for number, port in enumerate(ports, 1))
    shared = [f"controller.quorum.voters={voters}", "controller.listener.names=CONTROLLER", "inter.broker.listener.name=PLAINTEXT"]
    nodes = [
        Node([*shared, f"node.id={number}", f"process.roles={'broker,' * (number == 1)}controller",
              f"listeners={'PLAINTEXT://127.0.0.1:0,' * (number == 1)}CONTROLLER://127.0.0.1:{port}"])
        for number, port in enumerate(ports, 1)
    ]
    with Cluster(nodes) as cluster:
        cluster.start()
        endpoints = [[f"CONTROLLER://127.0.0.1:{port}"] for port in ports]
        assert [each["endpoints"] for each in told("cluster", "quorum", broker=nodes[0])["members"]] == endpoints
        shown = told("cluster", "status", broker=nodes[0])["nodes"]
        assert [each["port"] for each in shown] == [nodes[0].port, *ports[1:]], shown
        for port in ports:
            at = ("--bootstrap-controller", f"127.0.0.1:{port}")
            assert "LeaderId:" in strom("kafka-metadata-quorum", *at, "describe", "--status")
            assert "metadata.version" in strom("kafka-features", *at, "describe")
            assert cluster.nodes[0].cluster in strom("kafka-cluster", "cluster-id", *at)
            assert "No partition reassignments" in strom("kafka-reassign-partitions", *at, "--list")
            strom("kafka-configs", *at, "--alter", "--entity-type", "brokers", "--entity-default",
                  "--add-config", f"log.retention.ms={port}")
            assert str(port) in strom("config", "describe", "--broker", "all", *at)
            assert "is a controller" in strom("topic", "list", *at, code=1)
        nodes[2].end()
        with tempfile.TemporaryDirectory() as folder:
            moves = plan(folder, {"topic": "gone", "partition": 0, "replicas": [1]})
            said = strom("kafka-reassign-partitions", "--bootstrap-controller", f"127.0.0.1:{ports[1]}", "--cancel", *moves)
            assert "Clearing broker-level throttles" in said, said


def test_a_node_that_does_not_vote_is_removed_by_the_same_steps():
    with Cluster.joined(2) as cluster:
        first, second = cluster.nodes
        strom("topic", "create", "t", "-r", "2", broker=first)
        strom("produce", "t", input=b"x\n", broker=first)

        def records(node):
            """As kafka-replica-verification asks."""
            with Connection(node.bootstrap) as connection:
                asked = {"Topic": "t", "Partitions": [{"Partition": 0, "FetchOffset": 0, "PartitionMaxBytes": 1000}]}
                answer = connection.call("Fetch", 11, {"ReplicaId": -2, "MaxBytes": 1000, "SessionEpoch": -1, "Topics": [asked]})
                asked = {"Name": "t", "Partitions": [{"PartitionIndex": 0, "Timestamp": -1}]}
                end = connection.call("ListOffsets", 1, {"ReplicaId": -2, "Topics": [asked]})
            return end["Topics"][0]["Partitions"][0]["Offset"] == 1 and answer["Responses"][0]["Partitions"][0]["Records"]

        until(lambda: records(first) and records(first) == records(second), "the records of both replicas", 10)
        strom("topic", "delete", "t", broker=first)

        strom("cluster", "drain", "2", "--execute", "--wait", broker=first)
        strom("topic", "create", "later", "-r", "2", broker=first)
        second.end()
        assert strom("cluster", "remove-voter", "2", broker=first) == "node 2: does not vote\n"
        done = run("cluster", "unregister", "2", broker=first)
        assert done.returncode == 0 and b"had a replica of 1 partition (later:0)" in done.stderr, done
