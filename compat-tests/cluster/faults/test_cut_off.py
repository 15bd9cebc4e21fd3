"""A leader that the other brokers have replaced without its knowledge answers no question about current rows."""

from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run
from lib.faults.brokers import FaultyCluster


def test_a_leader_that_is_cut_off_gives_no_outdated_row():
    with FaultyCluster(3, [*SERVED, "default.replication.factor=3"]) as cluster:
        run(cluster, "table", "load", "t", "-", "--primary-key", "id", "--partitions", "1", "--format", "plain-json", text="id,n\n1,old\n", code=0)
        leader = Api(cluster.nodes[0]).get("/topics/t/table")["partitions"][0]["leader"]
        old, others = cluster.nodes[leader - 1], cluster.others(leader)
        questions = [("table", "read", "t"), ("get", "t", '{"id":1}')]
        assert all("old" in run(old, *words, code=0).stdout for words in questions)
        links = [link for other in others for link in ((leader, other.number), (other.number, leader))]
        cluster.links.cut(*links)
        until(lambda: f'"leader":{leader}' not in run(others[0], "topic", "describe", "t", "--json", "--timeout", "1", code=0).stdout, "another leader")
        until(lambda: run(others[0], "table", "load", "t", "-", "--timeout", "5", text="id,n\n1,new\n", code=0), "the update")
        for words in questions:
            assert "old" not in run(old, *words, "--timeout", "1").stdout
        cluster.links.restore(*links)
        for words in questions:
            until(lambda: "new" in run(old, *words).stdout, "the new row")
