"""The tests of a file share a browser and brokers, and each has a tab of its own."""

import pytest

from .browser import Tab, chosen_browser
from .sites import Site


@pytest.fixture(scope="module")
def browser():
    with chosen_browser() as browser:
        yield browser


@pytest.fixture(scope="module")
def site(request):
    """The brokers that the file's `SITE` describes."""
    with Site(**request.module.SITE) as site:
        yield site


@pytest.fixture
def tab(browser, site, request):
    failures = request.session.testsfailed
    with Tab(browser, site.url) as tab:
        yield tab
        # A fixture does not get the exception of its test.
        if request.session.testsfailed > failures:
            tab.print_page()
