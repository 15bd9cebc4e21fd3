"""The console shows what has happened before the engineer arrives, and all that belongs to a topic."""

import re

import pytest
from lib.cluster import until
from lib.commands import strom
from playwright.sync_api import expect

SITE = {"settings": ["super.users=User:ANONYMOUS", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"]}


def test_the_list_of_topics_has_retention_groups_lag_and_the_last_write(site, tab):
    site.create("orders", ["x"] * 7, configs={"retention.ms": str(3 * 86_400_000)})
    site.commit("billing", "orders", [2])
    site.commit("audit", "orders", [6])
    tab.open("topics?q=orders")
    expect(tab.rows("topics").locator("td").nth(-4)).to_have_text("3 days")
    assert tab.rows("topics").locator("td").all_inner_texts()[-3:-1] == ["2", "5"]
    expect(tab.rows("topics").locator("time")).to_have_count(1)


def test_a_topic_has_tabs_for_its_schema_and_its_permissions(site, tab):
    site.create("wages")
    for line in "ann --topic wages", "bob --topic wa --pattern prefixed", "eve --topic other":
        strom(site.cluster, "acl", "add", "--operation", "read", "--allow", *line.split())
    tab.open("topics/wages/permissions")
    expect(tab.rows("ACLs")).to_have_text([re.compile("User:(ann|bob)")] * 2)
    tab.follow("Schema")
    tab.sees("strom schema infer wages")
    site.register("wages-value", '{"type": "record", "name": "Wage", "fields": []}')
    tab.sees('"Wage"', "Avro, version 1")


@pytest.mark.release
def test_the_overview_names_a_group_that_fell_behind_before_it_was_opened(site, tab):
    site.create("clicks", ["x"])
    site.commit("stuck", "clicks", [1])

    def has_fallen_behind():
        site.produce("clicks", ["x"])
        return [group for group in site.call("GET", "history/lags?group=stuck")["groups"] if group["fallingBehind"]]

    until(has_fallen_behind, "the broker has four samples", 300, 2, ignored=())
    tab.open("")
    tab.sees("1 group falling behind")
    tab.follow("stuck")
    tab.sees("Lag in the last hour", "rising")
