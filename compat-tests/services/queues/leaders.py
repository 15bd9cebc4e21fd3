"""Who leads and copies the topics of a queue and of its coordinators."""

from conformance.lib.broker import DISKLESS, connect
from lib.cluster import until

GROUPS, STATE = "__consumer_offsets", "__share_group_state"
COPIES = 1 if DISKLESS else 3


def partition(node, topic):
    with connect(to=node.bootstrap) as c:
        answer = c.call("Metadata", 7, {"Topics": [{"Name": topic}], "AllowAutoTopicCreation": False})
    return answer["Topics"][0]["Partitions"][0]


def leader(nodes, topic):
    """The one of these nodes that all of them take for the topic's leader."""
    def agreed():
        leaders = {partition(node, topic)["LeaderId"] for node in nodes}
        return next(node for node in nodes if leaders == {node.node})
    return until(agreed, f"a leader of {topic}", 60, pause=0.05)


def await_copies(cluster, *topics):
    until(lambda: all(len(partition(node, topic)["IsrNodes"]) == COPIES for node in cluster.nodes for topic in topics),
          "all replicas in sync", 60, pause=0.05)
