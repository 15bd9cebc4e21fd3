"""What a commit asks of an S3 server."""



from .costs import cost


def test_a_commit_costs_seven_requests_and_two_for_each_file_that_loses_rows(store) -> None:
    """The first update replaces rows in one file, and the second in two. Their delete files need a manifest."""
    alone = ["strom.lake.maintenance=false", "strom.lake.partition.by="]
    assert (found := cost(store, 2, settings=alone)) == {"LIST": 1, "PUT": 5, "DELETE": 1}, found
    assert (found := cost(store, 2, keys=4000, settings=alone)) == {"LIST": 1, "PUT": 5 + 1 + 2 * 1.5, "DELETE": 1}, found
