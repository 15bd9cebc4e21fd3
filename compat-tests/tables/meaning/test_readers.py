"""A record has one meaning: filters, field indexes and tables find the same records as a model.

Each seed makes a topic in each format, with a random schema that changes three times. Random conditions then go to
`strom consume --where`, to the HTTP API and to DuckDB, and each value of the indexed fields is looked up.
"""

import itertools

import pytest
from lib.lake import attached
from lib.records import served

from .formats import FORMATS
from .topic import Topic

#: Each is added to the seed of the run.
STEPS = [0, *(pytest.param(step, marks=pytest.mark.occasional if step < 4 else pytest.mark.long) for step in range(1, 60))]
MAX_DIFFERENCES = 3


@pytest.fixture(scope="module")
def readers():
    with served() as api, attached(api.broker) as sql:
        yield api, sql


@pytest.mark.parametrize("format", FORMATS)
@pytest.mark.parametrize("step", STEPS)
def test_all_readers_agree_with_the_model(readers, format, seed, step):
    api, sql = readers
    try:
        differences = list(itertools.islice(Topic(api, sql, format, seed + step).differences(), MAX_DIFFERENCES))
    finally:
        assert api.broker.process.poll() is None, f"the broker has died:\n{api.broker.last_words()}"
    assert not differences, "\n".join(["the readers differ from the model:", *differences])
