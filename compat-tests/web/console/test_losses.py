"""The console names its cluster, and the losses that the broker has found."""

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
