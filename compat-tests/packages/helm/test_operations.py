"""The procedures of docs/how-to/helm.md, under load."""

import re
import signal
from urllib.error import HTTPError

import pytest
import yaml
from confluent_kafka import Producer
from lib.helm.tools import ROOT

from packages.containers.image import run
from packages.helm.load import EAGER, PARTITIONS, TOPIC, Load, login
from packages.helm.release import PATIENCE
from packages.helm.steps import REPLICAS_REMAIN, nodes, use_groups_and_transactions

pytestmark = [pytest.mark.root, pytest.mark.timeout(900)]
THREE = range(3)


@pytest.mark.release
def test_three_brokers_roll_and_refuse_to_shrink(release):
    release.roll_out(topics=[{"name": TOPIC, "partitions": PARTITIONS, "config": {"retention.ms": "30d"}}])
    assert "retention.ms=2592000000" in release.strom("topic", "describe", TOPIC)
    release.expect(brokers=THREE, voters=THREE)
    before = nodes(release)
    assert all(pod.passes(probe) for pod in before for probe in ("startupProbe", "livenessProbe"))
    assert all(pod.spec["containers"][0]["readinessProbe"]["httpGet"]["path"] == "/caughtupz" for pod in before)
    with Load(release):
        advice = release.refuse(REPLICAS_REMAIN + "1 2.", brokers={"replicas": 1})
        assert "cluster decommission 1 2" in advice and nodes(release) == before
        release.roll_out(config={"log.retention.bytes": 10_000_000_000})
        assert not nodes(release) & before and all(pod.container.process.returncode == 0 for pod in before)
    settings = release.strom("config", "describe", "--broker", "0", "--all")
    for setting in ("log.retention.bytes +10000000000", "min.insync.replicas +2", "default.replication.factor +3"):
        assert re.search(setting, settings), setting


@pytest.mark.long
def test_one_broker_grows_to_three_and_returns(release):
    release.roll_out(brokers={"replicas": 1})
    first = release.pods["strom-0"]
    with Load(release):
        release.roll_out(brokers={"replicas": 3})
        release.expect(brokers=THREE, voters=THREE)
        assert release.pods["strom-0"] is first
        release.strom("topic", "reassign", TOPIC, "--replicas", "3", "--wait")
        release.helm("rollback", "1", refusal=REPLICAS_REMAIN)
        release.helm("rollback", "2")
        release.replace("strom-0", loses_volume=True)
        release.expect(brokers=THREE, voters=THREE)

        use_groups_and_transactions(release)
        release.strom("topic", "reassign", TOPIC, "--replicas", "1", "--wait")
        release.shrink(REPLICAS_REMAIN + "1 2.", ["strom-1", "strom-2"], brokers={"replicas": 1})
        release.expect(brokers=[0], voters=[0])
        release.strom("topic", "create", "later")
        use_groups_and_transactions(release)
        release.regrow(["strom-1", "strom-2"], brokers={"replicas": 3})
        release.expect(brokers=THREE, voters=THREE)


@pytest.mark.long
def test_two_brokers_grow_to_five_and_return(release):
    release.roll_out(brokers={"replicas": 2})
    release.expect(brokers=[0, 1], voters=[0])
    with Load(release):
        release.roll_out(brokers={"replicas": 5})
        release.expect(brokers=range(5), voters=THREE)
        release.strom("topic", "reassign", TOPIC, "--replicas", "3", "--wait")
        release.strom("cluster", "rebalance", "--execute", "--wait")
        release.shrink(REPLICAS_REMAIN + "3 4.", ["strom-3", "strom-4"], brokers={"replicas": 3})
        release.expect(brokers=THREE, voters=THREE)
        release.regrow(["strom-3"], brokers={"replicas": 4})
        release.expect(brokers=range(4), voters=THREE)

        # A broker that was removed without a check needs its volume, although its id was once decommissioned.
        release.strom("topic", "create", "lone", "--replica-assignment", "3")
        release.helm("upgrade", "--no-hooks", values=release.values | {"brokers": {"replicas": 3}})
        release.settle()
        release.roll_out()

        use_groups_and_transactions(release)
        release.strom("topic", "reassign", TOPIC, "--replicas", "2", "--wait")
        release.shrink(REPLICAS_REMAIN + "2 3.", ["strom-2", "strom-3"], brokers={"replicas": 2})
        release.strom("cluster", "remove-voter", "1")
        release.expect(brokers=[0, 1], voters=[0])


@pytest.mark.long
def test_each_volume_is_lost_in_turn(release):
    release.roll_out()
    release.expect(brokers=THREE, voters=THREE)
    with Load(release):
        for number in THREE:
            release.replace(f"strom-{number}", loses_volume=True)
        release.expect(brokers=THREE, voters=THREE)


@pytest.mark.long
def test_separate_controllers_grow_roll_and_lose_a_volume(release):
    release.roll_out(controllers={"replicas": 1})
    with Load(release):
        release.roll_out(controllers={"replicas": 3})
        release.expect(brokers=THREE, voters=range(1000, 1003))
        release.refuse("controllers.replicas>0", controllers={"replicas": 0})
        release.roll_out(image={"tag": "next"})
        release.replace("strom-controller-0", loses_volume=True)
        last = ["strom-controller-1", "strom-controller-2"]
        release.shrink("votes remain on the nodes that would go: 1001 1002.", last, controllers={"replicas": 1})
        release.expect(brokers=THREE, voters=[1000])
        release.regrow(last, controllers={"replicas": 5})
        release.expect(brokers=THREE, voters=range(1000, 1005))


@pytest.mark.long
def test_the_only_controller_founds_no_second_cluster_on_an_empty_volume(release):
    release.roll_out(controllers={"replicas": 1}, brokers={"replicas": 1})
    old = release.pods["strom-controller-0"]
    release.api("DELETE", f"{release.base}/persistentvolumeclaims/data-strom-controller-0")
    old.container.process.kill()
    release.api("DELETE", old.path)
    old.thread.join()
    release.wait(lambda: "waiting for a restore" in release.pods["strom-controller-0"].log(), "the controller waits")


@pytest.mark.long
def test_the_nodes_get_another_password_without_an_outage(release):
    auth = {"enabled": True, "secretName": "passwords", "users": ["admin"], "superUsers": ["admin"]}
    passwords = {"strom-nodes": "pears", "strom-nodes-2": "plums", "admin": "apples"}
    release.secret("passwords", passwords)
    release.roll_out(auth=auth)
    with Load(release, {"security.protocol": "SASL_PLAINTEXT"} | login("admin", "apples")):
        release.strom("user", "add", "strom-nodes", "--password-file", "/secrets/passwords/strom-nodes")
        release.strom("user", "add", "strom-nodes-2", "--password-file", "-", text="plums")
        release.roll_out(auth=auth | {"nodeUser": "strom-nodes-2"})
        release.strom("user", "delete", "strom-nodes")
        release.expect(brokers=THREE, voters=THREE)


def may_evict(release, name):
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
    try:
        return bool(release.api("POST", f"{release.pods[name].path}/eviction?dryRun=All", eviction))
    except HTTPError as error:
        assert error.code == 429, error
        return False


@pytest.mark.long
def test_nothing_else_is_stopped_while_a_broker_is_down(release):
    # The last broker has neither a vote nor a replica, so only the second restart would do harm.
    release.roll_out(brokers={"replicas": 4})
    release.expect(brokers=range(4), voters=THREE)
    release.strom("topic", "create", TOPIC, "--replica-assignment", ",".join(["0:1:2"] * PARTITIONS))
    processes = [release.pods[f"strom-{number}"].container.process for number in THREE]
    with Load(release):
        release.wait(lambda: may_evict(release, "strom-2"), "the budget allows an eviction")
        processes[1].send_signal(signal.SIGSTOP)
        release.wait(lambda: not may_evict(release, "strom-2"), "the budget is used up")
        release.refuse("node 1 is not up, so a restart of node 2", image={"tag": "next"})
        release.apply(upgrade={"allowDownNodes": True})
        processes[0].send_signal(signal.SIGSTOP)
        release.refuse("does not say whether replicas remain", brokers={"replicas": 2})
        for process in processes:
            process.send_signal(signal.SIGCONT)


@pytest.mark.long
def test_a_pod_that_nobody_reaches_leaves_the_others_ready(release):
    def drop_answers(verb):
        """As a NetworkPolicy that keeps the other brokers away from strom-2."""
        network = ["nsenter", "-n", "-t", str(release.pods["strom-2"].container.process.pid)]
        run(*network, "ip", "rule", verb, "ipproto", "tcp", "sport", "9095", "blackhole")

    def are_behind_and_ready():
        pods = [release.pods[f"strom-{number}"] for number in (0, 1)]
        return all(not pod.answers("/insyncz") and pod.passes("readinessProbe") and pod.is_ready for pod in pods)

    release.roll_out(config={"replica.lag.time.max.ms": 4000}, image={"tag": "pinned"})
    release.expect(brokers=THREE, voters=THREE)
    with Load(release):
        drop_answers("add")
        release.wait(are_behind_and_ready, "the healthy pods are out of sync, and stay in the Service")
        for name in ("strom-0", "strom-1"):
            release.replace(name)
        assert are_behind_and_ready()
        assert TOPIC in Producer({"bootstrap.servers": release.bootstrap} | EAGER).list_topics(timeout=PATIENCE).topics
        drop_answers("del")
        release.expect(brokers=THREE, voters=THREE)


@pytest.mark.long
def test_a_bad_setting_stops_one_pod_and_is_rolled_back(release):
    release.roll_out()
    release.expect(brokers=THREE, voters=THREE)
    others = nodes(release) - {release.pods["strom-2"]}
    with Load(release) as load:
        release.apply(config={"num.partitions": "many"})
        assert "num.partitions" in release.failure_of("strom-2")
        load.await_writes()
        release.helm("rollback")
        release.settle()
        assert others < nodes(release)


@pytest.mark.long
def test_kept_volumes_survive_a_new_size_and_a_reinstall(release):
    release.roll_out()
    before, larger = nodes(release), {"storage": {"size": "200Gi"}}
    with Load(release) as load:
        release.refuse("updates to statefulset spec for fields other than", brokers=larger)
        release.api("DELETE", f"{release.sets}/strom", {"propagationPolicy": "Orphan"})
        release.wait(lambda: not release.api("GET", release.sets)["items"], "the StatefulSet is gone")
        release.roll_out(brokers=larger)
        assert nodes(release) == before
    auth = {"enabled": True, "secretName": "passwords", "users": ["admin"], "superUsers": ["admin"]}
    release.refuse("auth.enabled=false", auth=auth)
    release.refuse("clusterId=", clusterId="CqCjBBp7S2ybfyIXfMBhsw")
    release.uninstall()
    release.refuse("no pod would use the kept volume data-strom-1", brokers={"replicas": 1})
    release.refuse("without separate controllers", controllers={"replicas": 3})
    release.secret("passwords", {"strom-nodes": "pears", "admin": "apples"})
    release.roll_out(auth=auth)
    load.settings |= {"security.protocol": "SASL_PLAINTEXT"} | login("admin", "apples")
    load.check()
    before = nodes(release)
    release.refuse("a password of one line for strom-nodes", auth=auth | {"secretName": "misspelt"})
    release.secret("passwords", {"strom-nodes": "plums", "admin": "apples"}, is_new=False)
    release.refuse("could not join the running ones", image={"tag": "next"})
    assert nodes(release) == before
    release.api("DELETE", f"{release.base}/pods")
    release.wait(lambda: sum(pod.is_ready for pod in nodes(release) - before) == 3, "the nodes have a new password")
    load.check()


@pytest.mark.long
def test_two_of_three_volumes_are_lost(release):
    def lose_volumes():
        release.uninstall()
        claims = f"{release.base}/persistentvolumeclaims"
        for number in (0, 1):
            release.api("DELETE", f"{claims}/data-strom-{number}")
        release.wait(lambda: len(release.api("GET", claims)["items"]) == 1, "the claims are gone")

    release.roll_out()
    release.expect(brokers=THREE, voters=THREE)
    with Load(release) as load:
        load.await_writes()
    lose_volumes()
    release.apply()
    release.wait(lambda: sum("waiting for the cluster" in pod.log() for pod in nodes(release)) == 3, "all pods wait")
    assert not any(pod.is_ready for pod in nodes(release))
    lose_volumes()
    section = (ROOT / "docs/how-to/helm.md").read_text().split("### Most volumes are lost")[1]
    manifest = section.split("```yaml")[1].split("```")[0]
    release.api("POST", f"{release.base}/pods", yaml.safe_load(manifest))
    release.wait(lambda: "node 2 is the only voter now" in release.pods["recover"].log(), "the node is recovered")
    release.roll_out()
    release.expect(brokers=THREE, voters=THREE)
    load.check()
