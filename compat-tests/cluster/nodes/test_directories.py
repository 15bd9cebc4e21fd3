"""Starts without the directory of the metadata log, and before the cluster of --join."""

import base64
import re
import shutil
import signal
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from conformance.lib.broker import connect
from lib.cluster import Cluster, Node, until
from lib.commands import said as strom

from .controllers import voters
from .partitions import SETTINGS, await_state, copied, state
from .processes import METADATA, NodeWithDisks, launched, logs, reserved_port
from .words import NAMES, await_voters, controller, create, produce, quorum, topics

WAITING = "waiting for the cluster"


def on_both_disks(node: NodeWithDisks, brokers: list[int]) -> dict[str, str]:
    """Creates two topics with a record each; returns the topic that the node has in each directory."""
    found = {}
    with connect(to=node.bootstrap) as connection:
        for name in (next(NAMES), next(NAMES)):
            copied(connection, brokers, name)
            produce(node, name, 1)
            found[next(Path(node.home).glob(f"[ab]/{name}-0")).parent.name] = name
    assert sorted(found) == ["a", "b"], found
    return found


def id_in(file: Path, key: str) -> bytes:
    (text,) = re.findall(rf"^{key}[=:] ?(\S+)", file.read_text(), re.MULTILINE)
    return base64.urlsafe_b64decode(text + "==")


def is_assigned(partition: Path, node: Node) -> bool:
    """Whether a record of the node's metadata names the partition's topic and its data directory; no request tells."""
    topic, disk = id_in(partition / "partition.metadata", "topic_id"), id_in(partition.parent / "meta.properties", "directory.id")
    log = b"".join(path.read_bytes() for path in Path(node.data, METADATA).glob("*.log"))
    return re.search(re.escape(topic) + b".{0,40}" + re.escape(disk), log, re.DOTALL) is not None


def start_in_vain(node: Node) -> None:
    """Starts a node, sees that it waits for other nodes, and kills it."""
    with launched(node):
        until(lambda: logs(node, WAITING), "the node waits")
        assert not logs(node, "broker: serving")


def test_first_disk_replaced(cluster_of) -> None:
    """A voter whose first disk is new keeps its ids and its second disk, but no vote and no trust for the first."""
    cluster = cluster_of(2, SETTINGS)
    first, second = cluster.nodes
    node = NodeWithDisks(SETTINGS, ["--join", first.bootstrap])
    cluster.nodes.append(node.start())
    await_voters(cluster)
    before = voters(first)
    only, shared = on_both_disks(node, [3]), on_both_disks(node, [3, 1, 2])
    until(lambda: is_assigned(node.disk("a") / f"{only['a']}-0", first), "the controller knows the replica's directory")
    node.end(signal.SIGKILL)
    shutil.rmtree(node.disk("a"))

    # Neither a start that reaches nobody founds a cluster, nor the next one, which is given no address.
    node.arguments = []
    assert "--join" in node.refusal()
    for other in (first, second):
        other.end(signal.SIGKILL)
    for node.arguments in (["--join", first.bootstrap], []):
        start_in_vain(node)
    cluster.start()
    assert (node.node, node.cluster) == (3, first.cluster)

    leader = controller(cluster.nodes)
    assert voters(leader) == before and [each["ReplicaId"] for each in quorum(leader)["Observers"]] == [3]
    for name in shared.values():
        until(lambda name=name: state(first, name)[1] == [1, 2, 3], f"{name} is in sync")
    await_state(first, only["b"], node, [node])
    assert strom("consume", only["b"], "-b", first.bootstrap) == "0\n"
    assert state(first, only["a"])[0] == -1, "the node leads without the records"
    assert not list(node.disk("b").glob("*-stray"))


def test_first_disks_replaced() -> None:
    """Named voters and bootstrap servers return with a new first disk, and found no cluster if all have one."""
    for setting, form in (("voters", "{}@127.0.0.1:{}"), ("bootstrap.servers", "127.0.0.1:{1}")):
        with ExitStack() as stack:
            ports = dict(enumerate((reserved_port(stack) for _ in range(3)), 1))
            shared = f"controller.quorum.{setting}=" + ",".join(form.format(*each) for each in ports.items())
            nodes = [NodeWithDisks([*SETTINGS, shared, f"node.id={id}"], port=port) for id, port in ports.items()]
            cluster = stack.enter_context(Cluster(nodes))
            cluster.start()
            await_voters(cluster)
            names = on_both_disks(nodes[0], [1, 2, 3])
            nodes[2].end()
            shutil.rmtree(nodes[2].disk("a"))
            nodes[2].start()
            for name in names.values():
                until(lambda name=name, node=nodes[2]: state(node, name)[1] == [1, 2, 3], f"{name} is in sync")

            for node in nodes:
                node.end(signal.SIGKILL)
                shutil.rmtree(node.disk("a"))
            # The second start finds directories that have an identity.
            for _start in range(2):
                with ExitStack() as running:
                    for node in nodes:
                        running.enter_context(launched(node))
                    for node in nodes:
                        until(lambda node=node: logs(node, WAITING), "the node waits")
                    assert not any(logs(node, "broker: serving") for node in nodes)


def test_first_directory_forgotten() -> None:
    """A single broker does not start without its metadata log, and says what to do about two."""
    node = NodeWithDisks([])
    with Cluster([node.start()]):
        names = on_both_disks(node, [1])
        node.end(signal.SIGKILL)
        assert "b has no metadata log" in node.refusal("b")
        assert f"Set metadata.log.dir={node.disk('a')}." in node.refusal("ba")
        assert "Mount the disk" in node.refusal("cb") and not node.disk("c").exists()

        # What a start with `b` alone did in earlier versions, and the way out that the message names.
        other = NodeWithDisks([])
        with Cluster([other.start()]):
            other.end()
            shutil.copytree(other.disk("a") / METADATA, node.disk("b") / METADATA)
        for uses in ("ab", "ba"):
            told = node.refusal(uses)
            assert f"{node.disk('a')} (2 topics)" in told and f"{node.disk('b')} (0 topics)" in told, told
        shutil.rmtree(node.disk("b") / METADATA)
        node.start()
        for name in names.values():
            assert strom("consume", name, "-b", node.bootstrap) == "0\n"


def test_first_start_interrupted() -> None:
    """A first start is repeated, whichever directories it has given their identity."""
    for kept in ("a", "b", "ab"):
        node = NodeWithDisks([])
        with Cluster([node.start()]):
            node.end()
            cluster_id = node.cluster
            identities = {name: (node.disk(name) / "meta.properties").read_text() for name in kept}
            for name in "ab":
                shutil.rmtree(node.disk(name))
            for name, text in identities.items():
                node.disk(name).mkdir()
                (node.disk(name) / "meta.properties").write_text(text)
            assert node.start().cluster == cluster_id
            with connect(to=node.bootstrap) as connection:
                assert create(connection, "t") == 0


def test_joined_early() -> None:
    """A new node waits for the cluster of --join, and gives up if nobody comes."""
    with ExitStack() as stack:
        first = Node([], port=reserved_port(stack))
        node = Node([], ["--join", first.bootstrap])
        stack.enter_context(Cluster([first.start(), node]))
        with connect(to=first.bootstrap) as connection:
            assert create(connection, "t") == 0
        first.end()
        with ThreadPoolExecutor() as pool:
            started = pool.submit(node.start)
            until(lambda: logs(node, f"{WAITING} of --join nodes={first.bootstrap}"), "the node waits", 10)
            first.start()
            started.result()
        assert "t" in topics(node)

        nobody, data = f"127.0.0.1:{reserved_port(stack)}", Path(node.home, "new")
        limit = "initial.broker.registration.timeout.ms=300"
        told = strom("serve", "--port", "0", "--data-dir", str(data), "--join", nobody, "--override", limit, succeeds=False)
        assert f"cannot join the cluster: cannot connect to {nobody}" in told and not data.exists(), told
