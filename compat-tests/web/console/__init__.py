"""Drives Chromium through the console: of one broker, of a read-only one with masks, and of three with a login.

BROWSER=firefox drives Firefox instead. With ASSETS=tree the pages are those of the working tree.
"""
