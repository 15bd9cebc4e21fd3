"""What an operator is told when the store fails, and what a restore finds after a backup has run."""

import json
import shutil
import tempfile
from typing import Any

from lib import commands
from lib.cluster import Cluster, Node, until

from .cloud import Cloud, error
from .records import COLD_TOPIC, advice, offline, strom, upload

QUICK = [f"{name}.ms=100" for name in ("remote.log.manager.task.interval", "log.retention.check.interval",
                                       "log.initial.task.delay", "strom.tier.catalog.interval",
                                       "remote.log.manager.task.retry.backoff.max")]


def problems(node: Node) -> list[str]:
    done = commands.run(node, "cluster", "status", "--json")
    return [json.dumps(problem) for problem in json.loads(done.stdout)["problems"]]


def test_failing_store() -> None:
    """The status names a store that refuses uploads until it takes them again, and a broker that has no store."""
    refused = {"PUT"}

    def interfere(request: Any) -> Any:
        return error(403, "AccessDenied") if request.command in refused else None

    with Cloud(interfere) as cloud:
        settings = [*cloud.settings(), *QUICK, "strom.tier=s3://bucket", f"strom.tier.endpoint={cloud.url}"]
        with Cluster.joined(1, settings) as cluster:
            node = cluster.nodes[0]
            strom(node, "topic", "create", "t", *COLD_TOPIC)
            until(lambda: any("AccessDenied" in each for each in problems(node)), "the report of the refusals", pause=0.2)
            refused.clear()
            upload(node, 2)
            until(lambda: not problems(node), "the end of the report", pause=0.2)
            node.settings = QUICK
            node.restart()
            until(lambda: any("strom.tier" in each for each in problems(node)), "the report of the missing store", pause=0.2)


def test_restore_after_backup() -> None:
    """TI6: a backup that was tried first, and has taken records, does not hide those of the lost cluster."""
    def ends() -> list[int]:
        return [each["restored"]["endOffset"] for each in offline(settings, "cluster", "restore", "--dry-run")[1]["partitions"]]

    with tempfile.TemporaryDirectory() as store:
        settings = [*QUICK, f"strom.tier=file://{store}"]
        with Cluster.joined(1, settings) as both:
            lost, backup = both.nodes[0], Node(settings)
            strom(lost, "topic", "create", "t", *COLD_TOPIC)
            upload(lost, 2)
            lost.end()
            shutil.copytree(lost.data, backup.data, dirs_exist_ok=True)
            upload(lost.start(), 20)
            # The catalog has a topic only together with all pointers before it.
            strom(lost, "topic", "create", "u", "--partitions", "1")
            until(lambda: ends() == [11, 11, 0], "the catalog", pause=0.2)
            lost.end()
            both.nodes.append(backup.start())
            until(lambda: advice(backup), "the report of the backup", pause=0.2)
            backup.restart()
            upload(backup, 2)
        assert ends() == [11, 11, 0], ends()
