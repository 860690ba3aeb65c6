# An example for /etc/prometheus/prometheus.yml: Prometheus on the machine of a node. Elsewhere, give
# the node an address that only Prometheus reaches (`metrics:` in node.yaml), and name it here.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - concordat.rules.yml

scrape_configs:
  - job_name: concordat # the alerts and the dashboard go by this name
    static_configs:
      - targets: ["127.0.0.1:9464"]
  - job_name: concordat-gateway # remove it if this machine has no gateway
    static_configs:
      - targets: ["127.0.0.1:9465"]
  # A further ledger needs jobs of its own, because the alerts compare the nodes of a job.
  # - job_name: concordat@care
  #   static_configs:
  #     - targets: ["127.0.0.1:9564"]
  # - job_name: concordat-gateway@care
  #   static_configs:
  #     - targets: ["127.0.0.1:9565"]
