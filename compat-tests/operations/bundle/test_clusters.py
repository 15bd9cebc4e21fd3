"""Every node is in the bundle, or is named as missing. No node here has an HTTP listener."""

import json
import pathlib
import signal
import tempfile

from lib.cluster import Cluster, Node, free_ports, until
from lib.strom import Broker

from operations.bundle.archive import PARTS, collect, strom, unpack

PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"


def test_the_archive_is_a_new_private_file_or_goes_to_a_pipe() -> None:
    with Broker() as broker, tempfile.TemporaryDirectory() as home:
        command = ("debug", "bundle", "-b", broker.bootstrap)
        printed = strom(*command, place=home).stdout.decode()
        (path,) = pathlib.Path(home).iterdir()
        assert printed == f"{path.name}: 1 node\n" and path.stat().st_mode & 0o077 == 0
        first = path.read_bytes()
        assert "nothing is missing" in unpack(first)["summary.txt"]
        assert unpack(strom(*command, "--output", "-").stdout).keys() == unpack(first).keys()
        assert b"exists already" in strom(*command, "-o", str(path), code=1).stderr
        assert b"missing or not writable" in strom(*command, "-o", f"{home}/no/b.tgz", code=1).stderr
        strom(*command, "-o", "b.zip", code=64, place=home)
        nobody = f"127.0.0.1:{next(free_ports(1))}"
        complaint = strom("debug", "bundle", "-b", nobody, "-o", "other.tgz", code=1, place=home).stderr
        assert b"cannot connect" in complaint, complaint
        assert list(pathlib.Path(home).iterdir()) == [path] and path.read_bytes() == first


def test_the_log_has_the_newest_lines_within_a_bound(broker) -> None:
    for number in range(40):
        strom("quota", "set", "--client", f"{number}-{'x' * 3900}", "request_percentage=9", "-b", broker.bootstrap)
    assert broker.says("xxx")
    log = collect(broker.bootstrap).files["node-1/log.txt"]
    assert "client-id 39-x" in log and "client-id 0-x" not in log and 60_000 < len(log) <= 128 << 10
    assert log in pathlib.Path(broker.home, "log").read_text()


def test_a_node_that_hangs_or_is_down_is_named_and_the_others_are_there() -> None:
    with Cluster.configured(3, ["broker.rack=hall"]) as cluster:
        first = cluster.node(1).bootstrap
        strom("topic", "create", "orders", "-r", "3", "-c", "retention.ms=77000", "-b", first)
        until(lambda: all(node.says("topic created") for node in cluster.nodes), "all know the topic")
        whole = collect(first)
        assert (whole.nodes, whole.missing) == ([1, 2, 3], [])
        status = json.loads(whole.files["status.json"])
        assert status["cluster"] in whole.files["status.txt"]
        assert "orders retention.ms=77000\n  0 leader=" in whole.files["topics.txt"]
        for node in 1, 2, 3:
            assert "broker.rack=hall\n" in whole.files[f"node-{node}/settings.txt"]
            assert f"node.id={node}\n" in whole.files[f"node-{node}/settings.txt"]
            assert f"node={node} " in whole.files[f"node-{node}/log.txt"]
            assert 'topic="orders"' in whole.files[f"node-{node}/metrics.txt"]
        sick = cluster.node(2 if status["leader"] == 3 else 3)
        for how in signal.SIGSTOP, signal.SIGKILL:
            sick.end_only(how)
            rest = collect(first, "--timeout", "5")
            assert [rest.parts(node.node) for node in cluster.others(sick.node)] == [PARTS, PARTS]
            assert any(line.startswith(f"node {sick.node}: ") for line in rest.missing), rest.missing


def test_controllers_are_there_with_their_own_login_and_also_without_a_leader() -> None:
    ports = list(free_ports(2))
    shared = [
        "controller.listener.names=CONTROLLER",
        "listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT",
        "sasl.mechanism.controller.protocol=PLAIN",
        "listener.name.controller.sasl.enabled.mechanisms=PLAIN",
        f'listener.name.controller.plain.sasl.jaas.config={PLAIN} username="node" password="pw" user_node="pw";',
        f"controller.quorum.voters=1@127.0.0.1:{ports[0]},2@127.0.0.1:{ports[1]}",
    ]
    nodes = [
        Node([*shared, "process.roles=controller", f"node.id={node}", f"listeners=CONTROLLER://127.0.0.1:{port}"])
        for node, port in enumerate(ports, 1)
    ]
    with Cluster([*nodes, broker := Node([*shared, "process.roles=broker", "node.id=3"])]) as cluster:
        cluster.start()
        login = pathlib.Path(broker.home, "login")
        login.write_text("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=node\nsasl.password=pw")
        without = collect(broker.bootstrap)
        assert without.nodes == [3] and len(without.missing) == 2, without.missing
        assert all("--controller-config" in line for line in without.missing), without.missing
        whole = collect(broker.bootstrap, "--controller-config", str(login))
        assert [whole.parts(node) for node in (1, 2, 3)] == [PARTS] * 3 and not whole.missing, whole.missing
        at_controller = collect(nodes[0].bootstrap, "--command-config", str(login))
        assert at_controller.nodes == [1, 2] and "perhaps some nodes" in at_controller.missing[0]
        nodes[1].end(signal.SIGKILL)
        until(lambda: b"no node leads" in strom("cluster", "status", "-b", broker.bootstrap).stdout, "no leader", 60)
        rest = collect(broker.bootstrap, "--controller-config", str(login))
        assert [rest.parts(node) for node in (1, 2, 3)] == [PARTS, (), PARTS], rest.missing
        assert any(line.startswith("node 2: cannot connect") for line in rest.missing), rest.missing
