# Three servers and a stateless service. docs/operate/install.md has the steps.
name: zab

x-voter: &voter
  ZAB_CLUSTER: main
  ZAB_PEERS: 1=zab-1:7400,2=zab-2:7400,3=zab-3:7400
  ZAB_TLS_SHARED_KEY: /secrets/zab.key
  # Servers with empty volumes wait, unless you ask for a new cluster with JOIN_ONLY=false.
  ZAB_JOIN_ONLY: ${JOIN_ONLY:-true}
  ZAB_DATA_DIR: /data/zab
  ZAB_BACKUP_DIR: /backups/zab
  ZAB_TRANSPORT_BIND_HOST: 0.0.0.0
  ZAB_HTTP_ADDRESS: 0.0.0.0:8081
  ZAB_HTTP_CERT: /secrets/api/api.pem
  ZAB_HTTP_KEY: /secrets/api/api.key
  ZAB_HTTP_TOKENS: /secrets/api/tokens
  ZAB_CLIENT_ADDRESS: 0.0.0.0:7500 # with the same certificate and token file

# Mount directories. A single mounted file keeps its old tokens or keys when an editor replaces it.
x-secrets: &secrets
  type: bind
  source: ./secrets
  target: /secrets
  read_only: true
  bind: {create_host_path: false}

x-container: &container
  restart: unless-stopped
  read_only: true
  tmpfs: ["/tmp:exec,mode=1777"] # Netty loads its native library from here.
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  group_add: ["${SECRETS_GID:?set it to the group id of the files in secrets}"]
  mem_limit: 1g

x-server: &server
  <<: *container
  image: zab:local
  pull_policy: never
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/8081 && printf 'GET /health/ready HTTP/1.0\r\n\r\n' >&3 && grep -q '^HTTP/1.. 200' <&3
    interval: 5s
    timeout: 5s
    start_period: 5m

services:
  zab-1:
    <<: *server
    environment:
      <<: *voter
      ZAB_ID: "1"
    ports: ["127.0.0.1:8081:8081"]
    volumes: ["data-1:/data", "backups-1:/backups", *secrets]
  zab-2:
    <<: *server
    environment:
      <<: *voter
      ZAB_ID: "2"
    ports: ["127.0.0.1:8082:8081"]
    volumes: ["data-2:/data", "backups-2:/backups", *secrets]
  zab-3:
    <<: *server
    environment:
      <<: *voter
      ZAB_ID: "3"
    ports: ["127.0.0.1:8083:8081"]
    volumes: ["data-3:/data", "backups-3:/backups", *secrets]
  billing:
    <<: *container
    image: billing:1.0 # your service
    profiles: [service]
    environment:
      ZAB_SERVERS: zab-1:7500,zab-2:7500,zab-3:7500
      ZAB_TLS_CA: /secrets/api.pem
      ZAB_TOKEN_FILE: /secrets/billing.token
      ZAB_NAMESPACE: billing
      ZAB_APPLICATION: billing
      # By default, the heap is only a quarter of mem_limit.
      JAVA_TOOL_OPTIONS: -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError
    volumes:
      - <<: *secrets
        source: ./secrets/billing
    stop_grace_period: 90s
    deploy:
      replicas: 2

volumes:
  data-1:
  data-2:
  data-3:
  backups-1:
  backups-2:
  backups-3:
