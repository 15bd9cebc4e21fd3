# Rules for Prometheus that record Strom's metrics by the names of Kafka's: those of the JMX exporter's usual
# configuration, and of kafka_exporter for groups. Dashboards and alerts that were made for Apache Kafka work with them.
groups:
  - name: kafka-names
    rules:
      - record: kafka_server_brokertopicmetrics_bytesin_total
        expr: sum without (api) (strom_request_bytes_total{api="Produce"})
      - record: kafka_server_brokertopicmetrics_bytesout_total
        expr: sum without (api) (strom_reply_bytes_total{api="Fetch"})
      # Each replica has all records, so the brokers together count them once.
      - record: kafka_server_brokertopicmetrics_messagesin_total
        expr: sum by (namespace, job, topic) (max by (namespace, job, topic, partition) (strom_log_end_offset))
      - record: kafka_server_replicamanager_partitioncount
        expr: strom_replicas
      - record: kafka_server_replicamanager_offlinereplicacount
        expr: strom_replicas_offline
      - record: kafka_controller_kafkacontroller_activecontrollercount
        expr: strom_info and on (namespace, job, node) count_values by (namespace, job) ("node", strom_quorum_leader) or 0 * strom_info
      - record: kafka_controller_kafkacontroller_fencedbrokercount
        expr: strom_brokers_fenced
      - record: kafka_controller_kafkacontroller_globaltopiccount
        expr: strom_topics
      - record: kafka_log_log_size
        expr: strom_log_bytes
      - record: kafka_log_log_logstartoffset
        expr: strom_log_start_offset
      - record: kafka_log_log_logendoffset
        expr: strom_log_end_offset
      - record: kafka_network_requestmetrics_requests_total
        expr: sum without (api) (label_replace(strom_requests_total, "request", "$1", "api", "(.*)"))
      - record: kafka_consumergroup_lag
        expr: sum without (group) (label_replace(strom_group_lag_records, "consumergroup", "$1", "group", "(.*)"))
