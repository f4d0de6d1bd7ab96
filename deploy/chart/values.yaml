# The manual's page operate/kubernetes.md explains installing, scaling and securing.
#
# To use this as a subchart, add it to your dependencies with a repository such as "file://../kvorum/deploy/chart", and optionally with
# the condition kvorum.enabled. A second cluster in the same release needs an alias and a nameSuffix. With only fullnameOverride, each
# service would select both clusters' pods.

# 1, or 3 and more. Change it by `helm upgrade`, which moves the keys first. `kubectl scale` only stops pods.
# A single node is unavailable during restarts.
replicas: 3

# There is no public image: deploy/Dockerfile makes one for your registry.
image:
  repository: kvorum
  # Empty for the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The next four values determine node ids and addresses, so never change them.
# The StatefulSet's name and that of the service for clients. Empty to derive it from the release. Node ids are made of it.
fullnameOverride: ""
# Goes after the release's name, in names and selectors. A parent chart with two clusters gives each its own.
nameSuffix: ""
clusterDomain: cluster.local
port: 8080

# Kvorum's settings, in the shape of its configuration file. A change restarts the pods, one after the other, except for storage.quotas
# and tasks.maxBytesPerSecond. Those two apply once Kubernetes has updated the mounted file. storage.salvage restarts no pod either.
config: {}
#  quorum: {timeoutMs: 1000}
#  log: {format: json, requests: errors}
#  storage: {salvage: [kvorum-1]}   # for a damaged pod that cannot heal itself; see the runbook

service:
  type: ClusterIP
  annotations: {}

# Records in memory may take about two thirds of a limit of 1Gi or more. 1Gi holds 3.8 million keys with values of 100 bytes.
resources:
  # The request for memory follows the limit, because a node plans with all of it. That for CPU never exceeds its limit.
  requests: {cpu: 500m}
  limits: {memory: 1Gi}

# One volume for each pod. It outlives scaling down and `helm uninstall`. The manual says how to grow it.
storage:
  # Where the records are kept: memory, or disk for more data than memory. After a change, each pod converts its data as it restarts.
  engine: memory
  # With the disk engine, this limits the data: allow twice a node's records, plus 1Gi.
  size: 10Gi
  # Empty for the default class.
  className: ""

# DoNotSchedule insists on an even spread over zones, and so needs machines that have a zone.
zoneSpread: ScheduleAnyway

tls:
  enabled: false
  # A cert-manager issuer that signs for this cluster alone, such as {name: kv-ca, kind: Issuer}. Empty to have a CA made.
  # It must populate ca.crt. If it also signs for others, set clusterSecret.secretName, so that they cannot join.
  issuerRef: {}
  # Further names by which clients call, such as that of a load balancer.
  dnsNames: []
  # Instead of cert-manager: a secret with tls.crt, tls.key and ca.crt. The certificate needs the common name kvorum-node, serverAuth
  # and clientAuth. For the release kv, its hosts are *.kv-kvorum-nodes.NAMESPACE.svc.cluster.local and kv-kvorum.NAMESPACE.svc.cluster.local.
  secretName: ""

# Required, unless you let in everyone who can reach the pods with config.access.refuseOpen=false.
accounts:
  # A secret with accounts.json, with admin-token for the jobs that scale, and with monitor-token for the ServiceMonitor.
  secretName: ""

clusterSecret:
  # A secret with cluster.secret, by which nodes know each other. Accounts without TLS need it.
  secretName: ""

# Both need the Prometheus Operator. The labels are those by which your Prometheus selects them.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
# With serviceMonitor, KvorumPodsMissing fires after five minutes with fewer pods than replicas, unless a shared alert reports them.
prometheusRule:
  enabled: false
  labels: {}
  # Whether to include the alarms that cover all clusters of a Prometheus. One release is enough for those.
  shared: true

# A CronJob that writes backups to a volume, which outlives `helm uninstall`.
backup:
  enabled: false
  # In UTC: five fields with numbers, or @hourly, @daily, @weekly or @monthly.
  schedule: "0 2 * * *"
  # How many backups stay. The volume needs room for one more.
  keep: 7
  # With gzip. The job then needs more processor time.
  compress: false
  # When prometheusRule raises an alarm. By default two hours after the day, week, month or year in which the schedule repeats.
  # maxAgeHours: 26
  storage:
    size: 20Gi
    # Empty for that of the nodes.
    className: ""
  # Instead of storage: a PersistentVolumeClaim of your own.
  existingClaim: ""
  # The key in accounts.secretName of a token that may read all keys.
  tokenKey: admin-token
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}

# The jobs that change the members when replicas changes. Each rendering gives the members job a new name, so that a return to an earlier
# size needs no pruning. It deletes itself an hour after it ends, and Argo CD runs it as a hook.
jobs:
  # False leaves out the hook that moves the keys before replicas falls. Helm then stops pods whatever keys they hold.
  scaleDown: true
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 384Mi}
  # Also for the pods of backups.
  podAnnotations: {}

# `helm upgrade` refuses to restart ready pods while another is down. For a repair, OnDelete applies a change only to pods that you delete.
updateStrategy: RollingUpdate

admissionPolicy:
  # Pauses every update while a pod is down: also a rollback, one by Argo CD or kubectl, and one that is already under way.
  # Kubernetes itself does not check the pods that are still to be updated, unless its MaxUnavailableStatefulSet feature is on.
  # Recommended, but whoever installs the chart must then be allowed to create cluster-wide ValidatingAdmissionPolicies.
  enabled: false

# How long a pod goes on serving after its deletion, until no service sends new clients to it.
preStopSeconds: 5
# By default preStopSeconds, quorum.maxTimeoutMs and 25 seconds for a snapshot together, and at least 60.
# terminationGracePeriodSeconds: 60

serviceAccount:
  # An existing service account for nodes and jobs, which needs no permissions. Empty for the namespace's default.
  name: ""

# The image's user. The jobs run with it too. On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
# Empty to prefer a machine of its own for each pod.
affinity: {}
# The JVM gets the memory limit through -XX:MaxRAM. Override that with JAVA_TOOL_OPTIONS or JDK_JAVA_OPTIONS, and a flag of jvm.options
# with _JAVA_OPTIONS.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
