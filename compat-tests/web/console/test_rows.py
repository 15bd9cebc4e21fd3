"""The tab Table, and loading files. The Python package judges what the page has written."""
import base64
import gzip
import json
import re
from decimal import Decimal

import pyarrow
import strom
from lib.rows import tuples
from playwright.sync_api import expect

SITE = {"settings": ["strom.api.masked.fields=cards:value.number"]}
MARKUP = "<img src=x onerror=alert(1)>"


def stored(site, topic):
    return tuples(strom.sql(site.url, f'FROM "{topic}" ORDER BY ALL'))


def drop(tab, name, data):
    transfer = tab.page.evaluate_handle("""([name, data]) => {
        const transfer = new DataTransfer();
        transfer.items.add(new File([Uint8Array.from(atob(data), (letter) => letter.charCodeAt(0))], name));
        return transfer;
    }""", [name, base64.b64encode(data).decode()])
    tab.page.dispatch_event("main", "drop", {"dataTransfer": transfer})


def download(tab, form):
    with tab.page.expect_download() as started:
        tab.submit("Download", {"Format": form}, "Download")
    return started.value.path().read_bytes()


def test_a_keyed_table_shows_its_columns_and_current_rows(site, tab):
    strom.write(site.url, "stock", [{"id": n, "item": "tea", "price": Decimal("1.50")} for n in range(150)], primary_key="id", partitions=3)
    strom.write(site.url, "stock", [{"id": 2**63 - 1, "item": MARKUP, "price": Decimal("12345678901234567890.10")}, {"id": 1}], delete=[{"id": 0}])
    tab.open("topics/stock")
    tab.follow("Table")
    tab.sees("The first 100 rows", "Primary key: id.")
    expect(tab.main.locator("th")).to_have_text(["id keylong", "itemstring", "pricedecimal(38,2)"])
    tab.click("Show more")
    expect(tab.rows("rows")).to_have_count(150)
    tab.search({"Filter": "price > 2"})
    expect(tab.rows("rows").locator("td")).to_have_text([str(2**63 - 1), MARKUP, "12345678901234567890.10"])
    tab.search({"Filter": "id < 2"})
    expect(tab.rows("rows").locator("td")).to_have_text(["1", "null", "null"])
    assert not tab.violations()
    tab.search({"Filter": "prize > 2"})
    expect(tab.page.get_by_role("alert")).to_contain_text("prize")
    expect(tab.rows("rows")).to_have_count(0)


def test_the_tab_names_an_input_masked_columns_and_bad_records(site, tab):
    strom.write(site.url, "sums", [{"id": 1, "n": 2}], primary_key="id", configs={"strom.merge": "last"})
    tab.open("topics/sums/table")
    tab.sees(f"Merged from its input {site.call('GET', 'topics/sums/table')['writeTo']}")
    assert not tab.violations()
    strom.write(site.url, "cards", [{"number": "hush", "brand": "plain"}], configs={"strom.rows.validation": "false"})
    site.produce("cards", [site.read("cards")[0][1][:-2]])
    tab.open("topics/cards/table")
    tab.sees("plain", "Masked, and so left out: number", "Left out 1 record that cannot be decoded")
    assert "hush" not in tab.page.content()
    site.create("raw", [{"key": "k", "value": "v"}])
    tab.open("topics/raw/table")
    expect(tab.rows("rows").locator("td")).to_have_text(["aw==", "dg=="])


def test_a_download_keeps_texts_and_digits_and_can_be_loaded(site, tab):
    texts = ["=1+1", "'-x", "", None, " a", 'b,"c"\nd']
    table = pyarrow.table({"id": [-(2**63) + n for n in range(6)], "text": texts, "tags": [["a", "b"]] + [None] * 5})
    strom.write(site.url, "texts", table)
    tab.open("topics/texts/table")
    files = {form: download(tab, form) for form in ("csv", "jsonl")}
    cells = ['\'=1+1,"[""a"",""b""]"', "''-x,", '"",', ",", '" a",', '"b,""c""\nd",']
    assert files["csv"].decode() == "\ufeffid,text,tags\r\n" + "".join(f"{-(2**63) + n},{rest}\r\n" for n, rest in enumerate(cells))
    tab.sees("against formulas in 2 cells")
    assert download(tab, "exact") == files["csv"].replace(b",'", b",")
    assert [json.loads(line) for line in files["jsonl"].splitlines()] == table.to_pylist()
    for form, data in files.items():
        strom.write(site.url, f"texts-{form}", table[:0])
        tab.open(f"topics/texts-{form}/table")
        tab.sees("No rows yet")
        drop(tab, f"texts.{form}", data)
        tab.finish("Load")
        expect(tab.rows("rows")).to_have_count(6)
        assert stored(site, f"texts-{form}") == tuples(table)


def test_a_variant_is_shown_downloaded_and_loaded_as_json(site, tab):
    wanted = [(0, '{"a":[1,2.50]}'), (1, '"7"'), (2, "7")]
    for name in "documents", "documents-again":
        site.call("PUT", f"topics/{name}/table", {"columns": [{"name": "id", "type": "long"}, {"name": "payload", "type": "variant"}]})
    strom.write(site.url, "documents", [{"id": id, "payload": text} for id, text in wanted])
    tab.open("topics/documents/table")
    expect(tab.main.locator("th")).to_have_text(["idlong", "payloadvariant"])
    tab.sees(wanted[0][1])
    data = download(tab, "csv")
    tab.open("topics/documents-again/table")
    tab.sees("No rows yet")
    drop(tab, "documents.csv", data)
    tab.finish("Load")
    expect(tab.rows("rows")).to_have_count(3)
    assert stored(site, "documents-again") == wanted


def test_a_dropped_file_becomes_a_new_table(site, tab):
    tab.open("topics")
    drop(tab, "new orders.csv.gz", gzip.compress(f"id;zip;unit price\n9007199254740993;01234;1,10\n2;{MARKUP};2,25\n".encode("utf-16")))
    tab.sees("2 rows for the new table new-orders")
    expect(tab.rows("preview").locator("td")).to_have_text(["9007199254740993", "01234", "1.10", "2", MARKUP, "2.25"])
    assert not tab.violations()
    tab.fill({"Primary key": "id", "Types": "unit price=decimal(9,2)"})
    tab.finish("Preview", "Load")
    tab.sees("Loaded 2 rows", "Primary key: id.")
    assert stored(site, "new-orders") == [(2, MARKUP, Decimal("2.25")), (9007199254740993, "01234", Decimal("1.10"))]


def test_a_file_that_cannot_be_read_is_explained(site, tab, tmp_path):
    strom.write(site.url, "towns", [{"n": 1, "town": "Bonn"}])
    tab.open("topics/towns/table")
    for data, words in [
        (b"n,town\n2,Ulm\nx,Hof\n", re.compile("line 3.* n", re.IGNORECASE)), (b"PAR1", "strom.write"),
        (gzip.compress(b"\n" * (9 << 20)), "strom table load"), (gzip.compress(b"n\n1\n")[:-6], "damaged"),
    ]:
        drop(tab, "towns.csv", data)
        expect(tab.dialog.get_by_role("alert")).to_contain_text(words)
    (tmp_path / "towns.csv").write_bytes("n,town\n2,Köln €\n".encode("cp1252"))
    tab.fill({"CSV, TSV or JSON, also in gzip": tmp_path / "towns.csv"})
    tab.sees("choose the encoding Windows-1252")
    tab.fill({"Encoding": "windows-1252"})
    tab.finish("Preview", "Load")
    assert stored(site, "towns") == [(1, "Bonn"), (2, "Köln €")]


def test_the_dialog_has_each_option_that_an_error_names(site, tab):
    tab.open("topics")
    drop(tab, "sheet.tsv", b'id\tn\ttext\n\tkg\t\n1\t1\ta\n1\t#REF!\t"b\n2\t3\t c\nTotal\t4\t\n')
    for option, values in [
        ("--no-quotes", {"Quotation marks": "no"}), ("--skip-first-rows", {"First rows to skip": "1"}),
        ("--skip-last-rows", {"Last rows to skip": "1"}), ("--null", {"Cells without a value": "#REF!", "Primary key": "id"}),
        ("--last-row-wins", {"The last row of a key wins (--last-row-wins)": True, "Keep blanks (--keep-blanks)": True}),
    ]:
        expect(tab.dialog.get_by_role("alert")).to_contain_text(option)
        tab.fill(values)
        tab.click("Preview")
    tab.finish("Load")
    assert stored(site, "sheet") == [(1, None, '"b'), (2, 3, " c")]


def test_a_load_that_fails_names_the_line_and_leaves_no_table(site, tab):
    tab.open("topics")
    # The second row is a call of its own, and too large for a record.
    drop(tab, "large.jsonl", b'{"text": "a"}\n\n{"text": "%b"}\n' % ("é" * 400_000 + "x" * 700_000).encode())
    tab.click("Load")
    expect(tab.dialog.get_by_role("alert")).to_contain_text(re.compile("Line 3: .*Nothing was loaded"))
    assert site.api.send("GET", "/topics/large")[0] == 404
    drop(tab, "large.jsonl", b'{"text": 1}\n')
    tab.finish("Load")
    assert stored(site, "large") == [(1,)]


def test_a_table_is_widened_for_a_file_and_dropped_from_the_list(site, tab):
    strom.write(site.url, "narrow", [{"id": 1}])
    tab.open("topics/narrow/table")
    tab.sees("It keeps its rows for ever.")
    drop(tab, "narrow.csv", b"id,word\n2,a\n")
    expect(tab.dialog.get_by_role("alert")).to_contain_text("word")
    tab.dialog.get_by_label("Add and widen").check()
    tab.dialog.get_by_role("button", name="Preview").click()
    tab.finish("Load")
    assert stored(site, "narrow") == [(1, None), (2, "a")]
    tab.open("tables?sql.q=narrow")
    assert not tab.violations()
    tab.submit("Drop", {"Type narrow to confirm": "narrow"}, "Drop", "Drop")
    tab.sees("Nothing matches")
    strom.write(site.url, "narrow", [{"id": "anew"}])


def test_rows_of_a_table_without_a_key_are_replaced_deleted_and_truncated(site, tab):
    strom.write(site.url, "days", [{"day": day, "n": 0} for day in (1, 2, 3)])
    tab.open("topics/days/table")
    tab.sees("3 rows")
    drop(tab, "day.csv", b"day,n\n1,5\n")
    tab.sees("1 row for the existing table days")
    tab.fill({"Replace the rows that meet": "day = 1"})
    tab.click("Preview")
    tab.sees("They take the place of 1 row.")
    tab.finish("Load")
    tab.submit("Delete rows", {"Condition in SQL": "day = 2"}, "Preview", "Delete")
    tab.sees("2 rows", "of deleted rows")
    assert stored(site, "days") == [(1, 5), (3, 0)]
    tab.submit("Truncate", {"Type days to confirm": "days"}, "Truncate")
    tab.sees("No rows yet")
