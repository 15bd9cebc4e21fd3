"""What happens when the controller, or a majority, is gone for a while."""

import signal
import time
from concurrent.futures import ThreadPoolExecutor
from statistics import median

from conformance.lib.broker import connect
from lib.cluster import Cluster, Node
from lib.timing import at_most

from .words import LOST, NAMES, TOPIC_EXISTS, Memory, await_images, await_voters, controller, create, delete_topics, known, quorum, topics

# So long a follower waits for a controller that is silent.
FETCH_TIMEOUT = 1.0
# The goals are for a machine of its own. Where others work at the same time, all may take four times as long.
GENEROUS = 4


def test_controller_lost(three_voters, rounds: int) -> None:
    """Another node decides when the controller dies, leaves or stands still; nobody's metadata goes back."""
    cluster = three_voters()
    for how, count, goal in (
        (signal.SIGKILL, rounds, 0.5),
        (signal.SIGTERM, rounds, 0.05),
        (signal.SIGSTOP, max(2, rounds // 5), FETCH_TIMEOUT + 0.5),
    ):
        # Not beside the watchers: they keep the interpreter busy, the longer the more topics there are.
        times = []
        for _ in range(count):
            times.append(without_controller(cluster, how))
            # A round leaves up to a hundred topics, and a broker that stops hands over its partitions first.
            delete_topics(controller(cluster.nodes))
        with Memory(cluster.nodes):
            for _ in range(count):
                without_controller(cluster, how)
        print(
            f"  new controller after {how.name}: slowest of {count} {max(times) * 1000:.0f} ms, "
            f"median {median(times) * 1000:.0f} ms (goal {goal * 1000:.0f} ms)",
            flush=True,
        )
        assert max(times) < at_most(goal * GENEROUS), times


def without_controller(cluster: Cluster, how: signal.Signals) -> float:
    """Takes the controller away, and gives it back. Returns the seconds that a client of another broker waits."""
    old = controller(cluster.nodes)
    rest = cluster.others(old.node)
    before, times = quorum(old), []
    with connect(to=rest[0].bootstrap) as connection:
        old.end_only(how)
        # One that is asked to end decides until it has found a successor: the slowest topic tells of the change.
        while not times or (how == signal.SIGTERM and old.process.poll() is None):
            name, begun = next(NAMES), time.monotonic()
            code = create(connection, name, on=[rest[0].node])
            # One that goes may take a topic to its successor and the answer with it: the second try finds the topic.
            assert code in (0, TOPIC_EXISTS), f"error {code} after {time.monotonic() - begun:.3f} s"
            times.append(time.monotonic() - begun)
            time.sleep(0.01)
    after = quorum(controller(rest))
    assert after["LeaderEpoch"] > before["LeaderEpoch"] and after["HighWatermark"] > before["HighWatermark"]
    give_back([old], how)
    known(old, name, 1)
    await_voters(cluster)
    return max(times)


def test_majority_lost(three_voters) -> None:
    """Without a majority nothing is decided, and all that was decided stays known; with it the cluster goes on."""
    # A leader without a majority resigns after three seconds. The refused request must outlast that: the next one would
    # otherwise reach it in its last moment, and be lost with its epoch.
    cluster = three_voters(["request.timeout.ms=4000"])
    for how in (signal.SIGKILL, signal.SIGSTOP):
        with Memory(cluster.nodes):
            old = controller(cluster.nodes)
            for gone in (cluster.others(old.node), [old, cluster.others(old.node)[0]]):
                without_majority(cluster, gone, how)


def without_majority(cluster: Cluster, gone: list[Node], how: signal.Signals) -> None:
    """Takes two nodes away, asks the third for a topic, and gives them back."""
    (alone,) = (node for node in cluster.nodes if node not in gone)
    name, refused = next(NAMES), next(NAMES)
    with connect(to=alone.bootstrap) as connection:
        assert create(connection, name, on=[alone.node]) == 0
        for node in gone:
            node.end_only(how)
        code = attempt(alone, refused)
        assert code != 0, "a topic was created without a majority"
        assert name in topics(alone)
        give_back(gone, how)
        begun = time.monotonic()
        assert create(connection, next(NAMES), on=[alone.node]) == 0
        print(f"  error {code} without a majority; decides {time.monotonic() - begun:.1f} s after its return", flush=True)
    await_voters(cluster)
    known(gone[0], name, 1)


def give_back(nodes: list[Node], how: signal.Signals) -> None:
    """Has nodes return that a signal took away."""
    if how == signal.SIGSTOP:
        for node in nodes:
            node.resume()
        return
    for node in nodes:
        node.end(how)
    with ThreadPoolExecutor() as pool:
        list(pool.map(Node.start, nodes))


def test_forwarding(three_voters, rounds: int) -> None:
    """A topic takes hardly longer through another broker than through the controller."""
    cluster = three_voters()
    leader = controller(cluster.nodes)
    times: dict[bool, list[float]] = {True: [], False: []}
    with connect(to=leader.bootstrap) as direct, connect(to=cluster.others(leader.node)[0].bootstrap) as other:
        for turn in range(2 * max(100, 10 * rounds)):
            is_direct = turn % 2 == 0
            begun = time.monotonic()
            assert create(direct if is_direct else other, next(NAMES), on=[leader.node]) == 0
            times[is_direct].append(time.monotonic() - begun)
    through, around = (median(times[is_direct]) * 1000 for is_direct in (True, False))
    print(
        f"  CreateTopics, median of {len(times[True])}: {through:.2f} ms through the controller, "
        f"{around:.2f} ms through another broker (goal: 1 ms more)"
    )
    assert around - through < 1000 * at_most(GENEROUS / 1000)


def test_overruled_controller(three_voters) -> None:
    """A controller that others have replaced acknowledges nothing that they do not have."""
    cluster = three_voters()
    old = controller(cluster.nodes)
    rest, names = cluster.others(old.node), [next(NAMES) for _ in range(3)]
    for node in rest:
        node.pause()
    with ThreadPoolExecutor() as pool:
        # The first still reaches the others: the answers to their last fetches wait in their sockets.
        late = []
        for name in names:
            late.append(pool.submit(attempt, old, name))
            time.sleep(0.2)
        old.pause()
        for node in rest:
            node.resume()
        new = controller(rest)
        with connect(to=new.bootstrap) as other:
            for _ in range(10):
                assert create(other, next(NAMES), on=[new.node]) == 0
        old.resume()
        codes = [each.result() for each in late]
    await_images(cluster)
    for node in cluster.nodes:
        lost = [name for name, code in zip(names, codes) if code == 0 and name not in topics(node)]
        assert not lost, f"{lost} were acknowledged, and {node.node} does not have them"
    print(f"  {sum(name in topics(old) for name in names)} of {len(names)} were decided; answers: {codes}")


def attempt(node: Node, name: str) -> int | None:
    """Creates a topic through a broker. Returns the error code; None if the broker does not know it."""
    try:
        with connect(to=node.bootstrap) as connection:
            return create(connection, name, on=[node.node], seconds=40)
    except LOST:
        return None
