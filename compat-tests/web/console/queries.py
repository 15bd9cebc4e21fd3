"""Runs the queries that the page of a table offers."""
import contextlib
import io

from lib.cluster import until
from lib.lake import duck


def copied(tab, title):
    tab.context.grant_permissions(["clipboard-read", "clipboard-write"])
    card = tab.main.locator("section", has_text=title)
    card.get_by_role("button", name="Copy").click()
    text = card.locator("pre").inner_text()
    until(lambda: tab.page.evaluate("navigator.clipboard.readText()") == text, "the query in the clipboard")
    return text.replace("USER", "admin").replace("PASSWORD", "admin-secret")


def check_queries(site, tab):
    site.create("queried", "abc", configs={"strom.lake": "iceberg"})
    tab.open("tables/queried", site.user)
    tab.sees("active")
    assert len(duck().execute(copied(tab, "DuckDB")).to_arrow_table()) == 3
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        exec(copied(tab, "Python"), {})
    assert "[0,1,2]" in printed.getvalue(), printed.getvalue()
