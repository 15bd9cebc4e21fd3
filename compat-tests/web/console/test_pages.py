"""The pages of one broker without a login."""
import json
import re
import time
import urllib.parse

import pytest
from confluent_kafka import Producer
from lib.cluster import until
from lib.commands import strom
from lib.members import share_member, streams_member
from playwright.sync_api import expect

from .browser import NARROW, WIDE, Tab
from .queries import check_queries
from .shop import Shop, record, tour
from .sites import Site

SITE = {}
MARKUP = "<img src=x onerror=alert(1)>/?#%"


def test_empty_pages_say_how_to_begin(site, tab):
    for route, text in ("", "strom produce"), ("topics", "strom topic create"), ("groups", "--group"), \
            ("schemas", site.url), ("tables", "strom.lake"), ("access/acls", "authorizer.class.name"):
        tab.open(route)
        tab.sees(text)


@pytest.mark.release
def test_every_page_is_accessible_and_fits_a_narrow_screen(site, tab):
    Shop(site, 24)
    faults = []
    for name in tour(tab):
        faults += tab.violations()
        tab.page.set_viewport_size(NARROW)
        if tab.page.evaluate("document.documentElement.scrollWidth > innerWidth"):
            faults.append(f"{name} is too wide")
        tab.page.set_viewport_size(WIDE)
    assert not faults, faults


def test_the_charts_show_what_was_written(site, tab):
    site.create("charted")
    tab.open("overview")
    legends = re.compile(r"In [1-9].*Records in (?!0/s)\d.*p99 \d.*Used \d", re.S)

    def is_shown():
        site.produce("charted", ["x" * 1000] * 10)
        return legends.search(tab.main.inner_text())

    until(is_shown, "figures in all four charts", 120, pause=0.5)
    expect(tab.main.locator("g .dot[d^=M]")).to_have_count(8)
    expect(tab.main).not_to_contain_text("The charts lack")


def test_the_chosen_theme_stays(site, tab):
    tab.open("topics")
    tab.click("Theme: auto", "Theme: light")
    tab.page.reload()
    expect(tab.page.locator("body")).to_have_css("background-color", "rgb(15, 19, 24)")


def test_a_topic_says_what_it_is_and_how_to_query_it(site, tab):
    tab.open("topics")
    tab.submit("Create topic", {"Name": "all-kinds", "Storage": "diskless.enable", "Lake table": "iceberg", "Lookups": "key"}, "Create")
    site.create("defined", ["tea"], configs={"strom.table.definition": "{}"})
    for topic, kinds in ("all-kinds", ["diskless", "lake table", "indexed"]), ("defined", ["made by Flink"]):
        for route in f"topics?q={topic}", f"topics/{topic}/query":
            tab.open(route)
            for kind in kinds:
                expect(tab.page.locator(".badge").get_by_text(kind, exact=True)).to_be_visible()
    tab.sees("CREATE CATALOG strom", "spark.sql.catalog.strom.url", f'strom.read("{site.url}", "defined")', "duckdb.sql")


def test_a_topic_shows_its_merging_and_its_rescaling(site, tab):
    site.create("wide", configs={"strom.merge": "partial"})
    tab.open("topics/wide")
    expect(tab.page.locator(".badge").get_by_text("merged", exact=True)).to_be_visible()
    tab.sees("Not merged yet")
    site.create("growing", configs={"cleanup.policy": "compact", "strom.keys.partitioner": "crc32"})
    holder = Producer(site.client | {"transactional.id": "holder"})
    holder.init_transactions(60)
    holder.begin_transaction()
    holder.produce("growing", key="k", value="v")
    holder.flush(60)
    strom(site.cluster.nodes[0], "topic", "rescale", "growing", "--partitions", "2", "--no-wait")
    tab.open("topics/growing")
    tab.sees("It is being rescaled to 2 partitions")
    holder.commit_transaction(60)
    expect(tab.main).not_to_contain_text("It is being rescaled")


def test_a_topic_is_created_changed_and_deleted(site, tab):
    tab.open("topics")
    tab.click("Create topic")
    for retention, more in ("30", ""), ("+30", ""), ("1 M", ""), ("", "retention.bytes=30"):
        tab.fill({"Name": "short-lived", "Retention": retention, "More settings": more})
        tab.click("Create")
        expect(tab.dialog.get_by_role("alert")).to_contain_text("needs a number and a unit")
    tab.fill({"Retention": "4 weeks", "More settings": ""})
    tab.finish("Create")
    assert site.call("GET", "topics/short-lived")["configs"] == {"retention.ms": "2419200000"}
    site.produce("short-lived", "abc")
    tab.open("topics/short-lived/settings?q=max.message.bytes")
    tab.submit("Edit", {"Value": "1.5 MiB"}, "Save")
    tab.sees("1.5 MiB · 1572864")
    tab.submit("Reset", {}, "Reset")
    expect(tab.rows("settings")).to_contain_text("default")
    tab.follow("Partitions")
    confirm = "Type short-lived to confirm"
    tab.click("Delete records")
    tab.fill({"Records": "offset", "Offset": "1", confirm: "short-lived"})
    tab.click("Preview")
    tab.sees("Up to 1 record will go")
    tab.finish("Delete")
    assert [value for _, value, *_ in site.read("short-lived")] == [b"b", b"c"]
    tab.submit("Add partitions", {}, "Add")
    expect(tab.rows("partitions")).to_have_count(2)
    tab.click("Delete topic")
    tab.fill({confirm: "short"})
    tab.click("Delete")
    tab.sees("short-lived with all its records (up to 2 records)", "Nothing was changed")
    tab.fill({confirm: "short-lived"})
    tab.finish("Delete")
    tab.open("topics/short-lived")
    tab.sees("does not exist")


def test_a_setting_that_deletes_records_first_says_how_many(site: Site, tab: Tab) -> None:
    records = [{"value": "x", "timestamp": int(time.time() - days * 86400) * 1000} for days in (40, 20, 10, 0)]
    site.create("invoices", records, configs={"retention.ms": "-1"})
    tab.open("topics/invoices/settings?q=retention.ms")
    tab.click("Reset", "Reset")
    tab.sees("This deletes up to 3 records")
    tab.click("Reset", "Cancel")
    tab.button("Edit").first.click()
    tab.fill({"Value": "30 days"})
    tab.click("Save")
    tab.sees("This deletes up to 1 record.")
    assert site.call("GET", "topics/invoices")["configs"] == {"retention.ms": "-1"}
    tab.fill({"Delete these records for good": True})
    tab.finish("Save")
    tab.sees("30 days · 2592000000")


def test_a_group_in_trouble_is_not_caught_up(site: Site, tab: Tab) -> None:
    site.create("gaps", [{"value": "x", "partition": n % 3} for n in range(30)], 3)
    site.commit("troubled", "gaps", [2, 50])
    site.call("POST", "topics/gaps/delete-records", {"before": "end", "partitions": [0]})
    tab.open("groups/troubled")
    tab.sees("Up to 8 records deleted", "40 beyond the end", "never committed in 1 partition")
    expect(tab.main).not_to_contain_text("caught up")
    tab.open("groups?q=troubled")
    tab.sees("8 deleted unread")


def test_a_long_list_keeps_its_place_in_the_url_and_obeys_the_keyboard(site, tab):
    for number in range(103):
        site.create(f"many-{number:03}")
    keys = tab.page.keyboard
    tab.open("topics")
    keys.type("/many-")
    tab.sees("103 found")
    tab.click("Topic", "Topic", "Next")
    tab.page.reload()
    expect(tab.rows("topics").locator("a")).to_have_text(["many-002", "many-001", "many-000"])
    keys.type("jjjk\n")
    expect(tab.page).to_have_title("many-001 · Strom")
    keys.press("Control+k")
    tab.dialog.get_by_role("combobox").fill("y-077")
    tab.sees("many-077")
    keys.press("Enter")
    expect(tab.page).to_have_title("many-077 · Strom")


def test_a_group_shows_its_lag_and_trend_and_is_deleted(site, tab):
    site.create("slow", [{"value": "x", "timestamp": int(time.time() - 2 * 86400) * 1000}] * 5)
    site.commit("late", "slow", [2])
    tab.open("groups/late")
    tab.sees(re.compile(r"Lag in records\s+3\s+Lag in time\s+2 d"))
    site.produce("slow", "x" * 100)
    tab.sees("rising")
    tab.page.reload()
    tab.sees("rising")
    tab.click("Delete", "Delete")
    tab.sees("the offsets of group late (up to 1 offset)")
    tab.finish("Delete")
    assert site.committed("late", "slow") < 0


def test_a_share_group_shows_its_readers_and_is_reset(site, tab):
    site.create("jobs", "abcde")
    site.queue("workers", "jobs")
    with share_member(site.cluster, "workers", "jobs", "-aa"), share_member(site.cluster, "workers", "jobs"):
        tab.open("groups/workers")
        tab.sees(re.compile(r"Lag in records\s+3"))
        tab.sees("2 members")
    tab.submit("Reset offsets", {}, "Preview", "Reset")
    tab.sees(re.compile(r"Lag in records\s+5"))


def test_a_streams_group_shows_its_tasks(site, tab):
    site.create("sentences", partitions=2)
    with streams_member(site.cluster, "counting", "sentences"):
        tab.open("groups/counting")
        tab.sees("0_0, 0_1")
        assert not (found := tab.violations()), found


def test_a_schema_gets_a_version_and_shows_the_difference(site, tab):
    tab.open("schemas")
    first = json.dumps(record("R", a="int", b="string"))
    tab.submit("Add schema", {"Subject": "evolving", "Schema": first}, "Preview", "Register")
    tab.click("Add version")
    tab.fill({"Schema": first.replace("int", "boolean")})
    tab.click("Preview")
    tab.sees("not compatible")
    tab.fill({"Schema": first.replace("int", "long")})
    tab.click("Preview")
    tab.finish("Register")
    expect(tab.main.locator("del, ins")).to_contain_text(['"a", "type": "int"', '"a", "type": "long"'])
    expect(tab.main.locator("del, ins")).to_have_count(2)
    tab.submit("Change compatibility", {"Level": "FULL"}, "Save")
    tab.sees("FULL")
    tab.submit("Delete version", {}, "Delete")
    assert site.registry("/subjects/evolving/versions") == [1]


def test_a_transaction_is_aborted_and_its_records_do_not_count(site, tab):
    site.create("ledger", "ab")
    producer = Producer(site.client | {"transactional.id": "stuck", "transaction.timeout.ms": 900_000})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("ledger", "c")
    producer.flush(60)
    tab.open("transactions/all/stuck")
    tab.submit("Abort", {}, "Abort")
    expect(tab.main).not_to_contain_text("Ongoing")
    tab.open("topics/ledger")
    tab.click("Count")
    tab.sees("4 2 counted")


def test_a_prepared_transaction_is_shown_and_aborted_only_by_its_name(site, tab):
    site.create("sunk", "ab")
    producer = Producer(site.client | {"transactional.id": "sink", "transaction.timeout.ms": 900_000})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("sunk", "c")
    producer.flush(60)
    tab.open("transactions/all/sink")
    tab.click("Abort")
    site.prepare("sink")
    tab.click("Abort")
    expect(tab.dialog).to_contain_text("has changed meanwhile")
    tab.click("Cancel")
    tab.sees(re.compile(r"Time-out\s+None"))
    tab.open("transactions")
    expect(tab.main.get_by_role("row").filter(has_text="sink")).to_contain_text("Prepared")
    tab.open("transactions/all/sink")
    tab.submit("Abort", {"Type sink to confirm": "sink"}, "Abort")
    tab.sees("Empty")


def test_a_table_is_committed_and_a_quota_is_set(site, tab):
    site.create("rows", "abc", configs={"strom.lake": "iceberg", "strom.lake.commit.interval.ms": "3600000"})
    tab.open("tables/rows")
    tab.click("Commit now")
    tab.sees(re.compile(r"Rows\s+3"))
    tab.open("access/quotas?q=greedy")
    tab.submit("Add quotas", {"Client ID": "greedy", "Consumed a second": "2 MiB"}, "Save")
    assert {"entity": {"client-id": "greedy"}, "quotas": {"consumer_byte_rate": 2 << 20}} in site.call("GET", "quotas")
    tab.submit("Edit", {"Consumed a second": ""}, "Save")
    tab.sees("Nothing matches")


def test_the_copied_queries_read_a_table_until_it_is_dropped(site, tab):
    check_queries(site, tab)
    site.call("DELETE", "topics/queried")
    tab.page.reload()
    tab.submit("Drop table", {"Type queried to confirm": "queried"}, "Drop")
    until(lambda: all(t["state"] == "dropped" for t in site.call("GET", "tables") if t["table"] == "queried"), "the drop")


def test_the_tier_shows_what_is_copied(site, tab):
    site.create("cold", configs={"remote.storage.enable": "true", "segment.bytes": "1048576"})
    for _ in range(3):
        site.produce("cold", ["x" * 700_000])
    tab.open("cluster/tier?q=cold")
    expect(tab.rows("partitions").locator("td")).to_have_text(["cold", "0", "0 to 1", "0 to 2", "1"])


def test_markup_in_records_names_and_schemas_stays_text(site, tab):
    site.create("markup", [{"key": MARKUP, "value": json.dumps({MARKUP: MARKUP}), "headers": {MARKUP: MARKUP}}])
    site.register(urllib.parse.quote(MARKUP, safe=""), record("R") | {"doc": MARKUP})
    for group in MARKUP, "..":
        site.commit(group, "markup", [0])
    for route, link, text in ("groups", MARKUP, "Lag in time"), ("groups", "..", "Lag in time"), \
            ("schemas", MARKUP, f'"doc": "{MARKUP}"'), ("topics/markup", "0:0", f'"{MARKUP}": "{MARKUP}"'):
        tab.open(route)
        tab.follow(link)
        tab.sees(text, link)
        assert tab.main.locator("img").count() == 0
    assert "TrustedHTML" in tab.page.evaluate("() => { try { document.body.innerHTML = '' } catch (e) { return e.message } }")


def test_a_busy_partition_leads_to_its_clients(site, tab):
    site.create("hot")
    producer = Producer(site.client | {"client.id": MARKUP})

    def has_row(table, text):
        producer.produce("hot", "x", partition=0)
        producer.flush(30)
        return text in " ".join(tab.rows(table).all_inner_texts())

    tab.open("clients")
    until(lambda: has_row("partitions", "hot:0"), "the partition")
    tab.follow("hot:0")
    until(lambda: has_row("connections", MARKUP) and tab.rows("connections").count() == 1, "its client")
    tab.sees("Clients of hot:0")
    assert tab.main.locator("img").count() == 0 and not tab.violations()


def test_a_proxy_that_decodes_slashes_cannot_change_what_is_named(site, tab):
    site.create("bystander", "a")
    site.commit("../topics/bystander", "bystander", [0])
    tab.page.route("**/api/**", lambda route: route.fallback(url=route.request.url.replace("%2F", "/")))
    tab.open("groups/..%2Ftopics%2Fbystander")
    tab.click("Delete", "Delete")
    tab.sees("up to 1 offset")
    tab.finish("Delete")
    assert site.committed("../topics/bystander", "bystander") < 0 and len(site.read("bystander")) == 1
    tab.open("schemas/..%2Fconfig")
    tab.sees("A URL cannot hold")


def test_the_topic_of_the_registry_is_not_offered_for_changes(site, tab):
    site.register("kept", '"int"')
    for part in "records", "partitions":
        tab.open(f"topics/_schemas/{part}")
        expect(tab.rows(part).first).to_be_visible()
        expect(tab.main.get_by_role("button", name=re.compile("^(Produce|Import|Delete|Add)"))).to_have_count(0)


def test_the_warning_of_a_deletion_stays_until_it_is_closed(site, tab):
    site.create("warned")
    tab.open("topics/warned")
    tab.page.route("**/topics/warned", lambda route: route.fulfill(json={"warning": "Rows are missing"})
                   if route.request.method == "DELETE" else route.fallback())
    tab.click("Delete topic")
    tab.fill({"Type warned to confirm": "warned"})
    tab.click("Delete")
    expect(tab.page).to_have_title("Topics · Strom")
    expect(tab.dialog).to_contain_text("Rows are missing")
    tab.finish("Close")


def test_a_page_survives_a_lost_connection(site, tab):
    tab.open("overview")
    tab.context.set_offline(True)
    tab.sees("The broker does not answer", "out of date", "Nodes up")
    tab.context.set_offline(False)
    expect(tab.page.get_by_role("alert")).to_have_count(0)


def test_it_works_behind_a_prefix(site, tab):
    site.register("prefixed", '"int"')
    asked = []

    def forward(route):
        asked.append(route.request.url)
        route.fallback(url=route.request.url.replace("/kafka/", "/", 1))

    tab.page.route("**", forward)
    tab.url += "/kafka"
    tab.open("schemas")
    tab.sees("prefixed")
    assert all(url.startswith(tab.url) for url in asked), asked
