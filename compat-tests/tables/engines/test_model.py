"""Flink and Spark get the question that `keyed/test_readers.py` puts to the other readers."""

import random

import pytest

from tables.keyed.model import KEY_COUNT, KeyedTopic
from tables.keyed.test_readers import SHORT

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]


@pytest.mark.parametrize("settings, keys, partitions", SHORT)
def test_an_engine_gives_the_rows_of_the_model_and_deletes_them(engine, seed, settings, keys, partitions):
    topic = KeyedTopic(engine.api, f"{settings}_{keys}_{partitions}", settings, keys, partitions, random.Random(seed))

    def selected(condition="true"):
        return sorted(map(tuple, engine.batch(f"SELECT k, n FROM {topic.name} WHERE {condition}")), key=repr)

    def check():
        assert selected() == topic.rows
        if keys != "bytes":
            some = topic.dice.sample(range(KEY_COUNT + 2), 8)
            assert selected(f"id IN {tuple(some)}") == [row for row in topic.rows if row[0] in some], "a condition on the key"

    topic.live(engine.cluster.nodes[-1].restart, check)
    engine.batch(f"DELETE FROM {topic.name} WHERE n < 500")
    topic.last = {place: (at, n if n is not None and n >= 500 else None) for place, (at, n) in topic.last.items()}
    topic.check()
