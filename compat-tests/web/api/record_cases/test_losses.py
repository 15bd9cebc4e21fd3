"""Cursors that are held while their partition loses records."""

from lib.api import Api
from lib.losses import cut_power, going_back
from lib.records import column, create, write


def add(api: Api, topic: str, values: str) -> None:
    """Each value is a batch in partition 0."""
    for value in values:
        write(api, topic, [{"value": value, "partition": 0}])


def go_on(api: Api, path: str, cursor: str) -> tuple[str, list[tuple[int, int]], str]:
    """The values and the gaps of the next page, and its cursor."""
    page = api.get(path, cursor=cursor)
    assert not page["unavailable"], page
    return "".join(column(page["records"])), [(gap["partition"], gap["offset"]) for gap in page.get("gaps", [])], page["cursor"]


def test_a_cursor_goes_back_to_the_cut_and_tells_of_it_once(api: Api) -> None:
    path = create(api, "cut", 2, "strom.durability=async")
    add(api, "cut", "abcd")
    early, late = api.get(path, limit=1)["cursor"], api.get(path)["cursor"]
    cut_power(api.broker, "cut", kept_batches=2)
    add(api, "cut", "XYZ")
    assert go_on(api, path, early)[:2] == ("bXYZ", [(0, 1)])
    values, gaps, cursor = go_on(api, path, late)
    assert (values, gaps) == ("XYZ", [(0, 2)])
    api.broker.restart()
    add(api, "cut", "e")
    assert go_on(api, path, cursor)[:2] == ("e", [])


def test_a_cursor_outlives_a_backup_whose_count_comes_to_its_own(api: Api) -> None:
    path = create(api, "restored", 1, "strom.durability=async")
    add(api, "restored", "a")
    with going_back(api.broker):
        add(api, "restored", "b")
        before = api.get(path)["cursor"]
        cut_power(api.broker, "restored")
        add(api, "restored", "c")
        after = api.get(path)["cursor"]
    add(api, "restored", "XYZ")
    for cursor in (before, after):
        assert go_on(api, path, cursor)[:2] == ("XYZ", [(0, 1)])


def test_a_partition_that_begins_late_is_named(api: Api) -> None:
    path = create(api, "late", 2)
    cursor = api.get(path, partitions="1", **{"from": "end"})["cursor"]
    add(api, "late", "a")
    assert go_on(api, path, cursor)[:2] == ("a", [(0, 0)])
