# The alarms of one release, as .ci/chart renders them from chart-values.yaml: six nodes, and a backup each week.
rule_files: [rules.yml]
evaluation_interval: 1m

tests:
  - name: pods are missed when one is gone, and when all are
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", namespace="shop", service="store-nodes", instance="store-0"}', values: 1x20 stale}
      - {series: 'up{job="kvorum", namespace="shop", service="store-nodes", instance="store-1"}', values: 1x20 stale}
      - {series: 'up{job="kvorum", namespace="shop", service="store-nodes", instance="store-2"}', values: 1x20 stale}
      - {series: 'up{job="kvorum", namespace="shop", service="store-nodes", instance="store-3"}', values: 1x20 stale}
      - {series: 'up{job="kvorum", namespace="shop", service="store-nodes", instance="store-4"}', values: 1x20 stale}
      - {series: 'up{job="kvorum", namespace="shop", service="store-nodes", instance="store-5"}', values: 1x10 stale}
    promql_expr_test:
      - {expr: &pods 'count(ALERTS{alertname="KvorumPodsMissing", alertstate="firing"})', eval_time: 14m, exp_samples: []}
      - {expr: *pods, eval_time: 18m, exp_samples: &fires [{labels: "{}", value: 1}]}
      - {expr: *pods, eval_time: 40m, exp_samples: *fires}

  - name: a corrupt file raises an alert
    interval: 1m
    input_series:
      - {series: 'kvorum_scrub_errors_total{namespace="shop", service="store-nodes", instance="store-0"}', values: 0x5 1x5}
    promql_expr_test:
      - {expr: &corrupt 'count(ALERTS{alertname="KvorumFileCorrupt", alertstate="firing"})', eval_time: 4m, exp_samples: []}
      - {expr: *corrupt, eval_time: 8m, exp_samples: *fires}

  - name: a member whose pod is gone raises one alert
    interval: 1m
    input_series:
      - {series: 'up{job="kvorum", namespace="shop", service="store-nodes", instance="store-0"}', values: 1x20}
      - {series: 'kvorum_peer_reachable{namespace="shop", service="store-nodes", instance="store-0", node="store-0"}', values: 1x20}
      - {series: 'kvorum_peer_reachable{namespace="shop", service="store-nodes", instance="store-0", node="store-1"}', values: 0x20}
      - {series: 'kvorum_node_info{namespace="shop", service="store-nodes", instance="store-1", node="store-1"}', values: 1 stale}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 15m
        exp_samples: [{labels: '{alertname="KvorumNodesMissing"}', value: 1}]

  - name: a CronJob that has not succeeded in 170 hours raises the alarm, and its next backup ends it
    interval: 1m
    input_series:
      # The test's clock begins at 0, so the CronJob is 169 hours old.
      - {series: 'kube_cronjob_created{namespace="shop", cronjob="store-backup"}', values: -608400x100}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="shop", cronjob="store-backup"}', values: _x90 5400x10}
    promql_expr_test:
      - {expr: &backup 'count(ALERTS{alertname="KvorumBackupTooOld", alertstate="firing"})', eval_time: 1h, exp_samples: []}
      - {expr: *backup, eval_time: 80m, exp_samples: *fires}
      - {expr: *backup, eval_time: 95m, exp_samples: []}
