"""Three nodes that describe themselves to commands as those of Apache Kafka 4.2 do."""

import contextlib
import itertools
import socketserver
import threading

from .kafka_double import Answers

TOPIC, TOPIC_AUTHORIZATION_FAILED = 2, 29
VERSIONS = {3: 12, 18: 4, 32: 4, 35: 4, 55: 2, 60: 2}


class DescribedKafka(contextlib.ExitStack):
    """A healthy cluster with the topic `orders`, until a case changes its fields. Node 1 leads."""

    def __init__(self):
        super().__init__()
        self.clock = itertools.count(1000)
        self.settings: dict[str, str | None] = {}
        self.hidden: list[str] = []
        self.level = 29
        self.in_sync = {node: [1, 2, 3] for node in (1, 2, 3)}
        # The values at which the progress of each node stops.
        self.voters: dict[int, dict] = {node: {} for node in (1, 2, 3)}
        self.observers: dict[int, dict] = {}
        self.ports = {node: self.serve(node) for node in (1, 2, 3)}
        self.bootstrap = f"127.0.0.1:{self.ports[1]}"

    def serve(self, node: int) -> int:
        server = self.enter_context(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Connection))
        server.answers = {
            "ApiVersions": self.versions, "Metadata": lambda request: self.metadata(node, request),
            "DescribeCluster": lambda _: self.brokers("BrokerId"), "DescribeQuorum": self.quorum,
            "DescribeConfigs": self.configs, "DescribeLogDirs": self.directories,
        }
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.callback(server.shutdown)
        return server.server_address[1]

    def versions(self, _: dict) -> dict:
        levels = {"metadata.version": self.level, "kraft.version": 1}.items()
        return {
            "ApiKeys": [{"ApiKey": key, "MaxVersion": most} for key, most in VERSIONS.items()],
            "SupportedFeatures": [{"Name": name, "MaxVersion": level} for name, level in levels],
            "FinalizedFeatures": [{"Name": name, "MaxVersionLevel": level} for name, level in levels],
        }

    def brokers(self, key: str) -> dict:
        brokers = [{key: node, "Host": "127.0.0.1", "Port": port} for node, port in self.ports.items()]
        return {"ClusterId": "described", "Brokers": brokers}

    def metadata(self, node: int, request: dict) -> dict:
        partition = {"LeaderId": 1, "ReplicaNodes": [1, 2, 3], "IsrNodes": self.in_sync[node]}
        refused = [{"Name": each["Name"], "ErrorCode": TOPIC_AUTHORIZATION_FAILED} for each in request["Topics"] or []]
        return {**self.brokers("NodeId"), "Topics": refused or [{"Name": "orders", "Partitions": [partition]}]}

    def quorum(self, _: dict) -> dict:
        now = next(self.clock)
        fresh = {"LogEndOffset": 50, "LastFetchTimestamp": now, "LastCaughtUpTimestamp": now}
        return {"Topics": [{"Partitions": [{
            "LeaderId": 1, "HighWatermark": 50,
            "CurrentVoters": [
                {"ReplicaId": node, **fresh, **{key: min(fresh[key], most) for key, most in limits.items()}}
                for node, limits in self.voters.items()
            ],
            "Observers": [{"ReplicaId": node, **fresh, **ended} for node, ended in self.observers.items()],
        }]}]}

    def configs(self, request: dict) -> dict:
        given = [{"Name": name, "Value": value} for name, value in self.settings.items()]
        own = [{**each, "Synonyms": [{**each, "Source": 4}]} for each in given]
        return {"Results": [
            {"ResourceName": each["ResourceName"], "Configs": [] if each["ResourceType"] == TOPIC else own}
            for each in request["Resources"]
        ]}

    def directories(self, _: dict) -> dict:
        return {"Results": [{"Topics": [{"Name": name, "Partitions": [{}]} for name in ["orders", *self.hidden]]}]}


class Connection(Answers):
    """One connection of a command."""

    def answers(self) -> dict:
        return self.server.answers
