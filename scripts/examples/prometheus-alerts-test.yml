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
      - {series: 'lockstep_flow_control_left{instance="a:9200"}', values: '0x5 1x40'}
      - {series: 'lockstep_server_answers{instance="a:9200"}', values: '1x30'}
      - {series: 'lockstep_up{instance="a:9200"}', values: '1x6 0x30'}
      - {series: 'lockstep_disabled{instance="a:9200"}', values: '0x40'}
      - {series: 'lockstep_donor{instance="a:9200"}', values: '0x40'}
      - {series: 'lockstep_flow_control_paused_seconds_total{instance="a:9200"}', values: '0+5x40'}
      - {series: 'lockstep_log_disk_full{instance="a:9200"}', values: '0x10 1x20'}
      - {series: 'lockstep_other_component{instance="a:9200"}', values: '0x8 1x10 0x40'}
      - {series: 'lockstep_ordered_seqno{instance="a:9200"}', values: '0+5000x40'}
      - {series: 'lockstep_last_committed_seqno{instance="a:9200"}', values: '0+100x40'}
      - {series: 'lockstep_certificate_days{instance="a:9200"}', values: '14.1x10 13.9x20'}
      # a cluster that remembers its members: r2 is missing, and r3 was removed
      - {series: 'lockstep_primary{instance="r1:9200"}', values: '1x90'}
      - {series: 'lockstep_info{instance="r1:9200",cluster="remembers",leader="r1"}', values: '1x90'}
      - {series: 'lockstep_expected_size{instance="r1:9200"}', values: '3x30 2x60'}
      - {series: 'lockstep_member_missing{instance="r1:9200",member="r2"}', values: '1x90'}
      # a full outage is LockstepNoPrimary
      - {series: 'lockstep_primary{instance="o1:9200"}', values: '1x30 0x60'}
      - {series: 'lockstep_info{instance="o1:9200",cluster="out",leader="o1"}', values: '1x90'}
    alert_rule_test:
      - eval_time: 12m
        alertname: LockstepNodeMissing
        exp_alerts:
          - exp_labels: {severity: warning, cluster: remembers, member: r2}
            exp_annotations:
              summary: "r2 is missing from cluster remembers"
              description: "lockstepctl status says why, and what to do."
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
      - eval_time: 6m
        alertname: LockstepLeftFlowControl
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:9200"}
            exp_annotations:
              summary: "a:9200 applies too slowly: it has left flow control, is out of rotation and is not catching up"
      - eval_time: 3m
        alertname: LockstepPaused
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:9200"}
            exp_annotations:
              summary: "Flow control pauses commits on a:9200 for 50% of the time"
              description: "lockstep_flow_control_asked_seconds_total names the slow node."
      - eval_time: 3m
        alertname: LockstepLogDiskFull
        exp_alerts:
          - exp_labels: {severity: critical, instance: "a:9200"}
            exp_annotations:
              summary: "The disk of the write-set log of a:9200 is nearly full: commits wait until you free space"
      - {eval_time: 1m, alertname: LockstepCertificateExpires, exp_alerts: []}
      - eval_time: 3m
        alertname: LockstepCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:9200"}
            exp_annotations:
              summary: "The certificate of a:9200, or of one of its issuers, expires in 14 days"
              description: "After that, other nodes cannot reconnect to it. Replace the files and run FLUSH SSL there."
  - interval: 1m
    input_series:
      - {series: 'lockstep_ddl_differences{instance="a:9200"}', values: "0 1 1 1"}
    alert_rule_test:
      - {eval_time: 0m, alertname: LockstepDefinitionsDiffer, exp_alerts: []}
      - eval_time: 3m
        alertname: LockstepDefinitionsDiffer
        exp_alerts:
          - exp_labels: {severity: critical, instance: "a:9200"}
            exp_annotations:
              summary: "a:9200 reports that DDL has left the nodes with different definitions"
              description: "lockstepctl status names the object and the node."
  - interval: 1m
    input_series:
      - {series: 'lockstep_discarded_commits{instance="a:9200"}', values: "0 2 2 0"}
    alert_rule_test:
      - {eval_time: 0m, alertname: LockstepCommitDiscarded, exp_alerts: []}
      - eval_time: 1m
        alertname: LockstepCommitDiscarded
        exp_alerts:
          - exp_labels: {severity: critical, instance: "a:9200"}
            exp_annotations:
              summary: "a:9200 reports that a vote has discarded a commit, which is lost"
              description: "lockstepctl discarded shows where its rows are saved, and how to put them back."
      - {eval_time: 3m, alertname: LockstepCommitDiscarded, exp_alerts: []}
  - interval: 5m
    input_series:
      - {series: 'lockstep_info{instance="bad:9200",cluster="bad"}', values: "1x13"}
      - {series: 'lockstep_info{instance="good:9200",cluster="good"}', values: "1x13"}
      - {series: 'lockstep_info{instance="new:9200",cluster="new"}', values: "1x13"}
      - {series: 'lockstep_backup_interval_seconds{instance="new:9200"}', values: "86400x13"}
      - {series: 'lockstep_archive_lag_seconds{instance="bad:9200"}', values: "90x13"}
      - {series: 'lockstep_archive_lag_seconds{instance="good:9200"}', values: "4x13"}
      - {series: 'lockstep_backup_age_seconds{instance="bad:9200"}', values: "140000x13"}
      - {series: 'lockstep_backup_age_seconds{instance="good:9200"}', values: "90000x13"}
      - {series: 'lockstep_backup_interval_seconds{instance="bad:9200"}', values: "86400x13"}
      - {series: 'lockstep_backup_interval_seconds{instance="good:9200"}', values: "86400x13"}
      - {series: 'lockstep_backup_failing{instance="bad:9200"}', values: "1x13"}
      - {series: 'lockstep_backup_failing{instance="good:9200"}', values: "0x13"}
      - {series: 'lockstep_backup_test_age_seconds{instance="bad:9200"}', values: "2000x13"}
      - {series: 'lockstep_backup_test_age_seconds{instance="good:9200"}', values: "2000x13"}
      - {series: 'lockstep_backup_test_interval_seconds{instance="bad:9200"}', values: "1000x13"}
      - {series: 'lockstep_backup_test_interval_seconds{instance="good:9200"}', values: "0x13"}
      - {series: 'lockstep_backup_test_failing{instance="bad:9200"}', values: "1x13"}
      - {series: 'lockstep_backup_test_failing{instance="good:9200"}', values: "0x13"}
      - {series: 'lockstep_restore_obstacle_seqno{instance="bad:9200"}', values: "77x13"}
      - {series: 'lockstep_undo_window_seconds{instance="bad:9200"}', values: "60x13"}
      - {series: 'lockstep_undo_window_seconds{instance="good:9200"}', values: "60x13"}
      - {series: 'lockstep_log_first_seqno{instance="bad:9200"}', values: "1+1000x13"}
      - {series: 'lockstep_log_first_seqno{instance="good:9200"}', values: "1x13"}
    alert_rule_test:
      - eval_time: 1h
        alertname: LockstepArchiveBehind
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bad}
            exp_annotations:
              summary: "The archive of cluster bad is behind: a restore would lack the latest commits"
              description: "lockstepctl status says why."
      - eval_time: 1h
        alertname: LockstepBackupNeeded
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bad}
            exp_annotations:
              summary: "The newest backup of cluster bad may not restore the latest commits"
              description: "lockstepctl status says why. Run lockstepctl backup."
      - eval_time: 1h
        alertname: LockstepBackupOverdue
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bad}
            exp_annotations:
              summary: "A backup of cluster bad is overdue"
              description: "Check that lockstep-backup.timer runs, and see the journal of lockstep-backup.service."
      - eval_time: 1h
        alertname: LockstepBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning, cluster: new}
            exp_annotations:
              summary: "Backups of cluster new are set up, but none has been taken"
              description: "Check that lockstep-backup.timer runs, and see the journal of lockstep-backup.service."
      - eval_time: 1h
        alertname: LockstepBackupFailed
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bad}
            exp_annotations:
              summary: "The last backup of cluster bad has failed"
              description: "lockstepctl status says why."
      - eval_time: 1h
        alertname: LockstepBackupTestFailed
        exp_alerts:
          - exp_labels: {severity: critical, cluster: bad}
            exp_annotations:
              summary: "A test restore of cluster bad has failed: its backups may not restore it"
              description: "lockstepctl status says why. Nothing is pruned until lockstepctl backup test passes."
      - eval_time: 1h
        alertname: LockstepBackupTestOverdue
        exp_alerts:
          - exp_labels: {severity: warning, cluster: bad}
            exp_annotations:
              summary: "A test restore of cluster bad is overdue"
              description: "See the journal of lockstep-backup.service."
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
      - {series: 'lockstep_differences{instance="a:9200"}', values: "0 0 2x28"}
      - {series: 'lockstep_member_inconsistent{instance="a:9200",member="b"}', values: "_ _ 1x28"}
      - {series: 'lockstep_scrub_interval_seconds{instance="a:9200"}', values: "3600x30"}
      - {series: 'lockstep_scrub_equal_age_seconds{instance="a:9200"}', values: "10800x14 14400x15"}
    alert_rule_test:
      - {eval_time: 1m, alertname: LockstepNodesDiffer, exp_alerts: []}
      - eval_time: 3m
        alertname: LockstepNodesDiffer
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c}
            exp_annotations:
              summary: "The nodes of cluster c have different data"
              description: "lockstepctl status names what differs, and lockstepctl repair makes it equal."
      - eval_time: 3m
        alertname: LockstepNodeInconsistent
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, member: b}
            exp_annotations:
              summary: "b has left cluster c as inconsistent"
              description: "Its error log says why. Restart it, and it gets an SST."
      - {eval_time: 14m, alertname: LockstepScrubOverdue, exp_alerts: []}
      - eval_time: 28m
        alertname: LockstepScrubOverdue
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c}
            exp_annotations:
              summary: "The nodes of cluster c were last proved equal 4h 0m 0s ago"
              description: "lockstepctl status says why. If a pass takes that long, raise the scrub's --duty or --interval."
  - interval: 1m # one voter, a healthy replica, and one that is cut off
    input_series:
      - {series: 'lockstep_info{instance="v:9200",cluster="c",role="voter"}', values: "1x10"}
      - {series: 'lockstep_up{instance="v:9200"}', values: "1x10"}
      - {series: 'lockstep_info{instance="r:9200",cluster="c",role="replica"}', values: "1x10"}
      - {series: 'lockstep_server_answers{instance="r:9200"}', values: "1x10"}
      - {series: 'lockstep_up{instance="r:9200"}', values: "0x10"}
      - {series: 'lockstep_disabled{instance="r:9200"}', values: "0x10"}
      - {series: 'lockstep_donor{instance="r:9200"}', values: "0x10"}
      - {series: 'lockstep_replica{instance="r:9200"}', values: "1x10"}
      - {series: 'lockstep_replica_lag_seconds{instance="r:9200"}', values: "0.1x10"}
      - {series: 'lockstep_info{instance="s:9200",cluster="c",role="replica"}', values: "1x10"}
      - {series: 'lockstep_replica_lag_seconds{instance="s:9200"}', values: "0+60x10"}
    alert_rule_test:
      - {eval_time: 8m, alertname: LockstepNodeNotServing, exp_alerts: []}
      - {eval_time: 8m, alertname: LockstepOneFailureFromTheEdge, exp_alerts: []}
      - eval_time: 3m
        alertname: LockstepReplicaLags
        exp_alerts:
          - exp_labels: {severity: warning, instance: "s:9200"}
            exp_annotations:
              summary: "The data of the replica s:9200 is 3m 0s old"
              description: "It is cut off from the voters, or its link or its applying is too slow. lockstepctl status says which."
  - interval: 1m # /data fills, and /steady is only large and mostly full
    input_series:
      - {series: 'lockstep_info{instance="a:9200",cluster="c"}', values: '1x30'}
      - {series: 'lockstep_disk_free_bytes{instance="a:9200",path="/data"}', values: '1500-1x30'}
      - {series: 'lockstep_disk_size_bytes{instance="a:9200",path="/data"}', values: '10000x30'}
      - {series: 'lockstep_disk_free_bytes{instance="a:9200",path="/steady"}', values: '300x30'}
      - {series: 'lockstep_disk_size_bytes{instance="a:9200",path="/steady"}', values: '10000x30'}
      - {series: 'lockstep_member_disk_state{instance="a:9200",member="a"}', values: '0x30'}
      - {series: 'lockstep_member_disk_state{instance="a:9200",member="b"}', values: '1x10 2x20'}
    alert_rule_test:
      - eval_time: 25m
        alertname: LockstepDiskFilling
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:9200", path: /data}
            exp_annotations:
              summary: "The disk of /data on a:9200 will be full within two days"
      - eval_time: 5m
        alertname: LockstepDiskLow
        exp_alerts:
          - exp_labels: {severity: warning, cluster: c, member: b}
            exp_annotations:
              summary: "b of cluster c is low on disk space"
              description: "lockstepctl status names the volume. Free space on it, or enlarge it."
      - eval_time: 15m
        alertname: LockstepDiskFull
        exp_alerts:
          - exp_labels: {severity: critical, cluster: c, member: b}
            exp_annotations:
              summary: "b of cluster c has a full disk"
              description: "lockstepctl status names the volume. A node that has left returns by itself once there is space."
