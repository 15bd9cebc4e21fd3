"""Many partitions and many versions of a schema cost no more than they must."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from lib.api import Api
from lib.cluster import until
from lib.collector import scrape
from lib.commands import strom
from lib.records import create, register, served
from lib.rows import arrow, tuples

LIMIT_MIB: int = 64


def reply_bytes(api: Api) -> float:
    """What the broker has told its clients, including its own API, about partitions."""
    series: dict[str, float] = scrape(api.broker)
    return sum(series.get(f'strom_reply_bytes_total{{api="{name}"}}', 0) for name in ("Metadata", "DescribeTable", "ListOffsets"))


@pytest.mark.parametrize("key", [[], ["--primary-key", "id"]], ids=["plain", "keyed"])
def test_a_page_and_a_record_cost_the_same_among_many_partitions(key: list[str]) -> None:
    with served() as api:
        costs: list[float] = []
        for name, count in ("few", 2), ("all", 100):
            strom(api.broker, "table", "load", name, "-", "--partitions", str(count), *key, text="id\n" + "".join(f"{n}\n" for n in range(500)))
            last = max(api.get(f"/topics/{name}/table")["partitions"], key=lambda each: each["endOffset"])
            query: dict[str, int] = {"to": last["endOffset"]} | ({"snapshotOffset": last["endOffset"]} if key else {})
            tries: list[float] = []
            # After a load of keys, the first try asks about all partitions once.
            for _ in range(3):
                before: float = reply_bytes(api)
                assert arrow(api, f"/topics/{name}/partitions/{last['partition']}/rows", None, 200, **query)[0].num_rows > 0
                api.post(f"/topics/{name}/rows", {"rows": [{"insert": {"id": 1}}]})
                tries.append(reply_bytes(api) - before)
            costs.append(min(tries))
        assert 0 < costs[1] < 1.5 * costs[0]


@pytest.mark.release
def test_readers_share_the_versions_of_a_schema_and_the_broker_counts_them() -> None:
    with served(f"strom.memory.bytes={LIMIT_MIB << 20}") as api:
        create(api, "events")
        for count in range(141, 201):
            fields = [{"name": f"f{number}", "type": ["null", "string"], "default": None} for number in range(count)]
            register(api, "events-value", {"type": "record", "name": "Row", "fields": fields})
        strom(api.broker, "produce", "events", "--schema", text='{"f1": "7"}\n')

        def query(number: int) -> list[tuple[str]]:
            return tuples(arrow(api, "/topics/events/partitions/0/rows", None, 200, columns="f1", filter=f"f1 = '{number}'")[0])

        assert query(7) == [("7",)]
        before: float = api.broker.memory()[1]
        with ThreadPoolExecutor(8) as readers:
            assert sum(readers.map(query, range(24)), []) == [("7",)]
        assert api.broker.memory()[1] - before < LIMIT_MIB
        assert scrape(api.broker)['strom_memory_bytes{account="columns"}'] > 0
        # The texts take 1 MiB, and the parsed schemas that nobody uses an eighth of the limit.
        until(lambda: scrape(api.broker)['strom_memory_bytes{account="registry"}'] < (LIMIT_MIB / 8 + 1) * 2**20, "the release of the versions")


def test_a_table_that_is_made_again_has_nothing_of_the_plans_of_the_first() -> None:
    with served() as api:
        for names in ["id", "first"], ["id", "second"]:
            strom(api.broker, "table", "load", "again", "-", text=",".join(names) + "\n1,2\n")
            register(api, f"{names[1]}-value", {"type": "record", "name": names[1], "fields": []})
            for _ in range(2):
                assert strom(api.broker, "table", "read", "again").split() == [",".join(names), "1,2"]
            strom(api.broker, "table", "drop", "again")
