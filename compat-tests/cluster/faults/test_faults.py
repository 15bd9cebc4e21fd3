"""Each round has a topic and a seed of its own. checker.py lists what is reported."""

import pytest
from lib.faults.brokers import FaultyCluster
from lib.faults.disturber import Disturber
from lib.faults.rounds import Round
from lib.faults.series import run_rounds


@pytest.mark.release
def test_clients_see_no_anomaly_under_faults(seed, minutes):
    with FaultyCluster(3) as cluster:
        run_rounds(seed, minutes, lambda seed: (Round(cluster, f"round-{seed}", seed, copies=3), Disturber(cluster, seed)))
