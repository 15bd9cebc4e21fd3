"""Fills three brokers with the data of a shop, and takes pictures of every page: light, dark and narrow.

With ASSETS=tree the pages are those of the working tree.
"""
import argparse
import math
import time

from .browser import NARROW, WIDE, Tab, chosen_browser
from .shop import Shop, tour
from .sites import Site


def shoot(tab, path):
    tab.page.mouse.move(0, 0)
    for suffix, scheme, size in ("-narrow", "light", NARROW), ("-dark", "dark", WIDE), ("", "light", WIDE):
        tab.page.set_viewport_size(size)
        tab.page.emulate_media(color_scheme=scheme)
        tab.page.screenshot(path=f"{path}{suffix}.png")


def trade(shop, tab, seconds):
    """Gives the charts something to show."""
    billing = shop.site.enter_context(shop.site.consumer("billing", {"client.id": "billing-1"}))
    billing.subscribe(["orders"])
    end = time.monotonic() + seconds
    while (now := time.monotonic()) < end:
        shop.sell(int(40 + 15 * math.sin(now / 17) + 8 * math.sin(now / 5)))
        if billing.consume(45, 0.1):
            billing.commit(asynchronous=False)
        tab.page.wait_for_timeout(500)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder")
    parser.add_argument("names", nargs="*", help="stops of the tour in shop.py; all by default")
    parser.add_argument("--seconds", type=int, default=30, help="of traffic before the pictures")
    options = parser.parse_args()
    with Site(3) as site, chosen_browser() as browser, Tab(browser, site.url) as tab:
        shop = Shop(site, 2917)
        tab.page.goto(f"{site.url}/console/")
        tab.sees("Log in")
        shoot(tab, f"{options.folder}/login")
        tab.open("groups", site.user)
        trade(shop, tab, options.seconds)
        for name in tour(tab, options.names):
            shoot(tab, f"{options.folder}/{name}")
        site.cluster.nodes[2].end()
        tab.open("overview")
        tab.sees("2 of 3")
        shoot(tab, f"{options.folder}/failure")


if __name__ == "__main__":
    main()
