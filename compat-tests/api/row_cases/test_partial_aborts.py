"""The abort of a transaction in one of its partitions."""

from .test_prepared import begin, committed, prepare

SETTINGS = ["transaction.state.log.num.partitions=1"]


def test_only_a_transaction_that_is_not_prepared_is_aborted_in_one_partition(api):
    _, body = prepare(api, "whole")
    begin(api, "plain", "whole")
    partition = {"topic": "whole", "partition": 0}
    assert "of whole is prepared" in api.post("/hanging-transactions/abort", partition | {"openSince": 0}, 409)["message"]
    assert api.post("/hanging-transactions/abort", partition | {"openSince": 1}) == {"aborted": "1"}
    api.post("/transactions/whole/commit", body)
    assert committed(api, "whole") == [b"whole"]
