"""What tools that keep topics as code do with their settings."""

import warnings

from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, ConfigSource


def _ask(cluster, method, resource):
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)
        return getattr(admin, method)([resource])[resource].result(30)


def described(cluster, topic):
    return _ask(cluster, "describe_configs", ConfigResource("topic", topic))


def values(cluster, topic):
    return {name: entry.value for name, entry in described(cluster, topic).items()}


def own(cluster, topic):
    return {name: entry.value for name, entry in described(cluster, topic).items() if entry.source == ConfigSource.DYNAMIC_TOPIC_CONFIG.value}


def replace(cluster, topic, declared):
    """Terraform and Ansible send the declared settings with the old AlterConfigs."""
    _ask(cluster, "alter_configs", ConfigResource("topic", topic, set_config=declared))


def prune(cluster, topic, declared):
    """Operators for Kubernetes delete the settings that are not declared."""
    entries = [ConfigEntry(name, None, incremental_operation=AlterConfigOpType.DELETE) for name in own(cluster, topic).keys() - declared.keys()]
    if entries:
        _ask(cluster, "incremental_alter_configs", ConfigResource("topic", topic, incremental_configs=entries))
