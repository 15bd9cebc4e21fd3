"""The size of the console, and how soon Chromium shows its first page and its long lists.

Each sample has a new browser profile, so nothing is cached. A time runs from the start of the navigation to the frame
after the one that has the page's table.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found"
import gzip
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from confluent_kafka.admin import AdminClient, NewTopic
from web.console.browser import Tab, chromium
from web.console.sites import Site
from lib.strom import ROOT

from . import Figures

STOPWATCH = """window.shown = new Promise(resolve => {
    const look = () => requestAnimationFrame(document.querySelector('tbody tr') ? () => resolve(performance.now()) : look);
    look();
})"""


def times(browser: object, site: Site, route: str, text: str, samples: int) -> Figures:
    for _ in range(samples):
        with Tab(browser, site.url) as tab:
            tab.page.add_init_script(STOPWATCH)
            tab.page.goto(f"{site.url}/console/#/{route}")
            shown = tab.page.evaluate("Promise.race([shown, new Promise((_, fail) => setTimeout(fail, 60000))])")
            tab.sees(text)
        yield f"{route or 'first page'}, ms", shown


def fill(site: Site, topics: int, groups: int) -> None:
    admin, names = AdminClient(site.client), [f"topic-{number}" for number in range(topics)]
    for first in range(0, topics, 500):
        for created in admin.create_topics([NewTopic(name, 1) for name in names[first:first + 500]]).values():
            created.result()
    with ThreadPoolExecutor(16) as pool:
        list(pool.map(lambda number: site.commit(f"group-{number}", names[number % topics], [0]), range(groups)))


def measure(run: Any, given: Any) -> Figures:
    files = [path.read_bytes() for path in Path(ROOT).glob("Sources/Http/Console/console/**/*.*")]
    yield "files in this checkout", len(files)
    yield "their KiB", sum(map(len, files)) / 1024
    yield "their KiB with gzip for each", sum(len(gzip.compress(file)) for file in files) / 1024
    with Site() as site, chromium() as browser:
        yield from times(browser, site, "", "healthy", given.samples)
        fill(site, given.topics, given.groups)
        for route, count in ("topics", given.topics), ("groups", given.groups):
            yield from times(browser, site, route, f"{count:,} in all", given.samples)
