# What sets the alarms off, and what does not: promtool test rules deploy/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a disk that is slow, hung and briefly healthy in turns raises one lasting alert, and a single stall none
    interval: 1m
    input_series:
      - series: kvorum_sick{job="kvorum", instance="kv1", reason="disk-slow"}
        values: 0 1 1 0 1 0 0 0 0 1 0x10
      - series: kvorum_sick{job="kvorum", instance="kv1", reason="disk-hung"}
        values: 0 0 0 0 0 1 1 1 0 0 0x10
      - series: kvorum_sick{job="kvorum", instance="kv2", reason="disk-hung"}
        values: 0 1 0x18
    alert_rule_test:
      - alertname: KvorumNodeSick
        eval_time: 4m
        exp_alerts: &sick
          - exp_labels: {severity: critical, job: kvorum, instance: kv1}
            exp_annotations:
              summary: "kv1 is isolated or full, or has a hung or slow disk: see kvorum cluster status"
              runbook: src/docs/operate/runbook.md#a-node-is-sick
      - {alertname: KvorumNodeSick, eval_time: 8m, exp_alerts: *sick}
      - {alertname: KvorumNodeSick, eval_time: 13m, exp_alerts: []}

  - name: a node that loses its disk, and loses it again a day later, raises the alarm both times, for an hour each
    interval: 1m
    input_series:
      # Away for 10 minutes, then another process whose first count is the loss already.
      - series: kvorum_data_losses_total{job="kvorum", instance="kv1"}
        values: 0x60 _x9 1x1500 _x9 1x200
      - series: process_start_time_seconds{job="kvorum", instance="kv1"}
        values: 100x60 _x9 4200x1500 _x9 94860x200
    alert_rule_test:
      - {alertname: KvorumDataLost, eval_time: 1h, exp_alerts: []}
      - alertname: KvorumDataLost
        eval_time: 72m
        exp_alerts: &lost
          - exp_labels: {severity: critical, job: kvorum, instance: kv1}
            exp_annotations:
              summary: kv1 has lost data
              runbook: src/docs/operate/runbook.md#a-node-lost-data
      - {alertname: KvorumDataLost, eval_time: 128m, exp_alerts: *lost}
      - {alertname: KvorumDataLost, eval_time: 132m, exp_alerts: []}
      - {alertname: KvorumDataLost, eval_time: 1570m, exp_alerts: []}
      - {alertname: KvorumDataLost, eval_time: 1582m, exp_alerts: *lost}
      - {alertname: KvorumDataLost, eval_time: 1645m, exp_alerts: []}

  - name: a loss that a running node hears of from the others raises it too, each time
    interval: 1m
    input_series:
      - series: kvorum_data_losses_total{job="kvorum", instance="kv1"}
        values: 0x90 1x90 2x90
      - series: process_start_time_seconds{job="kvorum", instance="kv1"}
        values: 100x270
    alert_rule_test:
      - {alertname: KvorumDataLost, eval_time: 90m, exp_alerts: []}
      - alertname: KvorumDataLost
        eval_time: 92m
        exp_alerts: &heard
          - exp_labels: {severity: critical, job: kvorum, instance: kv1}
            exp_annotations:
              summary: kv1 has lost data
              runbook: src/docs/operate/runbook.md#a-node-lost-data
      - {alertname: KvorumDataLost, eval_time: 160m, exp_alerts: []}
      - {alertname: KvorumDataLost, eval_time: 184m, exp_alerts: *heard}

  - name: a restart without a loss raises nothing
    interval: 1m
    input_series:
      - series: up{job="kvorum", instance="kv1"}
        values: 1x60 0 1x60
      - series: kvorum_data_losses_total{job="kvorum", instance="kv1"}
        values: 1x60 _ 0x60
      - series: process_start_time_seconds{job="kvorum", instance="kv1"}
        values: 100x60 _ 3700x60
      - series: kvorum_peer_reachable{job="kvorum", instance="kv2", node="node1"}
        values: 1x60 0 1x60
    alert_rule_test:
      - {alertname: KvorumDataLost, eval_time: 63m, exp_alerts: []}
      - {alertname: KvorumNodeDown, eval_time: 63m, exp_alerts: []}
      - {alertname: KvorumPeerUnreachable, eval_time: 67m, exp_alerts: []}

  - name: a node that stays away is missed, also if it has never reported its id
    interval: 1m
    input_series:
      - series: up{job="kvorum", instance="kv1"}
        values: 1x5 0x20
      - series: kvorum_peer_reachable{job="kvorum", instance="kv2", node="node1"}
        values: 1x5 0x20
    alert_rule_test:
      - alertname: KvorumNodeDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: kvorum, instance: kv1}
            exp_annotations:
              summary: kv1 is not responding
              runbook: src/docs/operate/runbook.md#a-node-is-down
      - alertname: KvorumPeerUnreachable
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, job: kvorum, node: node1}
            exp_annotations:
              summary: "1 of the nodes cannot reach node1: see kvorum cluster status"
              runbook: src/docs/operate/runbook.md#a-node-cannot-reach-a-peer

  - name: requests that cannot reach a quorum raise the alarm, what clients do wrong does not
    interval: 1m
    input_series:
      - series: kvorum_quorum_requests_total{job="kvorum", instance="kv1", kind="write", result="unavailable"}
        values: 0+10x20
      - series: kvorum_quorum_requests_total{job="kvorum", instance="kv2", kind="write", result="refused"}
        values: 0+10x20
      - series: kvorum_http_requests_seconds_count{job="kvorum", instance="kv1", route="/kv/:key", method="PUT", status="503"}
        values: 0+10x20
      - series: kvorum_http_requests_seconds_count{job="kvorum", instance="kv2", route="/kv/:key", method="PUT", status="400"}
        values: 0+10x20
      - series: kvorum_http_requests_seconds_count{job="kvorum", instance="kv2", route="/kv/:key", method="PUT", status="408"}
        values: 0+10x20
      - series: kvorum_http_requests_seconds_count{job="kvorum", instance="kv2", route="/kv/:key", method="PUT", status="499"}
        values: 0+10x20
      - series: kvorum_http_requests_seconds_count{job="kvorum", instance="kv2", route="/kv/:key", method="PUT", status="501"}
        values: 0+10x20
      - series: kvorum_http_requests_seconds_count{job="kvorum", instance="kv2", route="/kv/:key", method="PUT", status="507"}
        values: 0+10x20
    alert_rule_test:
      - alertname: KvorumQuorumMissed
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, instance: kv1}
            exp_annotations:
              summary: Reads or writes through kv1 cannot reach a quorum
              runbook: src/docs/operate/runbook.md#requests-miss-their-quorum
      - alertname: KvorumRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, instance: kv1}
            exp_annotations:
              summary: kv1 returns 5xx responses to clients
              runbook: src/docs/operate/runbook.md#requests-fail-with-5xx

  - name: a clock that is wrong, and snapshots that fail
    interval: 1m
    input_series:
      - series: kvorum_clock_skew_refused_total{job="kvorum", instance="kv1"}
        values: 0+5x20
      - series: kvorum_clock_skew_refused_total{job="kvorum", instance="kv2"}
        values: 5x20
      - series: kvorum_snapshots_total{job="kvorum", instance="kv1", result="failed"}
        values: 0x5 1x60
      - series: kvorum_snapshots_total{job="kvorum", instance="kv1", result="done"}
        values: 0+1x65
    alert_rule_test:
      - alertname: KvorumClockWrong
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, job: kvorum, instance: kv1}
            exp_annotations:
              summary: "kv1 is rejecting timestamps: a clock is wrong"
              runbook: src/docs/operate/runbook.md#a-clock-is-wrong
      - alertname: KvorumSnapshotsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: kvorum, instance: kv1, result: failed}
            exp_annotations:
              summary: "kv1 cannot write snapshots, so its write-ahead log is growing"
              runbook: src/docs/operate/runbook.md#snapshots-fail
      - {alertname: KvorumSnapshotsFail, eval_time: 45m, exp_alerts: []}

  - name: a corrupt file, and a scrub that has stopped, but not one that has just begun
    interval: 1m
    input_series:
      - {series: 'kvorum_scrub_errors_total{instance="kv1"}', values: 0x5 1x5}
      - {series: 'kvorum_scrub_errors_total{instance="kv2"}', values: 1x10}
      # The test's clock begins at 0, so earlier times are negative.
      - {series: 'kvorum_scrub_last_completed_timestamp_seconds{instance="kv1"}', values: -300000x10}
      - {series: 'kvorum_scrub_last_completed_timestamp_seconds{instance="kv2"}', values: -300000x10}
      - {series: 'kvorum_scrub_last_completed_timestamp_seconds{instance="kv3"}', values: -90000x10}
      - {series: 'process_start_time_seconds{instance="kv1"}', values: -400000x10}
      - {series: 'process_start_time_seconds{instance="kv2"}', values: 0x10}
      - {series: 'process_start_time_seconds{instance="kv3"}', values: -400000x10}
    alert_rule_test:
      - alertname: KvorumFileCorrupt
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: kv1}
            exp_annotations:
              summary: "kv1 has found a corrupt file: its log says whether it needs a salvage"
              runbook: src/docs/operate/runbook.md#a-file-is-corrupt
      - alertname: KvorumScrubOverdue
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: kv1}
            exp_annotations:
              summary: "kv1 has not checked all its files for three days"
              runbook: src/docs/operate/runbook.md#a-file-is-corrupt

  - name: a node that has healed itself within a day, and one that stays damaged
    interval: 5m
    input_series:
      - {series: 'kvorum_storage_last_healed_timestamp_seconds{instance="kv1"}', values: 0 300x300}
      - {series: 'kvorum_storage_last_healed_timestamp_seconds{instance="kv2"}', values: 0x300}
      - {series: 'kvorum_storage_damaged{instance="kv1"}', values: 1 0x5}
      - {series: 'kvorum_storage_damaged{instance="kv2"}', values: 1x5}
    alert_rule_test:
      - alertname: KvorumNodeHealed
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: kv1}
            exp_annotations:
              summary: "kv1 has healed itself from corrupt files: check its disk"
              runbook: src/docs/operate/runbook.md#a-file-is-corrupt
      - {alertname: KvorumNodeHealed, eval_time: 24h10m, exp_alerts: []}
      - {alertname: KvorumNodeCannotHeal, eval_time: 4m, exp_alerts: []}
      - alertname: KvorumNodeCannotHeal
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: kv2}
            exp_annotations:
              summary: "kv2 runs on corrupt files: the cluster's status says why it does not heal itself"
              runbook: src/docs/operate/runbook.md#a-file-is-corrupt

  - name: a clock that differs for longer than it takes to set all of them
    interval: 30s
    input_series:
      - series: kvorum_clock_wrong{job="kvorum", instance="kv1"}
        values: 0 1x10 0x10
      - series: kvorum_clock_wrong{job="kvorum", instance="kv2"}
        values: 0x5 1 0x15
    alert_rule_test:
      - alertname: KvorumClockDiffers
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, job: kvorum, instance: kv1}
            exp_annotations:
              summary: The clock of kv1 differs from the other members' clocks
              runbook: src/docs/operate/runbook.md#a-clock-is-wrong
      - {alertname: KvorumClockDiffers, eval_time: 8m, exp_alerts: []}

  - name: one loop that stays overloaded raises an alert, and pauses or a short burst none
    interval: 1m
    input_series:
      - {series: 'kvorum_loop_overloaded_seconds_total{instance="kv1", loop="home"}', values: 0+55x10 550x10}
      - {series: 'kvorum_loop_overloaded_seconds_total{instance="kv1", loop="front1"}', values: 0x20}
      - {series: 'kvorum_loop_overloaded_seconds_total{instance="kv2", loop="home"}', values: 0+6x6 96+6x12}
    alert_rule_test:
      - alertname: KvorumNodeOverloaded
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, instance: kv1}
            exp_annotations:
              summary: kv1 has too little processor time for its requests
              runbook: src/docs/operate/runbook.md#a-node-is-overloaded
      - {alertname: KvorumNodeOverloaded, eval_time: 14m, exp_alerts: []}

  - name: missing voters are told of only where conditional writes are refused
    interval: 1m
    input_series:
      - series: kvorum_voters_pending{job="kvorum", instance="kv1"}
        values: 1x10 0x10
      - series: kvorum_voters_pending{job="kvorum", instance="kv2"}
        values: 1x20
      - series: kvorum_voters_refusals_total{job="kvorum", instance="kv1"}
        values: 0+5x20
      - series: kvorum_voters_refusals_total{job="kvorum", instance="kv2"}
        values: 0x20
    alert_rule_test:
      - {alertname: KvorumVotersMissing, eval_time: 3m, exp_alerts: []}
      - alertname: KvorumVotersMissing
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: critical, job: kvorum, instance: kv1}
            exp_annotations:
              summary: "kv1 is refusing conditional writes: see kvorum cluster status"
              runbook: src/docs/operate/runbook.md#conditional-writes-are-refused
      - {alertname: KvorumVotersMissing, eval_time: 15m, exp_alerts: []}

  - name: lost voters are told of with the remedy and its price, and a rebuild is not
    interval: 1m
    input_series:
      - series: kvorum_voters_lost{job="kvorum", instance="kv1"}
        values: 1x5 0x5
      - series: kvorum_voters_lost{job="kvorum", instance="kv2"}
        values: 0x10
      - series: kvorum_voters_pending{job="kvorum", instance="kv2"}
        values: 1x10
    alert_rule_test:
      - alertname: KvorumVotersLost
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, job: kvorum, instance: kv1}
            exp_annotations:
              summary: >-
                kv1 refuses conditional writes until its lost voters return or you run kvorum cluster confirm.
                Acknowledged locks, fencing tokens and counter updates may be lost
              runbook: src/docs/operate/runbook.md#voters-are-lost
      - {alertname: KvorumVotersLost, eval_time: 8m, exp_alerts: []}

  - name: a disk and a memory that run out are told of before writes are refused
    interval: 1m
    input_series:
      - series: kvorum_disk_free_bytes{job="kvorum", instance="kv1"}
        values: 167772160x20
      - series: kvorum_disk_free_bytes{job="kvorum", instance="kv2"}
        values: 1073741824x20
      - series: kvorum_disk_reserve_bytes{job="kvorum", instance="kv1"}
        values: 33554432x20
      - series: kvorum_disk_reserve_bytes{job="kvorum", instance="kv2"}
        values: 33554432x20
      - series: kvorum_record_memory_bytes{job="kvorum", instance="kv1"}
        values: 134217728x20
      - series: kvorum_record_memory_bytes{job="kvorum", instance="kv2"}
        values: 134217728x20
      - series: kvorum_record_memory_free_bytes{job="kvorum", instance="kv1"}
        values: 10485760x20
      - series: kvorum_record_memory_free_bytes{job="kvorum", instance="kv2"}
        values: 134217728x20
      - series: kvorum_disk_free_bytes{job="kvorum", instance="on-disk"}
        values: 167772160x20
      - series: kvorum_disk_reserve_bytes{job="kvorum", instance="on-disk"}
        values: 33554432x20
      - series: kvorum_table_bytes{job="kvorum", instance="on-disk"}
        values: 1073741824x20
    alert_rule_test:
      - alertname: KvorumDiskLow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: kvorum, instance: on-disk}
            exp_annotations:
              summary: on-disk has 160MiB of free disk space
              runbook: src/docs/operate/runbook.md#the-disk-is-full
          - exp_labels: {severity: warning, job: kvorum, instance: kv1}
            exp_annotations:
              summary: kv1 has 160MiB of free disk space
              runbook: src/docs/operate/runbook.md#the-disk-is-full
      - alertname: KvorumMemoryLow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: kvorum, instance: kv1}
            exp_annotations:
              summary: kv1 has 10MiB of memory left for records
              runbook: src/docs/operate/runbook.md#memory-is-full

  - name: a certificate near its end is told of, and so is a changed file that stays unused
    interval: 1m
    input_series:
      - series: kvorum_tls_expiring{job="kvorum", instance="kv1", file="tls.certificateFile"}
        values: 0x5 1x14
      - series: kvorum_tls_expiring{job="kvorum", instance="kv1", file="tls.authoritiesFile"}
        values: 0x20
      - series: kvorum_tls_expiring{job="kvorum", instance="kv2", file="tls.certificateFile"}
        values: 0x9 1x10
      - series: kvorum_files_stale{job="kvorum", instance="kv1"}
        values: 1x20
      - series: kvorum_files_stale{job="kvorum", instance="kv2"}
        values: 0x8 1x2 0x8
    alert_rule_test:
      - alertname: KvorumCertificateExpires
        eval_time: 4m
        exp_alerts: []
      - alertname: KvorumCertificateExpires
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, job: kvorum, instance: kv1, file: tls.certificateFile}
            exp_annotations:
              summary: A certificate in tls.certificateFile of kv1 is about to expire
              runbook: src/docs/operate/runbook.md#a-certificate-expires
      - alertname: KvorumCertificateExpires
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, job: kvorum, instance: kv1, file: tls.certificateFile}
            exp_annotations:
              summary: A certificate in tls.certificateFile of kv1 is about to expire
              runbook: src/docs/operate/runbook.md#a-certificate-expires
          - exp_labels: {severity: warning, job: kvorum, instance: kv2, file: tls.certificateFile}
            exp_annotations:
              summary: A certificate in tls.certificateFile of kv2 is about to expire
              runbook: src/docs/operate/runbook.md#a-certificate-expires
      - alertname: KvorumFilesStale
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: kvorum, instance: kv1}
            exp_annotations:
              summary: "kv1 cannot reload a changed certificate, account or secret file: see its log"
              runbook: src/docs/operate/runbook.md#a-changed-file-is-not-loaded

  - name: set-aside values raise an alert until their file is deleted
    interval: 1m
    input_series:
      - {series: 'kvorum_set_aside_keys{job="kvorum", instance="kv1"}', values: 0x4 3x9 0x5}
    alert_rule_test:
      - {alertname: KvorumValuesSetAside, eval_time: 3m, exp_alerts: []}
      - alertname: KvorumValuesSetAside
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: kvorum, instance: kv1}
            exp_annotations:
              summary: "kv1 has set aside values from outdated data: kvorum cluster status names the file"
              runbook: src/docs/operate/runbook.md#values-were-set-aside
      - {alertname: KvorumValuesSetAside, eval_time: 18m, exp_alerts: []}

  - name: tombstones that a dead member holds back raise one alert at a twentieth of a node's memory or disk
    interval: 1m
    input_series:
      - {series: 'kvorum_purge_held_back_bytes{job="kvorum", instance="kv1"}', values: 1024x19 8192x19 0x40}
      - {series: 'kvorum_purge_held_back_bytes{job="kvorum", instance="kv2"}', values: 1024x19 7168x19 0x40}
      - {series: 'kvorum_purge_held_back_bytes{job="kvorum", instance="kv3"}', values: 8192x49 65536x30}
      - {series: 'kvorum_record_memory_bytes{job="kvorum", instance="kv1"}', values: 30000x80}
      - {series: 'kvorum_record_memory_free_bytes{job="kvorum", instance="kv1"}', values: 70000x80}
      - {series: 'kvorum_record_memory_bytes{job="kvorum", instance="kv2"}', values: 30000x80}
      - {series: 'kvorum_record_memory_free_bytes{job="kvorum", instance="kv2"}', values: 70000x80}
      - {series: 'kvorum_table_bytes{job="kvorum", instance="kv3"}', values: 300000x80}
      - {series: 'kvorum_disk_free_bytes{job="kvorum", instance="kv3"}', values: 700000x80}
    alert_rule_test:
      - {alertname: KvorumPurgeHeldBack, eval_time: 18m, exp_alerts: []}
      - alertname: KvorumPurgeHeldBack
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "Members that are down keep up to 8kiB of deleted keys on a node: start or remove them"
              runbook: src/docs/operate/runbook.md#deleted-or-expired-keys-still-take-memory
      - {alertname: KvorumPurgeHeldBack, eval_time: 45m, exp_alerts: []}
      - alertname: KvorumPurgeHeldBack
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "Members that are down keep up to 64kiB of deleted keys on a node: start or remove them"
              runbook: src/docs/operate/runbook.md#deleted-or-expired-keys-still-take-memory

  - name: a move that takes half an hour raises nothing, and one that takes over an hour does until it ends
    interval: 1m
    input_series:
      - series: kvorum_move_pending{job="kvorum", instance="kv1"}
        values: 1x30 0x9 1x79 0x10
    alert_rule_test:
      - {alertname: KvorumMoveUnfinished, eval_time: 30m, exp_alerts: []}
      - {alertname: KvorumMoveUnfinished, eval_time: 95m, exp_alerts: []}
      - alertname: KvorumMoveUnfinished
        eval_time: 105m
        exp_alerts:
          - exp_labels: {severity: warning, job: kvorum, instance: kv1}
            exp_annotations:
              summary: "kv1 has waited an hour for a layout change to finish: see kvorum cluster status"
              runbook: src/docs/operate/runbook.md#a-move-does-not-end
      - {alertname: KvorumMoveUnfinished, eval_time: 125m, exp_alerts: []}

  - name: a move that copies keys for hours raises nothing, and its hour begins when it stalls
    interval: 1m
    input_series:
      - {series: 'kvorum_move_pending{instance="kv1"}', values: 1x200}
      - {series: 'kvorum_task_running{instance="kv4", kind="move"}', values: 1x200}
      - {series: 'kvorum_task_idle_seconds{instance="kv4", kind="move"}', values: 0x119 0+60x80}
      - {series: 'kvorum_task_done_ratio{instance="kv4", kind="move"}', values: 0+0.005x119 0.6x80}
    alert_rule_test:
      - {alertname: KvorumTaskStalled, eval_time: 120m, exp_alerts: []}
      - {alertname: KvorumMoveUnfinished, eval_time: 180m, exp_alerts: []}
      - alertname: KvorumMoveUnfinished
        eval_time: 190m
        exp_alerts:
          - exp_labels: {severity: warning, instance: kv1}
            exp_annotations:
              summary: "kv1 has waited an hour for a layout change to finish: see kvorum cluster status"
              runbook: src/docs/operate/runbook.md#a-move-does-not-end

  - name: a move that starts over again and again raises the alert, and the next move is not measured against it
    interval: 1m
    input_series:
      - {series: 'kvorum_move_pending{instance="kv1"}', values: 1x104 0x4 1x90}
      - {series: 'kvorum_task_running{instance="kv4", kind="move"}', values: 1x19 0 1x19 0 1x19 0 1x19 0 1x19 0x5 1x90}
      - {series: 'kvorum_task_idle_seconds{instance="kv4", kind="move"}', values: 0x200}
      - series: kvorum_task_done_ratio{instance="kv4", kind="move"}
        values: 0+0.04x19 NaN 0+0.04x19 NaN 0+0.04x19 NaN 0+0.04x19 NaN 0+0.04x19 NaN NaN NaN NaN NaN NaN 0+0.005x90
    alert_rule_test:
      - {alertname: KvorumMoveUnfinished, eval_time: 75m, exp_alerts: []}
      - alertname: KvorumMoveUnfinished
        eval_time: 90m
        exp_alerts:
          - exp_labels: {severity: warning, instance: kv1}
            exp_annotations:
              summary: "kv1 has waited an hour for a layout change to finish: see kvorum cluster status"
              runbook: src/docs/operate/runbook.md#a-move-does-not-end
      - {alertname: KvorumMoveUnfinished, eval_time: 195m, exp_alerts: []}

  - name: stalled tasks of a kind share an alert, unless their node is sick or waits for a dead member, which a backup does not
    interval: 1m
    input_series:
      - {series: 'kvorum_task_idle_seconds{instance="kv1", kind="cleanup"}', values: 0+60x14 0x5}
      - {series: 'kvorum_task_idle_seconds{instance="kv2", kind="cleanup"}', values: 0 0+60x13 0x5}
      - {series: 'kvorum_peer_reachable{instance="kv1", node="kv2"}', values: 1x20}
      - {series: 'kvorum_task_idle_seconds{instance="kv3", kind="transfer"}', values: 0+60x20}
      - {series: 'kvorum_task_idle_seconds{instance="kv3", kind="backup"}', values: 0+60x14 0x5}
      - {series: 'kvorum_peer_reachable{instance="kv3", node="kv5"}', values: 0x20}
      - {series: 'kvorum_task_idle_seconds{instance="kv4", kind="rebuild"}', values: 0+60x20}
      - {series: 'kvorum_sick{instance="kv4", reason="disk-full"}', values: 1x20}
    alert_rule_test:
      - {alertname: KvorumTaskStalled, eval_time: 9m, exp_alerts: []}
      - alertname: KvorumTaskStalled
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, kind: cleanup}
            exp_annotations:
              summary: "The cleanup task has made no progress for 12m 0s: see kvorum cluster status"
              runbook: src/docs/operate/runbook.md#a-task-is-stalled
          - exp_labels: {severity: warning, kind: backup}
            exp_annotations:
              summary: "The backup task has made no progress for 12m 0s: see kvorum cluster status"
              runbook: src/docs/operate/runbook.md#a-task-is-stalled
      - {alertname: KvorumTaskStalled, eval_time: 16m, exp_alerts: []}

  - name: a member that vanishes is missed, and one that was scaled away is not
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", service="lost", instance="kv1"}', values: 1x30}
      - {series: 'up{job="kvorum", service="lost", instance="kv2"}', values: 1x9 stale}
      - {series: 'kvorum_peer_reachable{service="lost", instance="kv1", node="kv1"}', values: 1x30}
      - {series: 'kvorum_peer_reachable{service="lost", instance="kv1", node="kv2"}', values: 1x30}
      - {series: 'up{job="kvorum", service="scaled", instance="kv1"}', values: 1x30}
      - {series: 'up{job="kvorum", service="scaled", instance="kv2"}', values: 1x9 stale}
      - {series: 'kvorum_peer_reachable{service="scaled", instance="kv1", node="kv1"}', values: 1x30}
      - {series: 'kvorum_peer_reachable{service="scaled", instance="kv1", node="kv2"}', values: 1x9 stale}
    alert_rule_test:
      - {alertname: KvorumNodesMissing, eval_time: 14m, exp_alerts: []}
      - {alertname: KvorumClusterMissing, eval_time: 20m, exp_alerts: []}
      - alertname: KvorumNodesMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: kvorum, service: lost}
            exp_annotations:
              summary: A cluster has more members than the 1 that Prometheus finds
              runbook: src/docs/operate/runbook.md#nodes-have-vanished

  - name: a Prometheus without any node says so, and a cluster that vanishes is missed although another runs
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", namespace="shop", service="kv", instance="kv-0"}', values: _x5 1x5 stale}
      - {series: 'up{job="kvorum", namespace="blog", service="kv", instance="kv-0"}', values: _x5 1x30}
    alert_rule_test:
      - alertname: KvorumClusterMissing
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: Prometheus finds no nodes, runbook: "src/docs/operate/runbook.md#nodes-have-vanished"}
      - {alertname: KvorumClusterMissing, eval_time: 12m, exp_alerts: []}
      - alertname: KvorumClusterMissing
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, service: kv}
            exp_annotations: {summary: Prometheus finds no nodes of kv, runbook: "src/docs/operate/runbook.md#nodes-have-vanished"}

  - name: a quota is nearly used up, another has room, and a third forbids all growth
    interval: 1m
    input_series:
      - {series: 'kvorum_quota_used_bytes{instance="kv1", prefix="cache:"}', values: 950x20}
      - {series: 'kvorum_quota_limit_bytes{instance="kv1", prefix="cache:"}', values: 1000x20}
      - {series: 'kvorum_quota_used_bytes{instance="kv1", prefix="logs/"}', values: 850x20}
      - {series: 'kvorum_quota_limit_bytes{instance="kv1", prefix="logs/"}', values: 1000x20}
      - {series: 'kvorum_quota_used_bytes{instance="kv1", prefix="old/"}', values: 850x20}
      - {series: 'kvorum_quota_limit_bytes{instance="kv1", prefix="old/"}', values: 0x20}
    alert_rule_test:
      - {alertname: KvorumQuotaLow, eval_time: 5m, exp_alerts: []}
      - alertname: KvorumQuotaLow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: kv1, prefix: "cache:"}
            exp_annotations:
              summary: "The prefix cache: uses 95% of its quota on kv1"
              runbook: src/docs/operate/runbook.md#a-quota-is-used-up

  - name: a quota is used up for a while, another has room, and a third forbids all growth
    interval: 1m
    input_series:
      - {series: 'kvorum_quota_full{instance="kv1", prefix="cache:"}', values: 0 1 1 1 0}
      - {series: 'kvorum_quota_limit_bytes{instance="kv1", prefix="cache:"}', values: 1000x4}
      - {series: 'kvorum_quota_full{instance="kv1", prefix="logs/"}', values: 0x4}
      - {series: 'kvorum_quota_limit_bytes{instance="kv1", prefix="logs/"}', values: 1000x4}
      - {series: 'kvorum_quota_full{instance="kv1", prefix="old/"}', values: 1x4}
      - {series: 'kvorum_quota_limit_bytes{instance="kv1", prefix="old/"}', values: 0x4}
    alert_rule_test:
      - {alertname: KvorumQuotaUsedUp, eval_time: 1m, exp_alerts: []}
      - alertname: KvorumQuotaUsedUp
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, instance: kv1, prefix: "cache:"}
            exp_annotations:
              summary: "The prefix cache: has used up its quota on kv1, which refuses writes that grow it"
              runbook: src/docs/operate/runbook.md#a-quota-is-used-up
      - {alertname: KvorumQuotaUsedUp, eval_time: 4m, exp_alerts: []}

  - name: failed items of batches raise the alarm, and so do refused batches, but not mistakes of clients or a quota
    interval: 1m
    input_series:
      - {series: 'kvorum_http_requests_seconds_count{instance="kv1", route="/kv", method="POST", status="200"}', values: 0+1x20}
      - {series: 'kvorum_batch_items_seconds_count{instance="kv1", method="PUT", status="504"}', values: 0+10x20}
      - {series: 'kvorum_http_requests_seconds_count{instance="kv2", route="/kv", method="POST", status="503"}', values: 0+1x20}
      - {series: 'kvorum_http_requests_seconds_count{instance="kv3", route="/kv", method="POST", status="501"}', values: 0+1x20}
      - {series: 'kvorum_batch_items_seconds_count{instance="kv3", method="PUT", status="412"}', values: 0+10x20}
      - {series: 'kvorum_batch_items_seconds_count{instance="kv3", method="PUT", status="499"}', values: 0+10x20}
      - {series: 'kvorum_batch_items_seconds_count{instance="kv3", method="PUT", status="507"}', values: 0+10x20}
    alert_rule_test:
      - alertname: KvorumRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, instance: kv1}
            exp_annotations:
              summary: kv1 returns 5xx responses to clients
              runbook: src/docs/operate/runbook.md#requests-fail-with-5xx
          - exp_labels: {severity: critical, instance: kv2}
            exp_annotations:
              summary: kv2 returns 5xx responses to clients
              runbook: src/docs/operate/runbook.md#requests-fail-with-5xx

  - name: a backup grows too old, even after its machine has vanished
    interval: 1m
    input_series:
      # The test's clock begins at 0, so this backup is 25 hours old.
      - {series: 'kvorum_backup_last_success_timestamp_seconds{instance="kv1", directory="/old"}', values: -90000 stale}
      - {series: 'kvorum_backup_last_success_timestamp_seconds{instance="kv1", directory="/new"}', values: -90000 60x90}
    alert_rule_test:
      - {alertname: KvorumBackupTooOld, eval_time: 1h, exp_alerts: []}
      - alertname: KvorumBackupTooOld
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, instance: kv1, directory: /old}
            exp_annotations:
              summary: /old on kv1 has had no backup in the last 26 hours
              runbook: src/docs/operate/runbook.md#the-newest-backup-is-too-old
