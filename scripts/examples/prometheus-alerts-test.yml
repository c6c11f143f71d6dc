# promtool test rules scripts/examples/prometheus-alerts-test.yml
rule_files:
  - prometheus-alerts.yml
evaluation_interval: 10s
tests:
  - interval: 10s
    input_series:
      - {series: 'lockstep_primary{instance="a:9200"}', values: '1x6 0x20'}
      - {series: 'lockstep_primary{instance="b:9200"}', values: '1x6 0x20'}
      # the servers stop responding after the first minute, after a change of leader
      - {series: 'lockstep_info{instance="a:9200",cluster="c",leader="a"}', values: '_x2 1x2 stale'}
      - {series: 'lockstep_info{instance="a:9200",cluster="c",leader="b"}', values: '_x5 1x3 stale'}
      - {series: 'lockstep_info{instance="b:9200",cluster="c",leader="b"}', values: '1x6 stale'}
      # before it was configured it had the default name
      - {series: 'lockstep_info{instance="a:9200",cluster="my_wsrep_cluster",leader=""}', values: '1x1 stale'}
      # another, healthy cluster
      - {series: 'lockstep_primary{instance="z:9200"}', values: '1x40'}
      - {series: 'lockstep_info{instance="z:9200",cluster="other",leader="z"}', values: '1x40'}
      - {series: 'up{instance="b:9200",job="lockstep"}', values: '1x20 0x20'}
      - {series: 'lockstep_healthy{instance="a:9200"}', values: '1x30'}
      - {series: 'lockstep_up{instance="a:9200"}', values: '1x6 0x30'}
      - {series: 'lockstep_disabled{instance="a:9200"}', values: '0x40'}
      - {series: 'lockstep_donor{instance="a:9200"}', values: '0x40'}
      - {series: 'lockstep_flow_control_paused_seconds_total{instance="a:9200"}', values: '0+5x40'}
      - {series: 'lockstep_other_component{instance="a:9200"}', values: '0x8 1x10 0x40'}
    alert_rule_test:
      - {eval_time: 50s, alertname: LockstepNoPrimary, exp_alerts: []}
      - eval_time: 2m
        alertname: LockstepNoPrimary
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c}
            exp_annotations:
              summary: "Cluster c has lost quorum: there is no primary component, and statements get error 1047"
              description: "lockstep_waiting_for and the error logs name the missing nodes. Start them; see docs/operating/disaster-recovery.md if they are gone for good."
      - eval_time: 4m
        alertname: LockstepNodeNotServing
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:9200"}
            exp_annotations:
              summary: "a:9200 is out of rotation"
              description: "http://a:9200/health lists the reasons."
      - eval_time: 2m
        alertname: LockstepTwoComponents
        exp_alerts:
          - exp_labels: {severity: critical, instance: "a:9200"}
            exp_annotations:
              summary: "Split brain in the cluster of a:9200: it has two primary components, and the writes of one will be lost"
              description: "Stop client traffic to one side now, then follow docs/operating/disaster-recovery.md."
      - {eval_time: 2m, alertname: LockstepNothingSeen, exp_alerts: []}
      - {eval_time: 59m, alertname: LockstepNothingSeen, exp_alerts: [{exp_labels: {severity: critical}, exp_annotations: {summary: "No Lockstep health endpoint responds, so the cluster is not monitored"}}]}
      - eval_time: 5m
        alertname: LockstepTargetDown
        exp_alerts:
          - exp_labels: {severity: warning, instance: "b:9200", job: lockstep}
            exp_annotations:
              summary: "The health endpoint at b:9200 does not respond: check the machine and lockstep-health"
      - eval_time: 3m
        alertname: LockstepPaused
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:9200"}
            exp_annotations:
              summary: "Flow control pauses commits on a:9200 for 50% of the time"
              description: "lockstep_flow_control_asked_seconds_total names the slow node."
  - interval: 5m
    input_series:
      - {series: 'lockstep_info{instance="bad:9200",cluster="bad"}', values: "1x13"}
      - {series: 'lockstep_info{instance="good:9200",cluster="good"}', values: "1x13"}
      - {series: 'lockstep_info{instance="new:9200",cluster="new"}', values: "1x13"}
      - {series: 'lockstep_backup_interval_seconds{instance="new:9200"}', values: "86400x13"}
      - {series: 'lockstep_backup_age_seconds{instance="bad:9200"}', values: "140000x13"}
      - {series: 'lockstep_backup_age_seconds{instance="good:9200"}', values: "90000x13"}
      - {series: 'lockstep_backup_interval_seconds{instance="bad:9200"}', values: "86400x13"}
      - {series: 'lockstep_backup_interval_seconds{instance="good:9200"}', values: "86400x13"}
      - {series: 'lockstep_undo_window_seconds{instance="bad:9200"}', values: "60x13"}
      - {series: 'lockstep_undo_window_seconds{instance="good:9200"}', values: "60x13"}
      - {series: 'lockstep_log_first_seqno{instance="bad:9200"}', values: "1+1000x13"}
      - {series: 'lockstep_log_first_seqno{instance="good:9200"}', values: "1x13"}
    alert_rule_test:
      - eval_time: 1h
        alertname: LockstepBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning, cluster: new}
            exp_annotations:
              summary: "Backups of cluster new are set up, but none has been taken"
              description: "Check that lockstep-backup.timer runs, and see the journal of lockstep-backup.service."
      - eval_time: 1h
        alertname: LockstepUndoWindowShort
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bad}
            exp_annotations:
              summary: "Undo reaches back less than an hour in cluster bad"
              description: "Remove gcache.size, or give the write-set log more disk."
  - interval: 1m
    input_series:
      - {series: 'lockstep_info{instance="a:9200",cluster="c"}', values: "1x30"}
      - {series: 'lockstep_scrub_interval_seconds{instance="a:9200"}', values: "3600x30"}
      - {series: 'lockstep_scrub_equal_age_seconds{instance="a:9200"}', values: "10800x14 14400x15"}
    alert_rule_test:
      - {eval_time: 14m, alertname: LockstepScrubOverdue, exp_alerts: []}
      - eval_time: 28m
        alertname: LockstepScrubOverdue
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c}
            exp_annotations:
              summary: "The nodes of cluster c were last proved equal 4h 0m 0s ago"
              description: "lockstepctl status says why. If a pass takes that long, raise the scrub's --duty or --interval."
  - interval: 1m # one voter and a healthy replica
    input_series:
      - {series: 'lockstep_info{instance="v:9200",cluster="c",role="voter"}', values: "1x10"}
      - {series: 'lockstep_up{instance="v:9200"}', values: "1x10"}
      - {series: 'lockstep_info{instance="r:9200",cluster="c",role="replica"}', values: "1x10"}
      - {series: 'lockstep_healthy{instance="r:9200"}', values: "1x10"}
      - {series: 'lockstep_up{instance="r:9200"}', values: "0x10"}
      - {series: 'lockstep_disabled{instance="r:9200"}', values: "0x10"}
      - {series: 'lockstep_donor{instance="r:9200"}', values: "0x10"}
      - {series: 'lockstep_replica{instance="r:9200"}', values: "1x10"}
    alert_rule_test:
      - {eval_time: 8m, alertname: LockstepNodeNotServing, exp_alerts: []}
      - {eval_time: 8m, alertname: LockstepOneFailureFromTheEdge, exp_alerts: []}
  - interval: 1m # /data fills, and /steady is only large and mostly full
    input_series:
      - {series: 'lockstep_info{instance="a:9200",cluster="c"}', values: '1x30'}
      - {series: 'lockstep_disk_free_bytes{instance="a:9200",path="/data"}', values: '1500-1x30'}
      - {series: 'lockstep_disk_size_bytes{instance="a:9200",path="/data"}', values: '10000x30'}
      - {series: 'lockstep_disk_free_bytes{instance="a:9200",path="/steady"}', values: '300x30'}
      - {series: 'lockstep_disk_size_bytes{instance="a:9200",path="/steady"}', values: '10000x30'}
    alert_rule_test:
      - eval_time: 25m
        alertname: LockstepDiskFilling
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:9200", path: /data}
            exp_annotations:
              summary: "The disk of /data on a:9200 will be full within two days"
  - interval: 1m
    input_series:
      - {series: 'lockstep_info{instance="a:9200",cluster="c"}', values: '1x20'}
      - {series: 'lockstep_info{instance="b:9200",cluster="c"}', values: '1x20'}
      - {series: 'lockstep_info{instance="z:9200",cluster="other"}', values: '1x20'}
      # both nodes know of it
      - {series: 'lockstep_problem_info{instance="a:9200",code="refuses-connections",level="error",member="a",title="a refuses new connections",detail="raise max_connections"}', values: '1x3 stale'}
      - {series: 'lockstep_problem_info{instance="b:9200",code="refuses-connections",level="error",member="a",title="a refuses new connections",detail="raise max_connections"}', values: '1x3 stale'}
      # of the whole cluster, and its words change
      - {series: 'lockstep_problem_info{instance="z:9200",code="archive",level="warning",title="The archive is N s behind",detail="check it"}', values: '1x2 stale'}
      - {series: 'lockstep_problem_info{instance="z:9200",code="archive",level="warning",title="The archive is N min behind"}', values: '_x3 1x17'}
      - {series: 'lockstep_problem_info{instance="a:9200",code="drained",level="note",member="b",title="b is drained"}', values: '1x20'}
      - {series: 'lockstep_problem_info{instance="b:9200",code="no-answer",level="error",title="no answer"}', values: '_x5 1x15'}
      - {series: 'lockstep_server_answers{instance="b:9200"}', values: '1x4 0x15'}
    alert_rule_test:
      - {eval_time: 50s, alertname: LockstepError, exp_alerts: []}
      - eval_time: 2m
        alertname: LockstepError
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, member: a, code: refuses-connections, level: error}
            exp_annotations:
              summary: "Cluster c: a refuses new connections"
              description: "a refuses new connections: raise max_connections. lockstepctl status has the present figures."
      - {eval_time: 10m, alertname: LockstepError, exp_alerts: []}
      - eval_time: 10m
        alertname: LockstepNodeDown
        exp_alerts:
          - exp_labels: {severity: warning, instance: "b:9200"}
            exp_annotations:
              summary: "The MariaDB server at b:9200 does not respond: it is down, hung, receiving an SST or waiting for quorum"
      - {eval_time: 4m, alertname: LockstepWarning, exp_alerts: []}
      - eval_time: 6m
        alertname: LockstepWarning
        exp_alerts:
          - exp_labels: {severity: warning, cluster: other, code: archive, level: warning}
            exp_annotations:
              summary: "Cluster other: The archive is N min behind"
              description: "lockstepctl status has the present figures."
