"""Calls the program `run`."""

from lib.programs import passes


def test_the_dump_equals_that_of_an_independent_reader():
    passes("compat-tests/log_engine/dump/run")
