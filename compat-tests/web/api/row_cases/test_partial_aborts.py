"""The abort of a transaction in one of its partitions, and aborts by a user who does not see all transactions."""

from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run, strom
from lib.prepared import begin, prepare

from .test_prepared import committed

SETTINGS = ["transaction.state.log.num.partitions=1", "allow.everyone.if.no.acl.found=true",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"]


def test_only_a_transaction_that_is_not_prepared_is_aborted_in_one_partition(api):
    _, body = prepare(api, "whole")
    begin(api, "plain", "whole")
    partition = {"topic": "whole", "partition": 0}
    assert "of whole is prepared" in api.post("/hanging-transactions/abort", partition | {"openSince": 0}, 409)["message"]
    assert api.post("/hanging-transactions/abort", partition | {"openSince": 1}) == {"aborted": "1"}
    api.post("/transactions/whole/commit", body)
    assert committed(api, "whole") == [b"whole"]


def hide(api, verb, *ids):
    strom(api.broker, "acl", verb, "--yes", "--deny-principal", "User:ANONYMOUS", "--operation", "describe", "--transactional-id", *ids)


def test_a_transaction_that_its_user_may_not_see_is_neither_hanging_nor_absent(api):
    _, body = prepare(api, "job-0-7")
    for ids in ["job-0-7"], ["job-", "--resource-pattern-type", "prefixed"]:
        hide(api, "add", *ids)
        api.post("/hanging-transactions/abort", {"topic": "job-0-7", "partition": 0, "openSince": 0}, 403)
        api.get("/hanging-transactions", topic="job-0-7", maxTimeoutMs=0, status=403)
        done = run(api.broker, "txn", "abort", "--prefix", "job", code=1)
        assert done.stdout == "" and "prefix job: no ACL allows DESCRIBE" in done.stderr
        assert "nothing to do" in strom(api.broker, "txn", "abort", "--prefix", "jo")
        hide(api, "remove", *ids)
    api.post("/transactions/job-0-7/commit", body)
    assert committed(api, "job-0-7") == [b"job-0-7"]


def test_a_user_who_cannot_rule_out_hidden_transactions_is_told_so(api):
    for resource, lack in (["--topic", "__transaction_state"], "the topic __transaction_state"), (["--cluster"], "the cluster"):
        denial = ["--deny-principal", "User:*", "--operation", "describe", *resource]
        strom(api.broker, "acl", "add", "--allow-principal", "User:*", "--operation", "all", *resource)
        strom(api.broker, "acl", "add", *denial)
        done = run(api.broker, "txn", "abort", "--prefix", "unsure", code=1)
        strom(api.broker, "acl", "remove", "--yes", *denial)
        assert done.stdout == "" and "may stay open" in done.stderr and f"needs DESCRIBE on {lack}." in done.stderr


def test_nothing_is_concluded_while_a_coordinator_is_offline(cluster_of):
    cluster = cluster_of(1, [*SERVED, SETTINGS[0], "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1"])
    api, gone = Api(cluster.nodes[0]), cluster.join()
    for topic, node in ("__transaction_state", gone), ("job-0-7", api.broker):
        strom(api.broker, "topic", "create", topic, "--replica-assignment", str(node.node))
    _, body = begin(api, "job-0-7", "job-0-7")
    api.post("/transactions/job-0-7/prepare", body)
    gone.end()
    until(lambda: "coordinator is offline" in run(api.broker, "txn", "abort", "--prefix", "job", "--timeout", "1s", code=1).stderr, "the refusal")
    assert "is offline" in api.post("/hanging-transactions/abort", {"topic": "job-0-7", "partition": 0, "openSince": 0}, 503)["message"]
