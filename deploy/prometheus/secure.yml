# Scrapes the nodes of docker-compose.secure.yml, with the files that braid secure generates.
global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: braid
    scheme: https
    tls_config: {ca_file: /etc/braid/authority.pem}
    basic_auth: {username: metrics, password_file: /etc/braid/metrics.password}
    static_configs:
      - targets: ["braid-1:9644", "braid-2:9644", "braid-3:9644"]
