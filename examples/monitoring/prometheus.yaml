# Prometheus for brokers with strom.admin.listener=HTTP://:9644
#   prometheus --config.file examples/monitoring/prometheus.yaml
global:
  scrape_interval: 15s
rule_files:
  - alerts.yaml
  - kafka-names.yaml # only for dashboards made for Apache Kafka
scrape_configs:
  - job_name: strom
    static_configs:
      - targets: [localhost:9644]
    # If Kafka's clients must log in, give the brokers strom.admin.listener=HTTPS://:9644 and
    # strom.admin.users=prometheus:PASSWORD, and uncomment these lines.
    #scheme: https
    #tls_config: {ca_file: /etc/strom/certs/ca.pem}
    #basic_auth: {username: prometheus, password_file: /etc/prometheus/strom-password}
