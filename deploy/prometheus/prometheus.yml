# Scrapes the nodes of docker-compose.yml. For another cluster, list each node's admin.listener. The alert rules depend on the job name.
global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: braid
    static_configs:
      - targets: ["braid-1:9644", "braid-2:9644", "braid-3:9644"]
