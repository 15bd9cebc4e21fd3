"""A broker in a control group."""

import pytest
from lib.programs import passes


@pytest.mark.alone
@pytest.mark.timeout(1800)
def test_a_good_client_is_served_while_others_want_all_memory():
    passes("compat-tests/server/memory/run")


def test_control_groups_of_both_versions_are_made():
    passes("compat-tests/server/memory/check-groups")
