"""The requests that commits and their maintenance send to an S3 server, by that server's log."""

import random
import re
import subprocess
from collections import Counter
from collections.abc import Iterable

from lib.cluster import until
from lib.lake_tables.judges import added_rows, create, http, strom
from lib.stores import BUCKET, Moto
from lib.strom import Broker, binary


def requests_of(server: Moto) -> Counter[str]:
    with open(f"{server.home}/moto.log", encoding="utf-8") as log:
        found = re.findall(r"(GET|HEAD|PUT|POST|DELETE) (/\S*) HTTP/", log.read())
    return Counter("LIST" if "list-type" in path else "DELETE" if "?delete" in path else method for method, path in found)


def cost(
    server: Moto, commits: int, keys: int = 0, partitions: int = 1, settings: Iterable[str] = ()
) -> dict[str, float]:
    """The requests for each commit of 1,000 records, by kind. With `keys`, they are random updates in an upsert table of that size."""
    chance = random.Random(1)

    def commit(numbers: Iterable[int]) -> None:
        lines = "".join(f"{number}:{chance.randbytes(24).hex()}\n" for number in numbers)
        subprocess.run([binary(), "produce", "t", "-K", ":", "-b", broker.bootstrap], input=lines, text=True, check=True)
        # The second flush commits nothing, but waits for the maintenance behind the first.
        for _ in range(2):
            strom(broker, "lake", "flush", "t", "--timeout", "30m")

    broker = Broker([*http(), f"strom.lake.store=s3://{BUCKET}/tables", *server.settings()[1:]], seconds=60)
    with broker:
        mode = f"strom.lake.mode={'upsert' if keys else 'append'}"
        create(broker, "t", "strom.lake=iceberg", "strom.lake.commit.interval.ms=3600000", mode, *settings, partitions=partitions)
        until(lambda: strom(broker, "lake", "flush", "t"), "the table", 60)
        commit(range(keys or 1000))
        before = requests_of(server)
        for _ in range(commits):
            commit(chance.sample(range(keys or 1000), 1000))
        counts = requests_of(server) - before
        assert added_rows([broker]) >= (keys or 1000) + 1000 * commits
        assert strom(broker, "lake", "verify", "t")[0]["comparedRows"] == (keys or 1000 * (commits + 1))
    return {kind: count / commits for kind, count in counts.items()}
