"""Several teams keep their parts of one cluster in files with a scope."""

import json
import random
from contextlib import closing

import pytest
from confluent_kafka import Consumer
from lib.cluster import until
from lib.commands import said, strom
from lib.mirror import rights

from .test_cluster_file import AUTHORIZED

TEAMS = ["billing", "shop", "stock"]


def scope(team):
    return {"topics": [f"{team}."], "groups": [f"{team}."], "principals": [team]}


def drawn(team, chance):
    """A team's file after an edit."""
    def some(items):
        return [item for item in items if chance.random() < 0.6]

    settings = [("retention.ms", f"{chance.randint(1, 9)}d"), ("segment.bytes", f"{chance.randint(2, 9)}MiB")]
    resources = [("topic", f"{team}.a", "literal"), ("topic", f"{team}.", "prefixed"), ("group", f"{team}.app", "literal")]
    acls = [(user, *resource) for user in TEAMS for resource in resources] + [(team, "transactional_id", "import", "literal")]
    return {
        "scope": scope(team),
        "topics": [{"name": f"{team}.{name}", "configs": dict(some(settings))} for name in some("abc")],
        "acls": [{"principal": user, "resource_type": kind, "name": name, "pattern_type": pattern, "operation": "describe",
                  "permission": chance.choice(["allow", "deny"])} for user, kind, name, pattern in some(acls)],
        "quotas": some([{"user": team, "producer_byte_rate": chance.randint(1, 9) << 20}]),
    }


def outside(team, broker):
    """All of the cluster that is not the team's."""
    def is_own(entry):
        if entry.get("resource_type", "TOPIC") in ("TOPIC", "GROUP") and "name" in entry:
            return entry["name"].startswith(f"{team}.")
        return entry.get("principal") == f"User:{team}" or entry.get("user") == team

    exported = json.loads(strom(broker, "export", "--json"))
    return [entry for section in ("topics", "acls", "quotas") for entry in exported[section] if not is_own(entry)]


@pytest.mark.parametrize("seed", range(2))
def test_three_teams_change_nothing_of_each_other_or_of_a_stream_application(broker_with, seed):
    broker, chance = broker_with(AUTHORIZED), random.Random(seed)
    state = ["shop.app-counts-changelog", "shop.app-KSTREAM-MAP-01-repartition", "changelog__shop.app--input--default",
             "shop.app-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic"]
    strom(broker, "topic", "create", "input", *state)
    with closing(Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "shop.app", "log_level": 0})) as application:
        application.subscribe(["input"])
        until(lambda: application.poll(0.05) or application.assignment(), "the application runs")
        for team in TEAMS * 4:
            before, text = outside(team, broker), json.dumps(drawn(team, chance))
            strom(broker, "apply", "-", "--prune", "--yes", text=text)
            assert strom(broker, "diff", "-", text=text) == "the cluster has all that the file says\n"
            assert outside(team, broker) == before
    assert set(state) < set(strom(broker, "topic", "list").split())


def test_a_scope_revokes_and_resets_but_deletes_only_with_prune(broker_with):
    broker = broker_with(AUTHORIZED)
    head = "scope: {topics: shop.}\nexclude: ['shop.tmp-*']\n"
    strom(broker, "topic", "create", "shop.tmp-1", "shop.gone-counts-changelog")
    strom(broker, "acl", "add", "--allow", "bob", "--operation", "read", "--topic", "shop.tmp-1")
    strom(broker, "apply", "-", text=head + "topics: [{name: shop.a, configs: {segment.ms: 1d}}, {name: shop.b}]\n"
          "acls: [{principal: ann, operation: read, resource_type: topic, name: shop.a}]")
    smaller = head + "topics: [{name: shop.a}]\nacls: []"
    plan = strom(broker, "apply", "-", text=smaller)
    assert "segment.ms: 86400000 -> (default)" in plan and "- acl ALLOW User:ann" in plan and "shop.b" not in plan
    assert "--yes" in strom(broker, "apply", "-", "--prune", text=smaller, code=1)
    strom(broker, "apply", "-", "--prune", "--yes", text=smaller)
    assert strom(broker, "topic", "list").split() == ["shop.a", "shop.tmp-1"]
    assert "shop.tmp-1" in strom(broker, "acl", "list")


def test_pruning_asks_before_it_revokes_and_leaves_the_caller_its_access(broker_with):
    broker = broker_with(rights.PROTECTED)
    rights.admin(broker, "acl", "add", "--allow", "mover", "--operation", "alter", "--cluster")
    rights.admin(broker, "acl", "add", "--allow", "shop", "--operation", "write", "--topic", "orders")
    refused = rights.run(broker, "apply", "-", "--prune", user="mover", text="acls: []")
    assert refused.returncode == 1 and "this revokes ALLOW User:shop" in refused.stdout, refused
    assert rights.run(broker, "apply", "-", "--prune", "--yes", user="mover", text="acls: []").returncode == 2
    assert [acl["principal"] for acl in json.loads(rights.admin(broker, "export", "--json"))["acls"]] == ["User:mover"]


def test_a_file_with_a_deny_that_locks_the_caller_out_opens_nothing(broker_with):
    broker = broker_with(rights.PROTECTED)
    text = """acls:
      - {principal: 'User:*', operation: alter, resource_type: cluster}
      - {principal: admin, permission: deny, operation: alter, resource_type: cluster}"""
    refused = rights.run(broker, "apply", "-", "--yes", text=text)
    assert json.loads(rights.admin(broker, "export", "--json"))["acls"] == []
    assert refused.returncode == 1 and "line 3: acl DENY" in refused.stderr and "strom acl add" in refused.stderr, refused
    rights.admin(broker, "acl", "add", "--deny", "admin", "--operation", "alter", "--cluster", "--yes")
    rights.admin(broker, "apply", "-", text=text)


def test_a_diff_says_that_topics_of_its_scope_may_be_hidden(broker_with):
    broker = broker_with(rights.PROTECTED)
    rights.admin(broker, "topic", "create", "shop.secret")
    rights.admin(broker, "acl", "add", "--allow", "mover", "--operation", "all", "--topic", "stock.", "--pattern", "prefixed")
    shop, stock = (rights.run(broker, "diff", "-", user="mover", text=f"scope: {{topics: [{team}.]}}\ntopics: []") for team in ("shop", "stock"))
    assert shop.returncode == 1 and "may not describe" in shop.stderr, shop
    assert stock.returncode == 0, stock


def test_a_changelog_stays_if_its_group_is_hidden(broker_with):
    broker = broker_with(rights.PROTECTED)
    rights.admin(broker, "topic", "create", "totals-counts-changelog", "old")
    rights.admin(broker, "acl", "add", "--allow", "mover", "--operation", "all", "--topic", "*")
    assert rights.run(broker, "apply", "-", "--prune", "--yes", user="mover", text="topics: []").returncode == 0
    assert rights.admin(broker, "topic", "list").split() == ["totals-counts-changelog"]


def test_a_file_without_a_scope_owns_what_the_others_of_its_folder_leave(broker, tmp_path):
    strom(broker, "topic", "create", "stray", "shop.stray")
    (tmp_path / "teams").mkdir()
    (tmp_path / "README.md").write_text("# Our cluster\n")
    (tmp_path / "platform.yaml").write_text("topics: [{name: logs}]")
    (tmp_path / "more.json").write_text('{"topics": [{"name": "audit"}]}')
    (tmp_path / "teams" / "shop.yml").write_text("scope: {topics: [shop.]}\nquotas: []")
    strom(broker, "apply", str(tmp_path), "--prune", "--yes")
    assert strom(broker, "topic", "list").split() == ["audit", "logs", "shop.stray"]


@pytest.mark.parametrize("first, second, words", [
    ("scope: {topics: [shop]}", "scope: {topics: [shop.eu]}", "both own the topics that begin with shop.eu"),
    ("scope: {principals: [ann]}", "scope: {principals: ['User:ann']}", "both own User:ann"),
    ("scope: {topics: [shop.]}", "topics: [{name: shop.a}]", "topic shop.a belongs to the scope in"),
    ("topics: [{name: a}]", "topics: [{name: a}]", "topic a is also in"),
    ("users: []", "scope: {topics: [shop.]}\ntopics: [{name: stock.a}]", "line 2: topic stock.a is outside the scope"),
    ("users: []", "scope: {principals: [ann]}\nacls: [{principal: ann, operation: all, resource_type: topic, name: '*'}]", "outside the scope"),
    ("users: []", "scope: {topics: ['shop.*']}", "Each entry is a prefix already"),
    ("users: []", "exclude: ['*-old']", "a prefix with * after it"),
])
def test_files_that_contradict_each_other_or_their_scope_are_refused(tmp_path, first, second, words):
    for name, text in ("a.yaml", first), ("b.yaml", second):
        (tmp_path / name).write_text(text)
    assert words in said("apply", str(tmp_path), to="127.0.0.1:0", succeeds=False)
