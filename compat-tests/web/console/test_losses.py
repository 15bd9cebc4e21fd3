"""The console names its cluster, and the losses that the broker has found."""

from confluent_kafka import Producer
from lib.commands import strom
from playwright.sync_api import expect

SITE = {"settings": [
    "strom.cluster.name=<b>production</b>", "super.users=User:ANONYMOUS", "allow.everyone.if.no.acl.found=true",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
]}


def test_more_partitions_for_a_compacted_topic_are_a_loss(site, tab):
    strom("topic", "create", "prices", "-c", "cleanup.policy=compact", to=site.cluster.bootstrap)
    site.produce("prices", [{"key": "tea", "value": "3"}])
    tab.open("topics/prices/partitions")
    expect(tab.page.locator("header")).to_contain_text("<b>production</b>")
    expect(tab.page).to_have_title("prices · <b>production</b>")
    tab.click("Add partitions")
    tab.click("Add")
    tab.sees("In the cluster <b>production</b>", "sends keys of prices to other partitions")
    tab.finish("Add")
    expect(tab.rows("partitions")).to_have_count(2)


def test_the_last_acl_of_a_topic_is_a_loss(site, tab):
    strom("acl", "add", "--allow", "ann", "--operation", "read", "--topic", "wages", to=site.cluster.bootstrap)
    tab.open("access/acls")
    tab.click("Delete")
    tab.click("Delete")
    tab.sees("which opens it to everybody")
    tab.finish("Delete")
    tab.sees("No ACLs yet")


def test_the_dialogs_of_a_table_count_its_rows_in_the_log_and_in_the_lake(site, tab):
    strom("table", "load", "sales", "-", "--config=strom.lake=iceberg", text="n\n1\n2\n3\n", to=site.cluster.bootstrap)
    strom("lake", "flush", "sales", to=site.cluster.bootstrap)
    tab.open("topics/sales/table")
    tab.click("Delete rows")
    for condition, words in ("n > 5", "No row meets"), ("n < 3", "the matching rows of sales (up to 2 rows)"):
        tab.fill({"Condition in SQL": condition})
        tab.click("Preview")
        tab.sees(words)
    tab.click("Cancel")
    strom("config", "delete", "--topic", "sales", "strom.lake", to=site.cluster.bootstrap)
    tab.page.get_by_role("button", name="Truncate").evaluate("button => { button.click(); button.click(); }")
    tab.sees("keeps deleted rows until strom.lake is set again")
    tab.sees("all rows and records of sales (up to 4 records)", "all rows of the lake table sales (up to 3 rows)")
    tab.click("Cancel")
    tab.open("tables?sql.q=sales")
    tab.click("Drop")
    tab.fill({"Type sales to confirm": "sales"})
    tab.click("Drop")
    tab.sees("the table sales with its schemas and records (up to 4 records)", "the lake table sales with")
    tab.fill({"Keep any lake table that it has had": True})
    tab.click("Drop")
    tab.sees("the table sales with its schemas")
    expect(tab.dialog).not_to_contain_text("the lake table sales with")
    tab.finish("Drop")
    tab.open("tables/sales")
    tab.click("Drop table")
    tab.sees("the lake table sales with its snapshots and rows (up to 3 rows)")


def test_the_dialogs_of_a_subject_a_transaction_and_a_user_name_their_losses(site, tab):
    for kind in '"int"', '"long"':
        strom("schema", "add", "counts", "-", "--type", "avro", text=kind, to=site.cluster.bootstrap)
    site.create("ledger", "ab")
    producer = Producer(site.client | {"transactional.id": "paying", "transaction.timeout.ms": 900_000})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("ledger", "c")
    assert producer.flush(60) == 0
    site.call("POST", "users", {"name": "ANONYMOUS", "password": "secret"})
    for page, opener, words in [
        ("schemas/counts", "Delete subject", "schemas of counts (up to 2 versions)"),
        ("schemas/counts", "Delete version", "Delete version 2"),
        ("transactions/all/paying", "Abort", "the transaction of paying (up to 1 record)"),
        ("access/users", "Delete", "can lock you out"),
    ]:
        tab.open(page)
        tab.click(opener)
        tab.sees(words)
        tab.click("Cancel")
