# Adds TLS and accounts to the three nodes of compose.yaml.
#
#   deploy/make-certificates certs node1=node1,localhost node2=node2,localhost node3=node3,localhost
#   export KVORUM_TOKEN="$(java -jar target/kvorum.jar token create admin --all --file certs/accounts.json)"
#   chmod g+r certs/node?-key.pem certs/accounts.json
#   export CLUSTER_GROUP="$(id -g)"
#   docker compose -f deploy/compose.yaml -f deploy/compose.secure.yaml up -d --wait
#   java -jar target/kvorum.jar cluster status --server https://localhost:8080 --cacert certs/ca.pem
x-node: &node
  # The image's user reads the nodes' keys as a member of your group. The authority's key stays yours alone.
  group_add: ["${CLUSTER_GROUP:?set it to the id of the group that may read the keys, as printed by id -g}"]
  # The directory: a file that is mounted by itself stays the old one when it is replaced.
  volumes: ["${CLUSTER_CERTS:-../certs}:/etc/kvorum:ro"]
  # With --ready it asks for nothing that is refused, which would stand in the audit trail.
  healthcheck:
    test: ["CMD", "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx64m",
           "-jar", "/app/kvorum.jar", "health", "--ready", "--server", "http://localhost:8080"]

x-settings: &settings
  KVORUM_TLS_MODE: required
  KVORUM_TLS_AUTHORITIES_FILE: /etc/kvorum/ca.pem
  KVORUM_ACCESS_ACCOUNTS_FILE: /etc/kvorum/accounts.json
  KVORUM_ACCESS_REFUSE_OPEN: "true"
  # A web page has no token, so these nodes serve any host name.
  KVORUM_HTTP_HOSTS: ""

services:
  node1:
    <<: *node
    environment:
      <<: *settings
      KVORUM_TLS_CERTIFICATE_FILE: /etc/kvorum/node1.pem
      KVORUM_TLS_KEY_FILE: /etc/kvorum/node1-key.pem

  node2:
    <<: *node
    environment:
      <<: *settings
      KVORUM_TLS_CERTIFICATE_FILE: /etc/kvorum/node2.pem
      KVORUM_TLS_KEY_FILE: /etc/kvorum/node2-key.pem

  node3:
    <<: *node
    environment:
      <<: *settings
      KVORUM_TLS_CERTIFICATE_FILE: /etc/kvorum/node3.pem
      KVORUM_TLS_KEY_FILE: /etc/kvorum/node3-key.pem
