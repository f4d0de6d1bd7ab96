# Alerting rules for Prometheus. The annotation "runbook" of each says where in this repository to read what to do.
#
#   rule_files: [alerts.yml]
#   scrape_configs:
#     - job_name: kvorum
#       static_configs: [{targets: ["kv1:8080", "kv2:8080", "kv3:8080"]}]
#
# Their tests: promtool test rules deploy/alerts.test.yml
#
# What clients do wrong sets none of them off. A restart may break every rule for a moment, so most wait some minutes.
#
# A dead node raises only KvorumNodeDown, or KvorumNodesMissing if its target has vanished. KvorumPeerUnreachable fires once for
# each running node that others cannot reach. If most nodes reach none of a zone's nodes, one KvorumNodeDown with a zone label replaces
# the alerts about them. It and KvorumNodesMissing carry all labels of the targets except instance and pod, so another label that differs
# between targets gives one alert for each value.
#
# For this, recording rules remember each target's kvorum_node_info. A dead node that Prometheus has never scraped, or that stayed down
# while Prometheus was stopped for an hour, raises KvorumPeerUnreachable too, and does not count as part of its zone. Do not give the
# targets labels named node or zone, which would replace those of the metrics.
groups:
  - name: kvorum
    rules:
      # The id and zone of each target. A node that is down reports nothing, so its last report stays while it is a member.
      - record: kvorum:node_info
        expr: >-
          group without () (
            kvorum_node_info
            or (
              last_over_time(kvorum:node_info[1h])
              unless on (namespace, service, node) kvorum_node_info
              and on (namespace, service, node) kvorum_peer_reachable
            )
          )

      # The nodes of each zone that has several, if most nodes can reach none of them. They share one alert.
      - record: kvorum:node_in_lost_zone
        expr: >-
          kvorum:node_info
          and on (namespace, service, zone) max by (namespace, service, zone) (
            kvorum:node_info{zone!=""} * on (namespace, service, node) group_left () avg by (namespace, service, node) (kvorum_peer_reachable)
          ) < 0.5
          and on (namespace, service, zone) count by (namespace, service, zone) (kvorum:node_info) > 1

      # One alert for a node, or for a whole zone. Here and below, "without" keeps the labels by which users route alerts.
      - alert: KvorumNodeDown
        expr: >-
          up{job="kvorum"} == 0 unless on (namespace, service, instance) kvorum:node_in_lost_zone
          or count without (instance, pod, node) (kvorum:node_in_lost_zone)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ with $labels.instance }}{{ . }} is not responding
            {{- else }}Zone {{ $labels.zone }} is down or cut off, with {{ $value }} nodes{{ end }}
          runbook: src/docs/operate/runbook.md#a-node-is-down

      # Service discovery drops a pod that has no address, so its "up" ends and never becomes 0. Each other node has a series
      # for every member, itself included.
      - alert: KvorumNodesMissing
        expr: >-
          group without (instance, pod) (up{job="kvorum"}) * on (namespace, service) group_left () (
            count by (namespace, service) (up{job="kvorum"} or on (namespace, service, instance) kvorum:node_in_lost_zone)
            < min by (namespace, service) (count by (namespace, service, instance) (kvorum_peer_reachable))
          )
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A cluster has more members than the {{ $value }} that Prometheus finds"
          runbook: src/docs/operate/runbook.md#nodes-have-vanished

      # One of several clusters is missed for a day, because it may have been removed on purpose. The last one is missed for good.
      - alert: KvorumClusterMissing
        expr: >-
          (group by (namespace, service) (last_over_time(up{job="kvorum"}[1d])) unless on (namespace, service) up{job="kvorum"})
          or on () group(absent(up{job="kvorum"}))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no nodes{{ with $labels.service }} of {{ . }}{{ end }}"
          runbook: src/docs/operate/runbook.md#nodes-have-vanished

      # How many nodes miss each peer, unless an alert above reports that peer. KvorumNodeSick covers all that an isolated node misses.
      - record: kvorum:nodes_missing_peer
        expr: >-
          count without (instance, pod) (
            kvorum_peer_reachable == 0
            unless on (namespace, service, instance) (kvorum_sick{reason="isolated"} == 1 or kvorum:node_in_lost_zone)
          )
          unless on (namespace, service, node) (
            kvorum:node_in_lost_zone
            or (kvorum:node_info and on (namespace, service, instance) up{job="kvorum"} == 0)
            or (
              (kvorum:node_info unless on (namespace, service, instance) up{job="kvorum"})
              and on (namespace, service) ALERTS{alertname="KvorumNodesMissing"}
            )
          )

      # One alert for each peer, with the labels of the peer's target if that is known.
      - alert: KvorumPeerUnreachable
        expr: >-
          kvorum:node_info * on (namespace, service, node) group_left () sum by (namespace, service, node) (kvorum:nodes_missing_peer)
          or on (namespace, service, node) kvorum:nodes_missing_peer
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} of the nodes cannot reach {{ $labels.node }}: see kvorum cluster status"
          runbook: src/docs/operate/runbook.md#a-node-cannot-reach-a-peer

      # The range keeps the alert on through a moment of health, and without the reason it outlasts a change from slow to hung.
      - alert: KvorumNodeSick
        expr: max without (reason) (max_over_time(kvorum_sick[2m])) == 1 unless on (namespace, service, instance) kvorum:node_in_lost_zone
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is isolated or full, or has a hung or slow disk: see kvorum cluster status"
          runbook: src/docs/operate/runbook.md#a-node-is-sick

      - alert: KvorumQuorumMissed
        expr: sum by (namespace, instance) (rate(kvorum_quorum_requests_total{result=~"unavailable|unknown"}[5m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Reads or writes through {{ $labels.instance }} cannot reach a quorum"
          runbook: src/docs/operate/runbook.md#requests-miss-their-quorum

      # Also what a node refuses before it asks any replica: not_ready, overloaded. But 501 is the client's mistake, a coding that no node knows.
      # A 507 has its own alerts: KvorumNodeSick for a full node, and KvorumQuotaUsedUp.
      # A batch has the status 200 when its items fail, and a 5xx only when it is refused as a whole.
      - alert: KvorumRequestsFail
        expr: >-
          sum by (namespace, instance) (
            rate(kvorum_http_requests_seconds_count{route="/kv/:key",status=~"5..",status!="501",status!="507"}[5m])
            or rate(kvorum_batch_items_seconds_count{status=~"5..",status!="501",status!="507"}[5m])
            or rate(kvorum_http_requests_seconds_count{route="/kv",method="POST",status=~"5..",status!="501",status!="507"}[5m])
          ) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} returns 5xx responses to clients"
          runbook: src/docs/operate/runbook.md#requests-fail-with-5xx

      # Clients refuse most of an overload themselves, so the node may see no failure.
      - alert: KvorumNodeOverloaded
        expr: max without (loop) (rate(kvorum_loop_overloaded_seconds_total[2m])) > 0.5
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has too little processor time for its requests"
          runbook: src/docs/operate/runbook.md#a-node-is-overloaded

      - alert: KvorumClockWrong
        expr: rate(kvorum_clock_skew_refused_total[5m]) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is rejecting timestamps: a clock is wrong"
          runbook: src/docs/operate/runbook.md#a-clock-is-wrong

      - alert: KvorumClockDiffers
        expr: kvorum_clock_wrong == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the other members' clocks"
          runbook: src/docs/operate/runbook.md#a-clock-is-wrong

      # A node finds its loss as it starts, before the first scrape: no rate would show it, and the count of a start before says
      # nothing about this one. So it is compared with that of the same process an hour ago, or with none; then the alarm ends.
      - alert: KvorumDataLost
        expr: >-
          kvorum_data_losses_total > (
            (kvorum_data_losses_total offset 1h and process_start_time_seconds == process_start_time_seconds offset 1h)
            or kvorum_data_losses_total * 0
          )
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost data"
          runbook: src/docs/operate/runbook.md#a-node-lost-data

      # Only where somebody is refused: a cluster without conditional writes needs no voters.
      - alert: KvorumVotersMissing
        expr: kvorum_voters_pending == 1 and increase(kvorum_voters_refusals_total[10m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is refusing conditional writes: see kvorum cluster status"
          runbook: src/docs/operate/runbook.md#conditional-writes-are-refused

      # This does not pass by itself, so it waits for no refusal. The rebuild of one node never raises it.
      - alert: KvorumVotersLost
        expr: kvorum_voters_lost == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.instance }} refuses conditional writes until its lost voters return or you run kvorum cluster confirm.
            Acknowledged locks, fencing tokens and counter updates may be lost
          runbook: src/docs/operate/runbook.md#voters-are-lost

      # How far each node has ever come with the pending change. A move that is called off starts over, and this stays.
      - record: kvorum:move_highest_share
        expr: >-
          max without (kind) (kvorum_task_done_ratio{kind="move"} >= 0 or kvorum:move_highest_share)
          and on (namespace, service) kvorum_move_pending == 1

      # Meanwhile no tombstone is purged, and a lone node that waits for a third still keeps the only copies. The hour begins anew
      # whenever some node gets further than before, because a large move takes hours.
      - alert: KvorumMoveUnfinished
        expr: >-
          kvorum_move_pending == 1
          unless on (namespace, service) changes(kvorum:move_highest_share[5m]) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has waited an hour for a layout change to finish: see kvorum cluster status"
          runbook: src/docs/operate/runbook.md#a-move-does-not-end

      # One alert for each kind of task. A node that is sick or misses a member is waiting for what the alerts above report.
      - alert: KvorumTaskStalled
        expr: >-
          max without (instance, pod) (
            kvorum_task_idle_seconds{kind=~"backup|restore"} >= 300
            or (kvorum_task_idle_seconds >= 300 unless on (namespace, service, instance) (kvorum_peer_reachable == 0 or kvorum_sick == 1))
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.kind }} task has made no progress for {{ $value | humanizeDuration }}: see kvorum cluster status"
          runbook: src/docs/operate/runbook.md#a-task-is-stalled

      - alert: KvorumValuesSetAside
        expr: kvorum_set_aside_keys > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has set aside values from outdated data: kvorum cluster status names the file"
          runbook: src/docs/operate/runbook.md#values-were-set-aside

      # One alert for the cluster, once tombstones take a twentieth of some node's room for records.
      - alert: KvorumPurgeHeldBack
        expr: >-
          max by (namespace, service) (
            kvorum_purge_held_back_bytes
            > 0.05 * (kvorum_record_memory_bytes + kvorum_record_memory_free_bytes or kvorum_table_bytes + kvorum_disk_free_bytes)
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Members that are down keep up to {{ $value | humanize1024 }}B of deleted keys on a node: start or remove them"
          runbook: src/docs/operate/runbook.md#deleted-or-expired-keys-still-take-memory

      - alert: KvorumSnapshotsFail
        expr: increase(kvorum_snapshots_total{result="failed"}[30m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write snapshots, so its write-ahead log is growing"
          runbook: src/docs/operate/runbook.md#snapshots-fail

      # Damage that remains is counted again in each pass, which can take a little over a day.
      - alert: KvorumFileCorrupt
        expr: increase(kvorum_scrub_errors_total[30h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found a corrupt file: its log says whether it needs a salvage"
          runbook: src/docs/operate/runbook.md#a-file-is-corrupt

      - alert: KvorumNodeHealed
        expr: time() - (kvorum_storage_last_healed_timestamp_seconds > 0) < 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has healed itself from corrupt files: check its disk"
          runbook: src/docs/operate/runbook.md#a-file-is-corrupt

      - alert: KvorumNodeCannotHeal
        expr: kvorum_storage_damaged == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs on corrupt files: the cluster's status says why it does not heal itself"
          runbook: src/docs/operate/runbook.md#a-file-is-corrupt

      # The timestamp is 0 until the first pass after a start has ended.
      - alert: KvorumScrubOverdue
        expr: time() - kvorum_scrub_last_completed_timestamp_seconds > 3 * 86400 and time() - process_start_time_seconds > 3 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not checked all its files for three days"
          runbook: src/docs/operate/runbook.md#a-file-is-corrupt

      # The records in memory are about as long as the next snapshot. A node with the disk engine has none, and warns when
      # its table cannot grow by another 15%.
      - alert: KvorumDiskLow
        expr: kvorum_disk_free_bytes < 2 * kvorum_disk_reserve_bytes + (kvorum_record_memory_bytes or 0.15 * kvorum_table_bytes)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of free disk space"
          runbook: src/docs/operate/runbook.md#the-disk-is-full

      - alert: KvorumMemoryLow
        expr: kvorum_record_memory_free_bytes < 0.15 * (kvorum_record_memory_bytes + kvorum_record_memory_free_bytes)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of memory left for records"
          runbook: src/docs/operate/runbook.md#memory-is-full

      - alert: KvorumQuotaLow
        expr: kvorum_quota_used_bytes / (kvorum_quota_limit_bytes > 0) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The prefix {{ $labels.prefix }} uses {{ $value | humanizePercentage }} of its quota on {{ $labels.instance }}"
          runbook: src/docs/operate/runbook.md#a-quota-is-used-up

      # Only a warning, because a cache may run at its quota all day. A quota of 0 forbids growth on purpose.
      - alert: KvorumQuotaUsedUp
        expr: kvorum_quota_full == 1 and kvorum_quota_limit_bytes > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The prefix {{ $labels.prefix }} has used up its quota on {{ $labels.instance }}, which refuses writes that grow it"
          runbook: src/docs/operate/runbook.md#a-quota-is-used-up

      - alert: KvorumCertificateExpires
        expr: kvorum_tls_expiring > 0
        labels: {severity: warning}
        annotations:
          summary: "A certificate in {{ $labels.file }} of {{ $labels.instance }} is about to expire"
          runbook: src/docs/operate/runbook.md#a-certificate-expires

      - alert: KvorumFilesStale
        expr: kvorum_files_stale > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reload a changed certificate, account or secret file: see its log"
          runbook: src/docs/operate/runbook.md#a-changed-file-is-not-loaded

      # For the daily deploy/kvorum-backup.timer, whose metric comes through node_exporter. If the metric vanishes, its last value counts
      # for a week. The chart has a rule of the same name for its CronJob.
      - alert: KvorumBackupTooOld
        expr: time() - last_over_time(kvorum_backup_last_success_timestamp_seconds[7d]) > 26 * 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} has had no backup in the last 26 hours"
          runbook: src/docs/operate/runbook.md#the-newest-backup-is-too-old
