"""Three brokers with a login and ACLs."""
import json
import signal

from confluent_kafka import Producer
from lib.api import Api
from lib.cluster import until
from playwright.sync_api import expect

from .browser import Tab
from .other_origin import check_other_origin
from .queries import check_queries
from .shop import Shop, tour
from .sites import Site

SITE = {"count": 3, "settings": ["log.retention.ms=-1"]}


def test_a_login_opens_every_page_until_the_logout(site, tab):
    Shop(site, 24)
    tab.page.goto(f"{site.url}/console/#/topics/orders")
    tab.log_in("admin", "wrong")
    tab.sees("The credentials were refused")
    assert not (found := tab.violations()), found
    tab.log_in("admin")
    expect(tab.page).to_have_title("orders · Strom")
    assert tab.page.evaluate("document.cookie") == ""
    list(tour(tab))
    tab.click("Log out")
    tab.sees("Log in to Strom")
    assert not tab.context.cookies()


def test_a_record_is_found_by_a_field_and_resent_though_the_session_ends(site, tab):
    site.create("sales", [{"key": f"k{n}", "value": json.dumps({"sale": {"n": n}}), "partition": n % 3} for n in range(300)], 3)
    tab.open("topics/sales", "admin")
    tab.search({"Filter": "sale.n = 17"})
    expect(tab.rows("records")).to_have_count(1)
    tab.follow("2:5")
    tab.click("Edit and resend")
    tab.dialog.get_by_label("Value", exact=True).fill('{"sale": {"n": 17}, "again": true}')
    tab.context.clear_cookies()
    # The page may notice first, and cover the button.
    tab.page.locator("dialog.wide form").evaluate("form => form.requestSubmit()")
    tab.sees("Your session has ended")
    tab.log_in("admin")
    expect(tab.rows("records")).to_have_count(2)
    assert [found[:2] for found in site.read("sales", 2)[100:]] == [(b"k17", b'{"sale":{"n":17},"again":true}')]


def test_a_group_is_reset_to_a_time_after_a_preview(site, tab):
    site.create("timed", [{"value": "x", "timestamp": 1700000000000 + n * 60_000} for n in range(10)])
    site.commit("replay", "timed", [9])
    tab.open("groups/replay", "admin")
    tab.click("Reset offsets", "Preview")
    tab.sees("skips 0 records and reads 9 again")
    tab.fill({"Move to": "time", "Time": "2023-11-14T23:17"})
    tab.click("Preview")
    tab.sees("reads 5 again")
    assert site.committed("replay", "timed") == 9
    tab.finish("Reset")
    assert site.committed("replay", "timed") == 4


def test_a_new_user_sees_only_what_the_acls_allow(site, tab):
    site.create("public", ["for all"])
    site.create("hidden")
    tab.open("access", "admin")
    tab.submit("Add user", {"Name": "gäst", "Password": "gäst-secret"}, "Save")
    tab.follow("gäst")
    tab.submit("Add ACLs", {"Name": "public", "READ": True, "WRITE": True}, "Preview", "Add")
    tab.open("access/acls?q=gäst")
    tab.rows("ACLs").filter(has_text="WRITE").get_by_role("button").click()
    tab.sees("loses WRITE on topic public")
    tab.finish("Delete")
    tab.click("Log out")
    tab.log_in("gäst")
    expect(tab.main.get_by_role("alert")).to_contain_text("ACL")
    tab.open("overview")
    tab.follow("your topics")
    expect(tab.rows("topics").locator("a")).to_have_text(["public"])
    tab.follow("public")
    tab.sees("for all")
    assert tab.button("Produce").count() == tab.button("Delete topic").count() == 0


def test_pages_say_that_they_leave_out_hidden_topics(site: Site, tab: Tab) -> None:
    site.create("unseen", "a")
    site.commit("watched", "unseen", [1])
    acl = {"principal": "watcher", "operation": "DESCRIBE"}
    resources = ("CLUSTER", "kafka-cluster"), ("GROUP", "watched")
    site.call("POST", "acls", {"acls": [acl | {"resource_type": kind, "name": name} for kind, name in resources]})
    site.call("POST", "users", {"name": "watcher", "password": "watcher-secret"})
    tab.open("groups/watched", "watcher")
    tab.sees("for the topics that you may describe")
    tab.open("transactions/hanging")
    tab.sees("in the topics that you may read")
    for route in "cluster/nodes/3", "overview":
        tab.open(route)
        tab.sees("leaves out the topics that you may not describe")
    tab.sees("All nodes are up")
    expect(tab.main).not_to_contain_text("healthy")
    expect(tab.rows("nodes")).to_contain_text(["unknown"] * 3)


def test_presets_give_a_client_its_rights(site: Site, tab: Tab) -> None:
    site.call("POST", "users", {"name": "team", "password": "team-secret"})
    site.create("team-a.orders")
    tab.open("access/rights?principal=team", "admin")
    tab.click("Add ACLs")
    tab.fill({"For": "producer", "Topics to write": "team-a.*"})
    tab.click("Preview")
    tab.sees('all names that begin with "team-a."')
    tab.finish("Add")
    for values in (
        {"For": "consumer", "Topics to read": "team-a.orders", "Groups": "team"},
        {"For": "streams", "Application ID": "count", "Topics to read": "team-a.orders"},
        {"Permission": "DENY", "Name": "team-a.secret*", "ALL": True},
    ):
        tab.submit("Add ACLs", values, "Preview", "Add")
    rows = tab.rows("rights")
    expect(rows.filter(has_text="team-a.secret")).to_contain_text("nothing")
    expect(rows.filter(has_text="team-a.orders")).to_contain_text("READ, WRITE, DESCRIBE")
    expect(rows.filter(has_text="count")).to_contain_text(["CREATE, DESCRIBE, DELETE", "GROUP", "TRANSACTIONAL_ID"])
    tab.sees("nothing is allowed")
    login = {"sasl.username": "team", "sasl.password": "team-secret"}
    producer = Producer(site.client | login)
    producer.produce("team-a.orders", "allowed")
    producer.flush(60)
    with site.consumer("team", login | {"auto.offset.reset": "earliest"}) as consumer:
        consumer.subscribe(["team-a.orders"])
        assert consumer.poll(120).value() == b"allowed"


def test_a_password_is_changed_and_its_user_deleted(site, tab):
    site.call("POST", "users", {"name": "leaver", "password": "old-secret"})
    leaver = Api(site.cluster.nodes[0], "leaver:new-secret")
    tab.open("access?q=leaver", "admin")
    tab.submit("Change password", {"Password": "new-secret"}, "Save")
    until(lambda: leaver.get("/session"), "the new password", 120, pause=0.5)
    tab.submit("Delete", {}, "Delete")
    tab.sees("Nothing matches")
    until(lambda: leaver.get("/session", status=401), "a refusal", 120, pause=0.5)


def test_a_page_of_another_origin_cannot_use_the_session(site, tab):
    check_other_origin(site, tab)


def test_the_copied_queries_log_in(site, tab):
    check_queries(site, tab)


def test_a_setting_of_another_node_is_changed(site, tab):
    tab.open("cluster/nodes/2?q=log.cleaner.delete.retention.ms", "admin")
    tab.submit("Edit", {"Value": "3 days"}, "Save")
    tab.sees("3 days · 259200000")
    tab.open("cluster/nodes/1?q=log.cleaner.delete.retention.ms")
    tab.sees("1 day · 86400000")


def test_a_move_is_planned_and_shows_its_progress(site, tab):
    site.create("moving", ["x" * 500_000] * 12, replicas=1)
    tab.open("cluster", "admin")
    values = {"Goal": "replicate", "Topic": "moving", "Replicas": "2", "Limit for each broker, in MiB/s": "0.01"}
    tab.submit("Move partitions", values, "Preview", "Start moves")
    expect(tab.rows("moves")).to_contain_text("%")
    tab.submit("Stop moves", {}, "Stop moves")
    tab.sees("Nothing is moving")
    until(lambda: len(site.call("GET", "topics/moving")["partitions"][0]["replicas"]) == 1, "one replica")
    tab.submit("Move partitions", values, "Preview", "Start moves")
    tab.submit("Change limit", {}, "Save")
    tab.sees("Nothing is moving")
    until(lambda: len(site.call("GET", "topics/moving")["partitions"][0]["inSync"]) == 2, "two replicas")


def test_the_overview_shows_a_node_fail_and_then_the_quorum(site, tab):
    site.create("replicated", "abc", 3)
    site.create("unreplicated", partitions=9, replicas=1)
    tab.open("overview", "admin")
    tab.sees("The cluster is healthy", "3 of 3")
    site.cluster.nodes[2].end(signal.SIGKILL)
    tab.sees("2 of 3", "stops the quorum", "The charts lack node 3")
    expect(tab.main.locator(".notice.bad").first).to_contain_text("Node 3 is down")
    assert not (found := tab.violations()), found
    tab.open("topics?q=replicated")
    tab.sees("3 under-replicated")
    tab.open("cluster/nodes/3")
    tab.sees("Node 3 is down", "unreplicated", "offline")
    expect(tab.page.locator("pre:visible").first).to_contain_text("strom doctor")
    expect(tab.page.get_by_text("strom cluster unregister")).to_be_hidden()
    tab.page.get_by_text("If it cannot come back").click()
    tab.sees("gives up the records", f"strom cluster unregister 3 -b {site.cluster.nodes[0].bootstrap}")
    site.cluster.nodes[1].end(signal.SIGKILL)
    tab.open("overview")
    tab.sees("1 of 3", "Nodes 2, 3 are down, and no node leads", "The charts lack node 2, 3")
    leaders = [partition["leader"] for partition in site.call("GET", "topics/unreplicated")["partitions"]]
    tab.open("topics/unreplicated/partitions")
    tab.sees(f"{sum(leader != 1 for leader in leaders)} offline")
