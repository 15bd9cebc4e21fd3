"""The system's Chromium or Firefox, which reach only loopback, and a tab with the console."""
import contextlib
import os
import pathlib
import shutil
from collections.abc import Iterator

import pytest
from axe_playwright_python.sync_playwright import Axe
from lib.strom import ROOT
from playwright.sync_api import Browser, expect, sync_playwright

POLICY = "default-src 'self'; frame-ancestors 'none'; require-trusted-types-for 'script'"
#: The name of another site that has come to point at the broker.
REBOUND = "rebound.test"
FLAGS = [
    "--disable-background-networking", "--disable-component-update", "--no-proxy-server", "--disable-gpu",
    f"--host-resolver-rules=MAP {REBOUND} 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
]
FIREFOX = {"network.proxy.type": 0, "network.dns.disabled": True, "network.trr.mode": 5}
PATIENCE_MS = 60_000
WIDE, NARROW = {"width": 1360, "height": 860}, {"width": 390, "height": 800}


@contextlib.contextmanager
def chromium():
    # The headless shell builds no window for each tab, which saves much CPU time.
    program = next(filter(None, map(shutil.which, ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"])), None)
    if not program:
        pytest.skip("needs the package of Chromium or Chrome")
    expect.set_options(timeout=PATIENCE_MS)
    with sync_playwright() as playwright:
        with playwright.chromium.launch(executable_path=program, args=FLAGS) as browser:
            yield browser


@contextlib.contextmanager
def firefox() -> Iterator[Browser]:
    """Playwright drives an unpatched Firefox by WebDriver BiDi."""
    program = shutil.which("firefox-esr") or shutil.which("firefox") or pytest.fail("needs the package of Firefox")
    expect.set_options(timeout=PATIENCE_MS)
    with sync_playwright() as playwright:
        with playwright.firefox.launch(channel="moz-firefox", executable_path=program, firefox_user_prefs=FIREFOX) as browser:
            yield browser


def chosen_browser() -> contextlib.AbstractContextManager[Browser]:
    return firefox() if os.environ.get("BROWSER") == "firefox" else chromium()


def from_tree(route):
    name = route.request.url.partition("?")[0].partition("/console/")[2]
    path = pathlib.Path(ROOT, "Sources/Http/Console/console", name or "index.html")
    route.fulfill(path=path, headers={"Content-Security-Policy": POLICY})


class Tab:
    """It fails at its end if a script threw or broke the policy. With ASSETS=tree its files are not the broker's."""

    def __init__(self, browser, url):
        self.url, self.faults = url, []
        self.context = browser.new_context(viewport=WIDE, timezone_id="Europe/Berlin")
        self.context.set_default_timeout(PATIENCE_MS)
        if os.environ.get("ASSETS") == "tree":
            self.context.route(f"{url}/console/**", from_tree)
            self.context.route(lambda address: "/console/sso" in address, lambda route: route.continue_())
        self.page = self.context.new_page()
        self.page.on("pageerror", lambda error: self.faults.append(error.stack))
        self.page.on("console", lambda line: "Content Security" in line.text and self.faults.append(line.text))
        self.main, self.dialog = self.page.locator("main"), self.page.locator("dialog[open]").last
        self.detail = self.page.get_by_role("region", name="Record")

    def __enter__(self):
        return self

    def print_page(self):
        print(f"{self.page.url} shows: {self.page.inner_text('body')[-1500:]!r}")

    def __exit__(self, kind, *_):
        if kind:
            self.print_page()
        self.context.close()
        assert not self.faults, self.faults

    def open(self, route, user=None):
        self.page.goto(f"{self.url}/console/#/{route}")
        if user:
            self.log_in(user)
        # The event of a new hash comes before the next frame.
        self.page.evaluate("new Promise(requestAnimationFrame)")
        expect(self.page.locator("main:not([aria-busy], :has([aria-busy])) h1")).to_be_visible()

    def log_in(self, user, password=None):
        expect(self.dialog).to_contain_text("Log in to Strom")
        self.fill({"User": user, "Password": password or f"{user}-secret"})
        self.click("Log in")

    @property
    def front(self):
        return self.dialog if self.dialog.count() else self.page

    def button(self, name):
        return self.front.get_by_role("button", name=name, exact=True)

    def click(self, *names):
        for name in names:
            self.button(name).click()

    def follow(self, name):
        self.main.get_by_role("link", name=name, exact=True).click()

    def fill(self, values):
        for label, value in values.items():
            control = self.front.get_by_label(label, exact=True)
            if isinstance(value, bool):
                control.set_checked(value)
            elif isinstance(value, pathlib.Path):
                control.set_input_files(value)
            elif control.evaluate("control => control.tagName") == "SELECT":
                control.select_option(value)
            else:
                control.fill(value)

    def submit(self, opener, values, *verbs):
        """Goes through a dialog, which must succeed."""
        self.click(opener)
        expect(self.dialog).to_be_visible()
        self.fill(values)
        self.finish(*verbs)

    def finish(self, *verbs):
        self.click(*verbs)
        expect(self.page.locator("dialog:not(:has([role=alert]))")).to_have_count(0)
        assert not self.dialog.count(), self.dialog.inner_text()

    def search(self, values):
        self.fill(values)
        self.click("Search")

    def export(self, form):
        with self.page.expect_download() as download:
            self.submit("Export", {"Format": form}, "Export")
        return download.value.path()

    def rows(self, table):
        return self.page.locator(f"table[aria-label={table}] tbody tr")

    def sees(self, *texts):
        for text in texts:
            expect(self.page.locator("body")).to_contain_text(text, use_inner_text=True)

    def violations(self):
        """What axe-core finds serious. Only colours differ in the dark."""
        found = []
        for scheme, options in ("dark", {"runOnly": ["color-contrast", "link-in-text-block"]}), ("light", {}):
            self.page.emulate_media(color_scheme=scheme)
            if not self.page.evaluate("'axe' in window"):
                self.page.evaluate(Axe().axe_script)
            run = "async options => (await axe.run({...options, resultTypes: ['violations']})).violations"
            serious = [v for v in self.page.evaluate(run, options) if v["impact"] in ("serious", "critical")]
            found += [(self.page.url, scheme, v["id"], v["nodes"][0]["html"]) for v in serious]
        return found
