# Alerts for Prometheus. The job that scrapes the brokers has strom in its name.
# A cluster is a job in a namespace. Outside Kubernetes there is no such label, and each cluster needs a job of its own.
groups:
  - name: strom
    rules:
      - alert: StromDown
        expr: up{job=~".*strom.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: StromClusterGone
        # A pod that is pending or deleted is no target, so it has no `up`.
        expr: count by (namespace, job) (last_over_time(strom_info[1d])) unless on (namespace, job) up
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no node of {{ $labels.job }} any more"
          description: Its pods are pending or deleted, or they are no longer discovered. The alert ends after a day.
      - alert: StromNoController
        expr: strom_quorum_leader == -1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no controller"
          description: Topics and settings cannot be changed. A majority of the voters must run and reach each other.
      - alert: StromBrokerFenced
        expr: max by (namespace, job) (strom_brokers_fenced) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} brokers cannot be used"
          description: Partitions without another replica in sync are offline. `strom cluster status` names them.
      - alert: StromBrokerUnreachable
        expr: strom_brokers_unreachable > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $value }} brokers that run"
          description: Check their advertised.listeners and the network. `strom doctor` tries each address.
      - alert: StromVoterDown
        expr: strom_quorum_voters_silent > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} voters are down or cut off"
          description: The quorum needs a majority. `strom cluster status` names them.
      - alert: StromVoteLost
        expr: strom_quorum_vote_lost > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The vote of {{ $labels.instance }} belongs to an old data directory"
          description: "`strom cluster status` has the commands that replace it."
      - alert: StromTwoVoters
        expr: max by (namespace, job) (strom_quorum_voters) == 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "There are two voters, and both must run"
          description: Add a third with `strom cluster add-voter`.
      - alert: StromNodeBehind
        expr: strom_quorum_lag_records > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} lacks {{ $value }} records of the metadata"
          description: Check its log, disk and network.
      - alert: StromPartitionsOffline
        expr: max by (namespace, job) (strom_partitions_offline) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader"
          description: They can be neither read nor written. `strom cluster status` says why.
      - alert: StromPartitionsRefuseWrites
        expr: sum by (namespace, job) (strom_partitions_under_min_isr) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions are below min.insync.replicas"
          description: Writes with acks=all fail. `strom cluster status` names them.
      - alert: StromPartitionsUnderReplicated
        expr: sum by (namespace, job) (strom_partitions_under_replicated) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions have a replica that is not in sync"
          description: A long move causes this too. `strom cluster status` tells the two apart.
      - alert: StromBrokerHeldOut
        expr: max by (namespace, job, broker, reason) (strom_broker_held_out) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.broker }} is held out, because it is {{ $labels.reason }}"
          description: Its partitions have one copy less in sync. Check its disk, its processors and its network.
      - alert: StromReplicasOffline
        expr: strom_replicas_offline > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are out of service"
          description: The disk failed or a log is damaged. The broker's log names the file.
      - alert: StromDiskAlmostFull
        expr: strom_disk_available_bytes / strom_disk_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          description: A full disk stops writes. Reduce retention, or delete topics.
      - alert: StromDiskFillsWithinADay
        expr: >-
          predict_linear(strom_disk_available_bytes[6h], 86400) < 0
          and strom_disk_available_bytes / strom_disk_bytes < 0.4
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day"
      - alert: StromSlowDisk
        expr: histogram_quantile(0.99, sum by (namespace, job, instance, le) (rate(strom_fdatasync_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Syncs on {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          description: Producers with acks=all wait for them.
      - alert: StromGroupLags
        expr: max by (namespace, job, group, topic) (strom_group_unread_seconds or strom_group_lag_seconds) > 600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
      - alert: StromGroupSkipsRecords
        # One deleted offset can be the marker of the last transaction, so it counts only if it was an unread record before.
        expr: >-
          sum by (namespace, job, group, topic) (strom_group_deleted_unread_records > 1 or strom_group_beyond_end_records
          or strom_group_deleted_unread_records and last_over_time((strom_group_unread_records
          unless strom_group_deleted_unread_records)[1h:1m]) > 0) > 0
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} has an offset outside the log of {{ $labels.topic }}"
          description: Records were deleted unread, or the offset lies beyond the end. `strom group describe` says which.
      - alert: StromGroupLosesMembers
        expr: sum by (namespace, job, group) (increase(strom_group_rebalances_total{cause=~"session-expired|.*-timeout"}[30m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} keeps rebalancing, because its members time out"
          description: The command `strom group describe` names the members and their clients.
      - alert: StromTransactionStaysPrepared
        expr: strom_transaction_oldest_prepared_seconds > 900
        labels: {severity: warning}
        annotations:
          summary: "A transaction on {{ $labels.instance }} has waited {{ $value | humanizeDuration }} for its commit"
          description: It holds up readers, tables and tiering. `strom txn list --prepared` names it. Restore its job; an abort loses its records.
      - alert: StromMirrorLags
        expr: strom_mirror_lag_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The checkpoint of the copy of {{ $labels.topic }} is {{ $value | humanizeDuration }} old"
          description: A failover can lose all newer records and offsets. `strom cluster status` says whether the mirror has stopped.
      - alert: StromLakeFails
        expr: strom_lake_failing_tables > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write {{ $value }} tables"
          description: Retention waits for them, so the disk fills. `strom lake status` has the reason.
      - alert: StromIndexFails
        expr: strom_index_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its index of keys"
          description: Lookups fail. `strom cluster status` has the reason.
      - alert: StromNodeAlert
        expr: strom_alerts > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has an alert of the kind {{ $labels.kind }}"
          description: "`strom cluster status` says what is wrong, and what to do."
      - alert: StromErrors
        expr: >-
          sum by (namespace, job, instance, api, error) (rate(strom_request_errors_total{error=~
          "UNKNOWN_SERVER_ERROR|KAFKA_STORAGE_ERROR|CORRUPT_MESSAGE|NOT_ENOUGH_REPLICAS.*|REQUEST_TIMED_OUT"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} answers {{ $labels.api }} with {{ $labels.error }}"
      - alert: StromRequestMemoryFull
        expr: strom_memory_in_flight_bytes / strom_memory_in_flight_limit_bytes > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Requests use {{ $value | humanizePercentage }} of their memory on {{ $labels.instance }}"
          description: The broker stops reading from sockets at the limit. See strom.memory.bytes.
      - alert: StromStateMemoryFull
        expr: strom_memory_bytes / on (namespace, job, instance, account) strom_memory_state_ceiling_bytes > 0.7
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.account }} use {{ $value | humanizePercentage }} of their memory on {{ $labels.instance }}"
          description: New ones are refused at 80%. See strom.memory.state.bytes.
      - alert: StromFewFilesLeft
        expr: process_open_fds{job=~".*strom.*"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its open files"
