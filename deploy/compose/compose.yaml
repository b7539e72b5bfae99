# payhub with Kafka, PostgreSQL and monitoring, to try on one Linux machine: docker compose -f deploy/compose/compose.yaml up --build
#
# Everything listens on the host's loopback interface, because payhub requires certificates on any other address.
#   http://127.0.0.1:8080/console/  payhub      http://127.0.0.1:3000  Grafana (admin, admin)
#   http://127.0.0.1:9090           Prometheus  127.0.0.1:9092         Kafka
name: payhub

services:
  payhub:
    build: {context: ../.., dockerfile: deploy/Dockerfile}
    command: [dev, --config, /etc/payhub/payhub.yaml]
    network_mode: host
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    # For temporary files, such as SQLite's.
    tmpfs: [/tmp]
    volumes:
      - ./payhub.yaml:/etc/payhub/payhub.yaml:ro
      - data:/var/lib/payhub
    depends_on:
      postgres: {condition: service_healthy}
      kafka: {condition: service_healthy}
    restart: unless-stopped

  postgres:
    image: postgres:16.4
    network_mode: host
    command: [postgres, -c, listen_addresses=127.0.0.1, -c, port=5433]
    environment: {POSTGRES_USER: payhub, POSTGRES_PASSWORD: payhub, POSTGRES_DB: payhub, PGPORT: "5433"}
    volumes: ["postgres:/var/lib/postgresql/data"]
    healthcheck: {test: [CMD-SHELL, "pg_isready -U payhub -h 127.0.0.1 -p 5433"], interval: 5s, retries: 20}

  kafka:
    image: apache/kafka:3.9.0
    network_mode: host
    environment:
      KAFKA_NODE_ID: "1"
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://127.0.0.1:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@127.0.0.1:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1"
    healthcheck: {test: [CMD-SHELL, "/opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server 127.0.0.1:9092"], interval: 10s, timeout: 10s, retries: 12}

  prometheus:
    image: prom/prometheus:v2.55.1
    network_mode: host
    command: [--config.file=/etc/prometheus/prometheus.yml, --web.listen-address=127.0.0.1:9090]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../prometheus/payhub.rules.yml:/etc/prometheus/payhub.rules.yml:ro

  grafana:
    image: grafana/grafana:11.3.1
    network_mode: host
    environment: {GF_SERVER_HTTP_ADDR: 127.0.0.1, GF_ANALYTICS_REPORTING_ENABLED: "false"}
    volumes:
      - ./grafana-datasource.yaml:/etc/grafana/provisioning/datasources/payhub.yaml:ro
      - ./grafana-dashboards.yaml:/etc/grafana/provisioning/dashboards/payhub.yaml:ro
      - ../grafana:/var/lib/grafana/dashboards:ro

volumes:
  data:
  postgres:
