# Unit tests of examples/monitoring/alerts.yaml for promtool: all alerts fire for a sick cluster, and none for a sound one.
rule_files: [../../../examples/monitoring/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: sick
    interval: 1m
    input_series:
      - {series: 'up{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_info{job="strom-gone",instance="c"}', values: 1x10 stale}
      - {series: 'strom_quorum_leader{job="strom",instance="a"}', values: -1x60}
      - {series: 'strom_brokers_fenced{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_brokers_unreachable{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_quorum_voters_silent{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_quorum_vote_lost{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_quorum_lag_records{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_partitions_offline{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_partitions_under_min_isr{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_partitions_under_replicated{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_broker_held_out{job="strom",instance="a",broker="3",reason="slow"}', values: 1x60}
      - {series: 'strom_quorum_voters{job="strom",instance="a"}', values: 2x60}
      - {series: 'strom_replicas_offline{job="strom",instance="a"}', values: 2x60}
      - {series: 'strom_disk_bytes{job="strom",instance="a"}', values: 1000x60}
      - {series: 'strom_disk_available_bytes{job="strom",instance="a"}', values: 390-1x60}
      - {series: 'strom_disk_bytes{job="strom",instance="b"}', values: 1000x60}
      - {series: 'strom_disk_available_bytes{job="strom",instance="b"}', values: 50x60}
      - {series: 'strom_fdatasync_seconds_bucket{job="strom",instance="a",le="0.5"}', values: 0x60}
      - {series: 'strom_fdatasync_seconds_bucket{job="strom",instance="a",le="1"}', values: 0+10x60}
      - {series: 'strom_fdatasync_seconds_bucket{job="strom",instance="a",le="+Inf"}', values: 0+10x60}
      - {series: 'strom_group_lag_seconds{job="strom",instance="a",group="g",topic="t",partition="0"}', values: 700x60}
      - {series: 'strom_group_deleted_unread_records{job="strom",instance="a",group="g",topic="t",partition="0"}', values: 9x60}
      - {series: 'strom_group_rebalances_total{job="strom",instance="a",group="g",cause="session-expired"}', values: 0+1x60}
      - {series: 'strom_transaction_oldest_prepared_seconds{job="strom",instance="a"}', values: 0+60x60}
      - {series: 'strom_mirror_lag_seconds{job="strom",instance="a",topic="t"}', values: 0+60x60}
      - {series: 'strom_lake_failing_tables{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_index_failing{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_alerts{job="strom",instance="a",kind="fullCache"}', values: 1x60}
      - {series: 'strom_request_errors_total{job="strom",instance="a",api="Produce",error="NOT_ENOUGH_REPLICAS"}', values: 0+1x60}
      - {series: 'strom_memory_in_flight_bytes{job="strom",instance="a"}', values: 95x60}
      - {series: 'strom_memory_in_flight_limit_bytes{job="strom",instance="a"}', values: 100x60}
      - {series: 'strom_memory_bytes{job="strom",instance="a",account="groups"}', values: 75x60}
      - {series: 'strom_memory_state_ceiling_bytes{job="strom",instance="a",account="groups"}', values: 100x60}
      - {series: 'process_open_fds{job="strom",instance="a"}', values: 90x60}
      - {series: 'process_max_fds{job="strom",instance="a"}', values: 100x60}
    promql_expr_test:
      - expr: count(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 1h
        exp_samples: [{labels: "{}", value: 29}]
  - name: sound
    interval: 1m
    input_series:
      - {series: 'up{job="strom",instance="a"}', values: 1x60}
      - {series: 'strom_quorum_leader{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_brokers_fenced{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_brokers_unreachable{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_quorum_voters_silent{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_quorum_vote_lost{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_quorum_lag_records{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_partitions_offline{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_partitions_under_min_isr{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_partitions_under_replicated{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_quorum_voters{job="strom",instance="a"}', values: 3x60}
      - {series: 'strom_replicas_offline{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_disk_bytes{job="strom",instance="a"}', values: 1000x60}
      - {series: 'strom_disk_available_bytes{job="strom",instance="a"}', values: 300x60}
      - {series: 'strom_group_lag_seconds{job="strom",instance="a",group="g",topic="t",partition="0"}', values: 700x60}
      - {series: 'strom_group_unread_seconds{job="strom",instance="a",group="g",topic="t",partition="0"}', values: 0x60}
      - {series: 'strom_group_deleted_unread_records{job="strom",instance="a",group="g",topic="t",partition="0"}', values: 1x60}
      - {series: 'strom_group_rebalances_total{job="strom",instance="a",group="g",cause="joined"}', values: 0+1x60}
      - {series: 'strom_transaction_oldest_prepared_seconds{job="strom",instance="a"}', values: 60x60}
      - {series: 'strom_mirror_lag_seconds{job="strom",instance="a",topic="t"}', values: 1x60}
      - {series: 'strom_lake_failing_tables{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_index_failing{job="strom",instance="a"}', values: 0x60}
      - {series: 'strom_alerts{job="strom",instance="a",kind="fullCache"}', values: 0x60}
      - {series: 'strom_request_errors_total{job="strom",instance="a",api="JoinGroup",error="MEMBER_ID_REQUIRED"}', values: 0+1x60}
      - {series: 'strom_memory_bytes{job="strom",instance="a",account="groups"}', values: 5x60}
      - {series: 'strom_memory_state_ceiling_bytes{job="strom",instance="a",account="groups"}', values: 100x60}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 1h
        exp_samples: []
  - name: clusters of one name in two namespaces, of which one vanishes and one replaces its pod
    interval: 1m
    input_series:
      - {series: 'up{namespace="shop",job="strom",instance="a"}', values: 1x10 stale}
      - {series: 'strom_info{namespace="shop",job="strom",instance="a"}', values: 1x10 stale}
      - {series: 'strom_partitions_offline{namespace="shop",job="strom",instance="a"}', values: 3x10 stale}
      - {series: 'up{namespace="staging",job="strom",instance="b"}', values: 1x10 stale}
      - {series: 'strom_info{namespace="staging",job="strom",instance="b"}', values: 1x10 stale}
      - {series: 'strom_partitions_offline{namespace="staging",job="strom",instance="b"}', values: 9x10 stale}
      - {series: 'up{namespace="staging",job="strom",instance="c"}', values: _x12 1x60}
    promql_expr_test:
      - expr: count by (namespace) (ALERTS{alertname="StromPartitionsOffline"})
        eval_time: 5m
        exp_samples: [{labels: '{namespace="shop"}', value: 1}, {labels: '{namespace="staging"}', value: 1}]
      - expr: count by (alertname, namespace) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{alertname="StromClusterGone",namespace="shop"}', value: 1}]
  - name: one deleted offset was a record or a marker
    interval: 1m
    input_series:
      - {series: 'strom_group_unread_records{job="strom",instance="a",group="record",topic="t",partition="0"}', values: 1x10 0x10}
      - {series: 'strom_group_unread_records{job="strom",instance="a",group="marker",topic="t",partition="0"}', values: 1x5 0x15}
      - {series: 'strom_group_deleted_unread_records{job="strom",instance="a",group="record",topic="t",partition="0"}', values: _x11 1x10}
      - {series: 'strom_group_deleted_unread_records{job="strom",instance="a",group="marker",topic="t",partition="0"}', values: _x11 1x10}
    promql_expr_test:
      - expr: count by (group) (ALERTS)
        eval_time: 20m
        exp_samples: [{labels: '{group="record"}', value: 1}]
