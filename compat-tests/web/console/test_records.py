"""Reading and writing records. A Kafka client judges what the page has written."""
import csv
import json

from lib.cluster import until
from lib.commands import strom
from lib.timing import at_most
from playwright.sync_api import expect

from .browser import REBOUND, Tab
from .other_origin import check_other_origin
from .shop import record
from .sites import Site

SITE = {"settings": ["log.retention.ms=-1"]}
EXACT = b'{"id":9007199254740993,"2":1.10,"1":1e400,"state":"new"}'


def test_records_are_paged_searched_and_found_by_time(site, tab):
    site.create("paged", [{"value": json.dumps({"n": n}), "headers": {"h": f"Tag{n}x"}, "timestamp": 1700000000123 + n * 1000}
                          for n in range(70)])
    places = tab.rows("records").locator("a")
    tab.open("topics/paged")
    tab.click("Load more")
    expect(places).to_have_text([f"0:{n}" for n in reversed(range(70))])
    tab.sees("2023-11-14 23:13:20.123")
    tab.search({"Text": "tag7X"})
    expect(places).to_have_text(["0:7"])
    tab.click("Options")
    tab.search({"Text": "", "From offset or time": "2023-11-14 23:14:28"})
    expect(places).to_have_text(["0:68", "0:69"])
    tab.page.go_back()
    expect(places).to_have_text(["0:7"])
    tab.search({"Filter": "n = '😀' and ) = 1"})
    expect(tab.page.get_by_role("alert").locator("mark")).to_have_text(")")


def test_a_search_ends_where_it_is_told_and_names_deleted_records(site, tab):
    site.create("ending", [{"value": "x", "timestamp": 1700000000000 + n * 1000} for n in range(70)])
    places = tab.rows("records").locator("a")
    tab.open("topics/ending/records?from=1")
    expect(places).to_have_count(50)
    strom(site.cluster, "topic", "delete-records", "ending", "--before", "60")
    tab.click("Load more")
    tab.sees("Records of partition 0 may be missing", "before offset 60 were deleted")
    tab.search({"From offset or time": "61", "Until offset or time": "2023-11-14 23:14:23"})
    expect(places).to_have_text(["0:61", "0:62"])
    tab.open("topics/ending/records?from=61&until=63&direction=backward")
    expect(places).to_have_text(["0:62", "0:61"])


def test_typed_times_are_local_or_say_that_they_are_not(site, tab):
    site.create("hours", [{"value": "x", "timestamp": 1699916400000 + hour * 3600_000} for hour in range(12)])
    for query in "from=2023-11-14 9:00", "from=2023/11/14 09:00%20", "filter=timestamp >= '2023-11-14T09:00%2B01:00'":
        tab.open(f"topics/hours/records?{query}")
        expect(tab.rows("records")).to_have_count(3)
        expect(tab.main).not_to_contain_text("UTC")
    tab.search({"Filter": "timestamp >= '2023-11-14 09:00'"})
    tab.sees("2 records", "The time in this filter is UTC")


def test_a_search_waits_for_a_quota(site, tab):
    site.create("rationed", ["at last"])
    tab.page.route("**/records?*", lambda route: route.fulfill(status=429, headers={"Retry-After": "1"}), times=1)
    tab.open("topics/rationed")
    tab.sees("at last")


def test_the_live_view_adds_what_matches(site, tab):
    site.create("live", ["hit"])
    tab.open("topics/live/records?search=hit")
    tab.click("Live")
    tab.sees("following")
    tab.fill({"Filter": "half typed"})
    site.produce("live", ["miss", "hit", "hit"])
    expect(tab.rows("records").locator("a")).to_have_text(["0:3", "0:2", "0:0"])
    expect(tab.page.locator(":focus")).to_have_value("half typed")
    tab.click("Live")
    tab.sees("paused")


def test_numbers_keep_their_digits_through_an_edit(site, tab):
    site.create("exact", [EXACT])
    tab.open("topics/exact/records?record=0:0")
    tab.sees(EXACT.decode(), '"id": 9007199254740993')
    tab.click("Edit and resend")
    tab.fill({"Value": tab.dialog.get_by_label("Value", exact=True).input_value().replace("new", "old")})
    tab.finish("Send")
    assert site.read("exact")[1][:2] == (None, EXACT.replace(b"new", b"old"))


def test_a_record_is_produced_by_the_topics_schema(site, tab):
    site.create("typed")
    prefix = site.register("typed-value", record("R", n="long"))
    tab.open("topics/typed")
    tab.submit("Produce", {"Key": "k", "Value": '{"n": 9223372036854775807}', "Headers": "a=b=c"}, "Send")
    tab.sees('{"n":9223372036854775807}')
    assert site.read("typed")[0][:3] == (b"k", prefix + b"\xfe" + b"\xff" * 8 + b"\1", [("a", b"b=c")])


def test_a_long_key_keeps_its_digits(site, tab):
    site.create("longs", configs={"strom.key.format": "long"})
    tab.open("topics/longs")
    tab.submit("Produce", {"Key": "9223372036854775807", "Value": "v"}, "Send")
    tab.sees("9223372036854775807")
    tab.open("topics/longs/records?keyEncoding=hex")
    tab.sees("7fffffffffffffff")


def test_export_import_and_resend_lose_nothing(site, tab):
    prefix = site.register("odd-value", record("R", n="long"))
    values = [EXACT, b'{ "a": 1,\n"a": "\\u00fc\\\\" }', b"a\r\nb\0", bytes(range(256)), b"", None, b"null", prefix + b"\2"]
    headers = [("a", b"1"), ("a", b"\xff"), ("none", None), ("x=y", b"two\nlines"), ("empty", b"")]
    site.create("odd", [{"key": v, "value": v, "headers": headers, "partition": 1} for v in values], 2)
    site.produce("odd", [{"value": value, "partition": 0} for value in ["x" * 300_000, *map(str, range(1100))]])
    site.create("copy", [], 2)
    tab.open("topics/odd")
    file = tab.export("json")
    tab.open("topics/copy")
    tab.submit("Import", {"A JSON export": file}, "Import")
    for partition in 0, 1:
        until(lambda: site.read("copy", partition) == site.read("odd", partition), "the commit")
    for offset in range(len(values)):
        tab.open(f"topics/odd/records?partitions=1&record=1:{offset}")
        tab.submit("Edit and resend", {}, "Send")
    assert [found[:3] for found in site.read("odd", 1)] == [(v, v, headers) for v in values] * 2


def test_the_lines_of_the_command_and_a_page_of_the_api_are_imported(site, tab):
    site.create("exported", [b"\xfe\xfd", "tea"])
    lines = strom("consume", "exported", "--json", to=site.client["bootstrap.servers"])
    page = json.dumps(site.call("GET", "topics/exported/records?from=beginning"), indent=1)
    for topic, text, values in ("lines", lines, 2), ("line", lines.splitlines()[0], 1), ("page", page, 2):
        site.create(topic)
        tab.open(f"topics/{topic}")
        tab.click("Import")
        tab.dialog.get_by_label("A JSON export").set_input_files({"name": "a.jsonl", "mimeType": "text/plain", "buffer": text.encode()})
        tab.finish("Import")
        until(lambda: [found[1] for found in site.read(topic)] == [b"\xfe\xfd", b"tea"][:values], "the commit")


def test_cells_of_csv_are_no_formulas(site, tab):
    formulas = [f"{before}{sign}SUM(1);" for before in ["", " ", 'a","', *(f"a{s}" for s in ",;|\t\n\r :")] for sign in "=+-@"]
    harmless = ['{"amount":-5,"mail":"a@b.example"}', "2026-12-01 - a=b"]
    site.create("cells", [{"key": text, "value": text} for text in formulas + harmless])
    tab.open("topics/cells")
    with open(tab.export("csv"), encoding="utf-8-sig", newline="") as file:
        lines = list(file)
    for separator in ",;|\t :":
        cells = [cell.lstrip(' \t"') for row in csv.reader(lines, delimiter=separator) for cell in row]
        assert not (found := [cell for cell in cells if cell[1:4] == "SUM"]), (separator, found)
    values = [row["value"] for row in csv.DictReader(lines)]
    assert [value.replace("'", "") for value in values[:-2]] == formulas and values[-2:] == harmless, values
    tab.sees(f"against formulas in {2 * len(formulas)} cells")
    with open(tab.export("exact"), encoding="utf-8-sig", newline="") as file:
        assert [row["value"] for row in csv.DictReader(file)] == formulas + harmless


def test_a_record_of_50_mb_does_not_freeze_the_page(site, tab):
    value = b'{"text":"' + b"x" * 50_000_000 + b'"}'
    site.create("large", [value], configs={"max.message.bytes": "60000000"})
    tab.page.add_init_script("""window.longest = 0;
        new PerformanceObserver(list => longest = Math.max(longest, ...list.getEntries().map(task => task.duration)))
            .observe({type: 'longtask'})""")
    tab.open("topics/large")
    tab.follow("0:0")
    tab.sees("47.7 MiB", "Only the first 64 KiB")
    assert len(tab.page.content()) < 200_000
    assert tab.page.evaluate("longest") / 1000 < at_most(0.3)
    with tab.page.expect_download() as download:
        tab.follow("Download value")
    assert download.value.path().read_bytes() == value


def test_a_header_of_50_mb_is_cut_and_not_edited(site, tab):
    site.create("heavy", [{"value": "x", "headers": {"h": b"x" * 50_000_000}}], configs={"max.message.bytes": "60000000"})
    tab.open("topics/heavy/records?record=0:0")
    tab.sees("The headers are cut")
    expect(tab.button("Edit and resend")).to_be_disabled()
    assert len(tab.page.content()) < 200_000


def test_a_search_goes_on_past_the_limits_of_a_scan_and_then_asks(site, tab):
    site.create("haystack", ["hay"] * 17 + ["needle"])
    tab.page.route("**/records?*", lambda route: route.fallback(url=route.request.url + "&maxBytes=1"))
    tab.open("topics/haystack/records?search=needle&direction=forward")
    tab.sees("Nothing found so far", "6 left to read")
    tab.click("Load more")
    expect(tab.rows("records").locator("a")).to_have_text(["0:17"])


def test_leaving_the_page_ends_its_scan(site, tab):
    site.create("left")
    tab.open("topics/left/records?live=1")
    tab.sees("following")
    held = []
    tab.page.route("**/records?*", lambda route: held.append(route))
    until(lambda: tab.page.evaluate("true") and held, "the next poll")
    with tab.page.expect_event("requestfailed", lambda request: "cursor=" in request.url):
        tab.follow("Partitions")


def test_a_live_view_leaves_its_connection_to_other_tabs(site: Site, tab: Tab) -> None:
    site.create("watched")
    with tab.page.expect_event("requestfinished", lambda request: "cursor=" in request.url):
        tab.open("topics/watched/records?live=1")
    tab.sees("following")


def test_a_failed_import_is_aborted_and_marked(site: Site, tab: Tab) -> None:
    site.create("halfway", ["kept"], configs={"max.message.bytes": "500"})
    tab.open("topics/halfway")
    tab.click("Import")
    text = json.dumps([{"value": "fits"}, {"value": "x" * 600}]).encode()
    tab.dialog.get_by_label("A JSON export").set_input_files({"name": "a.json", "mimeType": "text/plain", "buffer": text})
    tab.click("Import")
    tab.sees("Nothing was committed")
    tab.click("Cancel")
    until(lambda: site.call("GET", "topics/halfway/partitions/0/records/1")["transaction"] == "aborted", "the marker")
    tab.open("topics/halfway/records?record=0:1")
    expect(tab.rows("records").locator(".badge")).to_have_text(["aborted"])
    tab.sees("Its transaction was aborted")
    assert [record["value"] for record in json.loads(tab.export("json").read_text())] == ["kept"]
    page = json.dumps(site.call("GET", "topics/halfway/records?isolation=read_uncommitted")).encode()
    tab.click("Import")
    tab.dialog.get_by_label("A JSON export").set_input_files({"name": "b.json", "mimeType": "text/plain", "buffer": page})
    tab.click("Import")
    tab.sees("Left out 1 record")
    until(lambda: [found[1] for found in site.read("halfway")] == [b"kept"] * 2, "the commit")


def test_dead_letters_go_back_from_the_page_of_their_group(site: Site, tab: Tab) -> None:
    site.create("jobs")
    site.queue("workers", "jobs")
    place = {"__dlq.errors.topic": "jobs", "__dlq.errors.partition": "0", "__dlq.errors.offset": "0"}
    site.create("dlq.jobs", [{"value": json.dumps({"n": n}), "headers": place | {"__dlq.errors.group": group}}
                             for n, group in enumerate(["workers", "workers", "others"])],
                configs={"errors.deadletterqueue.group.enable": "true"})
    tab.open("groups/workers")
    tab.rows("settings").filter(has_text="deadletterqueue.topic.name").get_by_role("button", name="Edit").click()
    tab.fill({"Value": "dlq.jobs"})
    tab.finish("Save")
    expect(tab.rows("letters").locator("a")).to_have_text(["0:1", "0:0"])
    tab.click("Send back")
    tab.fill({"Filter": "n > 0"})
    tab.click("Preview")
    tab.sees("This sends 1 record back")
    tab.finish("Send back")
    assert [found[:3] for found in site.read("jobs")] == [(None, b'{"n": 1}', None)]
    tab.click("Send back")
    tab.click("Preview")
    tab.sees("This sends 1 record back", "It leaves out 1 record")
    tab.page.get_by_label("sent before").check()
    tab.click("Preview")
    tab.sees("This sends 2 records back")
    tab.finish("Send back")
    assert len(site.read("jobs")) == 3
    tab.follow("All in dlq.jobs")
    tab.sees("2 records", "Send back")


def test_a_wrong_file_imports_nothing(site, tab):
    site.create("untouched")
    tab.open("topics/untouched")
    tab.click("Import")
    for text, error in (b"a,b", "is not JSON"), (b"{}", "not an array"), (b'[{"value":"a"},{}]', "Record 2"), \
            ('[{"value":"Müller"}]'.encode("cp1252"), "Save it as UTF-8"), ("[{}]".encode("utf-16"), "Record 1"):
        tab.dialog.get_by_label("A JSON export").set_input_files({"name": "a.json", "mimeType": "text/plain", "buffer": text})
        tab.click("Import")
        expect(tab.dialog.get_by_role("alert")).to_contain_text(error)
    assert site.read("untouched") == []


def test_a_record_of_html_is_only_downloaded(site, tab):
    site.create("html", ["<!doctype html><h1>A page</h1>"])
    tab.open("topics/html/records?record=0:0")
    with tab.page.expect_download():
        tab.detail.get_by_role("link").evaluate("link => { location.href = link.href }")
    expect(tab.page.locator("h1")).to_have_text("html")


def test_a_page_of_another_origin_neither_reads_nor_changes(site, tab):
    check_other_origin(site, tab)


def test_a_foreign_name_for_the_broker_is_refused(site, tab):
    answer = tab.page.goto(site.url.replace("127.0.0.1", REBOUND) + "/api/v1/topics")
    assert not answer.ok and "strom.admin.hosts" in answer.text(), answer.text()


def test_keys_are_looked_up_in_the_index(site, tab):
    site.create("unindexed")
    tab.open("topics/unindexed/keys")
    tab.sees("strom.index=key")
    site.create("keyed", [{"key": f"k/{n % 60:02}", "value": json.dumps({"n": n})} for n in range(61)],
                configs={"strom.index": "key,value.n"})
    places = tab.rows("records").locator("a")
    tab.open("topics/keyed/keys")
    tab.click("Next page")
    expect(places).to_have_text([f"0:{n}" for n in range(50, 60)])
    for by, wanted, offsets in ("Key", "k/00", [60]), ("value.n", "0", []), ("Prefix", "k/1", range(10, 20)):
        tab.fill({"Look up by": by, "Wanted": wanted})
        tab.click("Look up")
        expect(places).to_have_text([f"0:{n}" for n in offsets])
    tab.fill({"Look up by": "Range", "Wanted": "k/10", "End of a range": "k/12"})
    tab.click("Look up")
    expect(places).to_have_text(["0:10", "0:11", "0:12"])
    places.first.click()
    tab.sees("Partition 0, offset 10")


def test_the_tab_of_keys_says_why_it_shows_nothing(site, tab):
    deleted = [{"key": f"a{n}", "value": None} for n in range(20_000)]
    site.create("sparse", [*deleted, {"key": "z", "value": '{"n":1}'}], configs={"strom.index": "key,value.n"})
    tab.open("topics/sparse/keys")
    tab.sees("Nothing found so far")
    tab.click("Next page")
    tab.sees("1 current record")
    for by, wanted, said in ("Key", "{id", "The key is not JSON"), ("value.n", "1", "1 current record"):
        tab.fill({"Look up by": by, "Wanted": wanted, "Given as": "schema"})
        tab.click("Look up")
        tab.sees(said)
