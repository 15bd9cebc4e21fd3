"""The jar of the last release on today's brokers, and its savepoints under today's jar."""

import build
import pytest
from api.row_cases import CHANGES, Topic

from .shells import connector, released_connector
from .test_flink_jobs import exactly_once, rows

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]


@pytest.mark.parametrize("bare_flink", [build.FLINK_21], indirect=True)
def test_a_job_of_the_released_jar_goes_on_with_the_new_one(bare_flink):
    flink, old, new = bare_flink, {"jars": [released_connector()]}, {"jars": [connector("flink")]}
    stock = Topic(flink.api, "stock", {"id": "long", "n": "long"}, *CHANGES, key=["id"], partitions=3)
    stock.write({"id": n, "n": 1} for n in range(20))
    flink.sql(f"CREATE TABLE sums (g BIGINT PRIMARY KEY NOT ENFORCED, total BIGINT NOT NULL) WITH ({exactly_once('sums')})", **old)
    summing = "INSERT INTO sums (g, total) SELECT id % 2, COALESCE(SUM(n), 0) FROM stock GROUP BY id % 2"
    with flink.start(summing, **old) as job:
        job.until(lambda: rows(flink, "sums", "g", "total") == [(0, 10), (1, 10)], "the sums")
        saved = job.stop()
    stock.write([{"id": 0, "n": 5}, {"id": 1, "deleted": True}])
    flink.sql("ALTER TABLE sums ADD note STRING", "ALTER TABLE sums DROP note", **new)
    with flink.start(summing, restored=saved, **new) as job:
        job.until(lambda: rows(flink, "sums", "g", "total") == [(0, 14), (1, 9)], "the sums after the restore")
    assert len(rows(flink, "stock", "id")) == 19 and sorted(flink.batch("SELECT * FROM sums", **old)) == [[0, 14], [1, 9]]
