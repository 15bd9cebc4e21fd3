"""A read-only console with masks."""
import re

from playwright.sync_api import expect

SITE = {"settings": ["strom.api.read.only=true", "strom.api.masked.fields=cards:value.card.number,headers.authorization"]}


def test_a_read_only_console_offers_no_change(site, tab):
    site.produce("seen", ["x"])
    site.commit("watched", "seen", [0])
    changes = re.compile(r"^(Create|Add|Delete|Edit|Reset|Import|Load a|Produce|Move|Elect|Change)\b")
    for route in "topics", "topics/seen", "topics/seen/table", "topics/seen/settings", "groups/watched", "schemas", "cluster", "access":
        tab.open(route)
        tab.sees("Read-only")
        assert tab.page.get_by_role("button", name=changes).count() == tab.page.get_by_role("alert").count() == 0, route
    assert tab.page.evaluate("async () => (await fetch('../api/v1/topics/seen', {method: 'DELETE'})).status") == 403


def test_masked_fields_are_not_shown_exported_or_found(site, tab):
    site.produce("cards", [{"value": '{"card": {"number": "hush", "brand": "plain"}}', "headers": {"authorization": "hush"}}])
    tab.open("topics/cards/records?record=0:0")
    tab.sees('"number": "***"', "masked")
    expect(tab.detail.get_by_role("link")).to_have_count(0)
    for text in tab.page.content(), tab.export("json").read_text(), tab.export("csv").read_text():
        assert "plain" in text and "hush" not in text and "valueOriginal" not in text
    tab.search({"Text": "hush"})
    tab.sees("No record matches")
