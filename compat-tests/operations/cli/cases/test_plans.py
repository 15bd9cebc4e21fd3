"""Plans of moves: their directories, their other members and their throttles, and nodes in maintenance."""

import json
import tempfile
from pathlib import Path

from lib.cluster import Cluster
from lib.command_line import run, strom, told, within
from lib.mirror import rights
from lib.strom import Broker

RATES = ["leader.replication.throttled.rate", "follower.replication.throttled.rate"]


def plan(folder, **members):
    path = Path(folder, "plan.json")
    path.write_text(json.dumps({"version": 1, "partitions": [{"topic": "orders", "partition": 0, **members}]}))
    return str(path)


def test_a_plan_moves_replicas_to_its_log_dirs():
    with tempfile.TemporaryDirectory() as home, Broker([f"log.dirs={home}/a,{home}/b"]) as broker:
        strom("produce", "orders", broker=broker, input=b"x\n")
        source, target = sorted((f"{home}/a", f"{home}/b"), key=lambda path: not Path(path, "orders-0").exists())
        reassign = ("topic", "reassign", "--from-file")
        refusal = strom(*reassign, plan(home, replicas=[1], log_dirs=[f"{home}/c"]), broker=broker, code=1)
        assert "no data directory of broker 1" in refusal and target in refusal

        moves = plan(home, replicas=[1], log_dirs=[target])
        assert f"orders:0 moves to {target} on broker 1" in strom(*reassign, moves, "--dry-run", broker=broker)
        assert json.loads(strom(*reassign, moves, "--export", broker=broker)) == json.loads(Path(moves).read_text())
        assert not Path(target, "orders-0").exists()
        strom(*reassign, moves, "--wait", broker=broker)
        assert Path(target, "orders-0").exists() and not Path(source, "orders-0").exists()
        assert strom(*reassign, moves, "--dry-run", broker=broker) == "nothing to do\n"

        strom("config", "set", "--broker", "1", "replica.alter.log.dirs.io.max.bytes.per.second=1", broker=broker)
        strom("produce", "orders", broker=broker, input=(b"x" * 99_999 + b"\n") * 40)
        back = plan(home, replicas=[1], log_dirs=[source])
        strom(*reassign, back, broker=broker)
        within(30, lambda: list(Path(source).glob("orders-0*-future")))
        strom(*reassign, back, "--cancel", broker=broker)
        within(30, lambda: not list(Path(source).glob("orders-0*-future")))
        assert Path(target, "orders-0").exists()


def test_members_of_a_file_that_have_no_effect_are_named():
    with tempfile.TemporaryDirectory() as home, Broker() as broker:
        strom("produce", "orders", broker=broker, input=b"x\n")
        for command, members, ignored in (
            ("reassign", {"replicas": [1], "logdirs": ["any"]}, '"logdirs"'),
            ("reassign", {"replicas": [1], "log_dirs": ["any"]}, None),
            ("elect", {"replicas": [1]}, '"replicas"'),
            ("delete-records", {"offset": 0, "timestamp": 5}, '"timestamp"'),
        ):
            path = plan(home, **members)
            done = run("topic", command, "--from-file", path, broker=broker)
            warning = f"strom: warning: {path}: this command ignores {ignored}\n" if ignored else ""
            cluster = f"strom: the cluster is {broker.bootstrap} (STROM_BOOTSTRAP)\n" if command == "delete-records" else ""
            assert (done.returncode, done.stderr.decode()) == (0, cluster + warning), done


def test_throttled_moves_put_earlier_rates_back():
    def rates(node):
        found = told("config", "describe", "--broker", str(node.node), broker=node)
        return {each["key"]: each["value"] for each in found if each["key"] in RATES and int(each["value"]) < 2**62}

    with Cluster.joined(2) as cluster:
        first, second = cluster.nodes
        strom("topic", "create", "orders", "--replicas", "1", broker=first)
        strom("topic", "reassign", "orders", "--to", "1", "--wait", broker=first)
        strom("config", "set", "--broker", "1", f"{RATES[0]}=7777777", broker=first)
        within(30, lambda: rates(first))
        done = run("topic", "reassign", "orders", "--to", "2", "--throttle", "50000000", broker=first)
        assert done.returncode == 0 and f"broker 1 has {RATES[0]}=7777777" in done.stderr.decode(), done
        within(30, lambda: (rates(first), rates(second)) == ({RATES[0]: "7777777"}, {}))

        # What an interrupted command has left behind is not put back.
        strom("config", "set", "--topic", "orders", "leader.replication.throttled.replicas=0:1,0:2", broker=first)
        strom("topic", "reassign", "orders", "--to", "1", "--throttle", "50000000", broker=first)
        within(30, lambda: (rates(first), rates(second)) == ({}, {}))


def test_maintenance_and_status_say_that_topics_are_hidden(broker_with):
    broker = broker_with(rights.PROTECTED)
    rights.admin(broker, "produce", "hidden", text="x\n")
    for resource, operation, is_hidden in ("cluster", "all", True), ("topics", "describe", False):
        rights.admin(broker, "acl", "add", "--allow", "mover", "--operation", operation, *rights.RESOURCES[resource])
        done = rights.run(broker, "cluster", "maintenance", "1", "--json", user="mover")
        assert done.returncode == 0 and ("topics that you may not describe" in done.stderr) == is_hidden, done
        assert json.loads(done.stdout)[0].get("hiddenTopics", False) == is_hidden
        done = rights.run(broker, "cluster", "status", "--check", user="mover")
        assert done.returncode == is_hidden and ("topics that you may not describe" in done.stderr) == is_hidden, done
