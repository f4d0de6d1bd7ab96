# Turns on every part of deploy/chart that its defaults leave out.
replicas: 6
image: {repository: registry.example.com/kvorum, tag: "1.0", pullPolicy: Always}
imagePullSecrets: [{name: registry}]
fullnameOverride: store
clusterDomain: example.internal
port: 8443
config:
  limits: {diskReserveBytes: 5000000000}
  log: {format: json}
service: {type: LoadBalancer, annotations: {example.com/internal: "true"}}
storage: {engine: disk, size: 100Gi, className: fast}
zoneSpread: DoNotSchedule
tls: {enabled: true, dnsNames: [kv.example.com]}
accounts: {secretName: accounts}
clusterSecret: {secretName: cluster-secret}
serviceMonitor: {enabled: true, labels: {release: prometheus}}
prometheusRule: {enabled: true, labels: {release: prometheus}}
jobs: {podAnnotations: {sidecar.istio.io/inject: "false"}}
podAnnotations: {example.com/team: shop}
podLabels: {team: shop}
priorityClassName: stores
nodeSelector: {disk: ssd}
tolerations: [{key: stores, operator: Exists}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/arch, operator: In, values: [amd64]}]}]
extraEnv: [{name: JDK_JAVA_OPTIONS, value: -Xss512k}]
extraVolumes: [{name: jwks, configMap: {name: jwks}}]
extraVolumeMounts: [{name: jwks, mountPath: /etc/kvorum/jwks}]
serviceAccount: {name: store}
backup: {enabled: true, schedule: "*/30 1-5,23 * * 0", keep: 4, tokenKey: backup-token}
admissionPolicy: {enabled: true}
