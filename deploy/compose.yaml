# Three nodes on one machine, reachable on 127.0.0.1:8080, :8081 and :8082 only.
#
#   mvn -pl :kvorum "-Dmaven.test.skip=true" package
#   docker build -f deploy/Dockerfile -t kvorum:dev .
#   docker compose -f deploy/compose.yaml up -d
#   java -jar target/kvorum.jar cluster nodes --server http://localhost:8080
#
# The volumes outlive `down`; `down --volumes` deletes the data. compose.secure.yaml adds TLS and accounts.
# With KVORUM_STORAGE_ENGINE=disk in your environment, the nodes keep their records on disk.
x-node: &node
  image: ${CLUSTER_IMAGE:-kvorum:dev}
  read_only: true
  # Records may take about two thirds of 1g. Without a limit each of the three would take most of the machine.
  mem_limit: ${CLUSTER_MEMORY:-1g}
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  # Each request of a client writes a line (log.requests). Docker's default keeps them all, on the disk of the volumes; this one
  # keeps the last 100 MB of a node.
  logging: {driver: local}
  # In-flight requests finish, for which they have quorum.maxTimeoutMs (30 s), and a snapshot is written before the node
  # exits; then it starts faster.
  stop_grace_period: 60s
  # The image has no shell and no curl: the jar asks itself. That needs neither TLS nor an account.
  healthcheck:
    test: ["CMD", "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx64m",
           "-jar", "/app/kvorum.jar", "health", "--server", "http://localhost:8080"]
    interval: 10s
    timeout: 5s
    retries: 3
    start_period: 30s

x-settings: &settings
  # The nodes have no accounts, so publish their ports on 127.0.0.1 only.
  KVORUM_ACCESS_REFUSE_OPEN: "false"
  # Web pages can reach 127.0.0.1 under names of their own. Add any other name by which your containers call the nodes.
  KVORUM_HTTP_HOSTS: node1,node2,node3
  KVORUM_STORAGE_ENGINE:

services:
  node1:
    <<: *node
    hostname: node1
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["node1-data:/data"]
    environment:
      <<: *settings
      KVORUM_NODE_ID: node1
      KVORUM_HTTP_ADVERTISED: node1:8080
      KVORUM_CLUSTER_PEERS: node2=node2:8080,node3=node3:8080

  node2:
    <<: *node
    hostname: node2
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["node2-data:/data"]
    environment:
      <<: *settings
      KVORUM_NODE_ID: node2
      KVORUM_HTTP_ADVERTISED: node2:8080
      KVORUM_CLUSTER_PEERS: node1=node1:8080,node3=node3:8080

  node3:
    <<: *node
    hostname: node3
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["node3-data:/data"]
    environment:
      <<: *settings
      KVORUM_NODE_ID: node3
      KVORUM_HTTP_ADVERTISED: node3:8080
      KVORUM_CLUSTER_PEERS: node1=node1:8080,node2=node2:8080

volumes:
  node1-data: {name: kvorum-node1}
  node2-data: {name: kvorum-node2}
  node3-data: {name: kvorum-node3}
