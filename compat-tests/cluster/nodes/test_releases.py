"""A node does not start beside a release with which it cannot work."""

import os
from pathlib import Path

import pytest
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import strom
from lib.strom import NotReady

from .kafka_double import Answers, KafkaDouble

FEATURE = "strom.cluster.version"


@pytest.mark.parametrize("highest, level, way", [(2, 2, "node by node to 0.5.0"), (3, 0, "node by node to 0.5.0"), (4, 3, "with 0.5.0")])
def test_the_refusal_names_both_ways(tmp_path, highest, level, way):
    class Release(Answers):
        def versions(self, request):
            return super().versions(request) | {
                "SupportedFeatures": [{"Name": FEATURE, "MaxVersion": highest}], "FinalizedFeaturesEpoch": 1,
                "FinalizedFeatures": [{"Name": FEATURE, "MaxVersionLevel": level, "MinVersionLevel": level}]}

    with KafkaDouble(2, Node([])) as other:
        other.RequestHandlerClass = Release
        port, address = next(free_ports(1)), f"127.0.0.1:{other.server_address[1]}"
        told = strom("serve", "--port", str(port), "--data-dir", tmp_path / "data", "--override", "node.id=1",
                     "--override", f"controller.quorum.voters=1@127.0.0.1:{port},2@{address}", code=1, seconds=20)
    told = " ".join(told.split())
    assert address in told and way in told and "stop all nodes" in told, told
    assert not (tmp_path / "data").exists()


@pytest.mark.upgrade
@pytest.mark.parametrize("stops_all", [False, True], ids=["node_by_node", "all_stop_once"])
def test_either_way_works_for_a_cluster_below_the_level_of_its_release(stops_all):
    release = os.environ["STROM_BEFORE"]

    def files():
        return {path: path.read_bytes() for path in Path(first.data).rglob("*") if path.is_file()}

    def await_level(level):
        until(lambda: all(f"{FEATURE} {level} " in " ".join(strom(node, "cluster", "features").split()) for node in cluster.nodes),
              f"level {level}", 60, 0.2)

    with Cluster.configured(3, ["strom.feature.upgrade.enable=false"], release) as cluster:
        first = cluster.nodes[0]
        strom(cluster, "cluster", "upgrade", "--feature", f"{FEATURE}=3")
        await_level(3)
        strom(cluster, "topic", "create", "sums", "--config", "strom.merge=aggregate:sum(n)")
        strom(cluster, "produce", "sums", "-K", "|", text='a|{"n":1}\n')
        first.end()
        first.program, before = None, files()
        with pytest.raises(NotReady, match="strom cluster upgrade"):
            first.start()
        assert files() == before
        if stops_all:
            for node in cluster.nodes[1:]:
                node.end()
                node.program = None
            cluster.start()
            await_level(4)
        else:
            first.program = release
            first.start()
            strom(cluster, "cluster", "upgrade")
            await_level(4)
            for node in cluster.nodes:
                node.program = None
                node.restart()
        until(lambda: strom(cluster, "cluster", "upgrade"), "the upgrade", 60, 0.2)
        await_level(6)
        strom(cluster, "produce", "sums", "-K", "|", text='a|{"n":2}\n')
        until(lambda: strom(cluster, "get", "sums", "a") == '{"n":3}\n', "the sum", 60, 0.2)
