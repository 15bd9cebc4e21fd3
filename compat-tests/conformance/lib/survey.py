"""What a cluster says of itself before the cases run."""

from .broker import connect

BROKER_RESOURCE, DEFAULT_SOURCE = 4, 5


def topics() -> list[str]:
    """The names of its users' topics; by custom, those of brokers begin with an underscore."""
    with connect() as broker:
        listed = broker.call("Metadata", 1, {"Topics": None})["Topics"]
    return sorted(topic["Name"] for topic in listed if not topic["IsInternal"] and not topic["Name"].startswith("_"))


def facts() -> dict[str, str]:
    """The number of brokers, the feature levels, and the settings of one broker that are not its defaults."""
    with connect() as broker:
        nodes = broker.call("Metadata", 1, {"Topics": []})["Brokers"]
        levels = broker.call("ApiVersions", 3, {"ClientSoftwareName": "conformance", "ClientSoftwareVersion": "1"})
        node = broker.node()
        resource = {"ResourceType": BROKER_RESOURCE, "ResourceName": str(nodes[0]["NodeId"] if node is None else node),
                    "ConfigurationKeys": None}
        (described,) = broker.call("DescribeConfigs", 1, {"Resources": [resource]})["Results"]
    found = {"brokers": str(len(nodes))}
    found |= dict(sorted((level["Name"], str(level["MaxVersionLevel"])) for level in levels.get("FinalizedFeatures") or []))
    if described["ErrorCode"]:
        return found | {"settings": f"DescribeConfigs answers with the error {described['ErrorCode']}"}
    return found | dict(sorted((setting["Name"], "(hidden)" if setting["IsSensitive"] else str(setting["Value"]))
                               for setting in described["Configs"] if setting["ConfigSource"] != DEFAULT_SOURCE))
