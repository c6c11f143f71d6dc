# Alerts for Lockstep clusters, from the metrics of its health endpoint (port 9200, /metrics).
groups:
  - name: lockstep
    rules:
      # The cluster of each instance, even while its server is down and reports none: the name that it
      # reported most in the last day. An instance with no name, or with two, would break the joins below.
      - record: lockstep:cluster
        expr: max by (instance, cluster) (lockstep_info) or on (instance) topk by (instance) (1, max by (instance, cluster) (count_over_time(lockstep_info[1d]))) ^ 0
      - alert: LockstepNoPrimary
        expr: max by (cluster) (lockstep_primary * on (instance) group_left (cluster) lockstep:cluster) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has lost quorum: there is no primary component, and statements get error 1047"
          description: "lockstep_waiting_for and the error logs name the missing nodes. Start them; see docs/operating/disaster-recovery.md if they are gone for good."
      - alert: LockstepTwoComponents
        expr: lockstep_other_component == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "Split brain in the cluster of {{ $labels.instance }}: it has two primary components, and the writes of one will be lost"
          description: "Stop client traffic to one side now, then follow docs/operating/disaster-recovery.md."
      - alert: LockstepNothingSeen
        expr: absent(lockstep_up)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No Lockstep health endpoint responds, so the cluster is not monitored"
      - alert: LockstepTargetDown # assumes that the job that scrapes port 9200 is named lockstep
        expr: up{job="lockstep"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The health endpoint at {{ $labels.instance }} does not respond: check the machine and lockstep-health"
      - alert: LockstepNodeDown
        expr: lockstep_server_answers == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The MariaDB server at {{ $labels.instance }} does not respond: it is down, hung, receiving an SST or waiting for quorum"
      - alert: LockstepNodeNotServing
        expr: lockstep_server_answers == 1 and lockstep_up == 0 and lockstep_disabled == 0 and lockstep_donor == 0 unless (lockstep_replica == 1 and on (instance) lockstep_info{role="replica"})
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is out of rotation"
          description: "http://{{ $labels.instance }}/health lists the reasons."
      - alert: LockstepOneFailureFromTheEdge
        expr: count by (cluster) ((lockstep_up == 1) * on (instance) group_left (cluster) lockstep:cluster) <= 2 and count by (cluster) (max by (instance, cluster) (last_over_time(lockstep_info{role!="replica"}[1h]))) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "At most two nodes are serving: one more failure may cost the cluster its quorum"
      - alert: LockstepNodeMissing # covers arbitrators, which have no endpoint
        expr: max by (cluster, member) ((lockstep_member_missing and on (instance) lockstep_expected_size and on (instance) lockstep_primary == 1) * on (instance) group_left (cluster) lockstep:cluster)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is missing from cluster {{ $labels.cluster }}"
          description: "lockstepctl status says why, and what to do."
      - alert: LockstepPaused
        expr: rate(lockstep_flow_control_paused_seconds_total[1m]) > 0.2
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Flow control pauses commits on {{ $labels.instance }} for {{ $value | humanizePercentage }} of the time"
          description: "lockstep_flow_control_asked_seconds_total names the slow node."
      - alert: LockstepLeftFlowControl
        expr: lockstep_flow_control_left == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} applies too slowly: it has left flow control, is out of rotation and is not catching up"
      - alert: LockstepNodeLags
        expr: lockstep_ordered_seqno - lockstep_last_committed_seqno > 10000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} write-sets behind"
      - alert: LockstepReplicaLags
        expr: lockstep_replica_lag_seconds > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The data of the replica {{ $labels.instance }} is {{ $value | humanizeDuration }} old"
          description: "It is cut off from the voters, or its link or its applying is too slow. lockstepctl status says which."
      - alert: LockstepConflicts
        expr: rate(lockstep_local_cert_failures_total[5m]) > 0.05 * rate(lockstep_local_commits_total[5m]) and rate(lockstep_local_cert_failures_total[5m]) > 1
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "More than one in twenty transactions on {{ $labels.instance }} fails certification (error 1213)"
          description: "lockstep_conflicts_total names the tables."
      - alert: LockstepDiskFilling
        expr: predict_linear(lockstep_disk_free_bytes[6h], 2 * 86400) < 0 and lockstep_disk_free_bytes / lockstep_disk_size_bytes < 0.2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.path }} on {{ $labels.instance }} will be full within two days"
      - alert: LockstepDiskLow # covers arbitrators
        expr: max by (cluster, member) (lockstep_member_disk_state * on (instance) group_left (cluster) lockstep:cluster) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} of cluster {{ $labels.cluster }} is low on disk space"
          description: "lockstepctl status names the volume. Free space on it, or enlarge it."
      - alert: LockstepDiskFull
        expr: max by (cluster, member) (lockstep_member_disk_state * on (instance) group_left (cluster) lockstep:cluster) == 2
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.member }} of cluster {{ $labels.cluster }} has a full disk"
          description: "lockstepctl status names the volume. A node that has left returns by itself once there is space."
      - alert: LockstepLogDiskFull
        expr: lockstep_log_disk_full == 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "The disk of the write-set log of {{ $labels.instance }} is nearly full: commits wait until you free space"
      - alert: LockstepDefinitionsDiffer
        expr: lockstep_ddl_differences > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports that DDL has left the nodes with different definitions"
          description: "lockstepctl status names the object and the node."
      - alert: LockstepCommitDiscarded
        expr: lockstep_discarded_commits > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports that a vote has discarded a commit, which is lost"
          description: "lockstepctl discarded shows where its rows are saved, and how to put them back."
      - alert: LockstepArchiveBehind
        expr: min by (cluster) (lockstep_archive_lag_seconds * on (instance) group_left (cluster) lockstep:cluster) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The archive of cluster {{ $labels.cluster }} is behind: a restore would lack the latest commits"
          description: "lockstepctl status says why."
      - alert: LockstepBackupOverdue
        expr: min by (cluster) ((lockstep_backup_age_seconds / (lockstep_backup_interval_seconds > 0)) * on (instance) group_left (cluster) lockstep:cluster) > 1.5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A backup of cluster {{ $labels.cluster }} is overdue"
          description: "Check that lockstep-backup.timer runs, and see the journal of lockstep-backup.service."
      - alert: LockstepBackupMissing
        expr: max by (cluster) ((lockstep_backup_interval_seconds unless lockstep_backup_age_seconds) * on (instance) group_left (cluster) lockstep:cluster)
        for: 45m
        labels: {severity: warning}
        annotations:
          summary: "Backups of cluster {{ $labels.cluster }} are set up, but none has been taken"
          description: "Check that lockstep-backup.timer runs, and see the journal of lockstep-backup.service."
      - alert: LockstepBackupFailed
        expr: max by (cluster) (lockstep_backup_failing * on (instance) group_left (cluster) lockstep:cluster) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The last backup of cluster {{ $labels.cluster }} has failed"
          description: "lockstepctl status says why."
      - alert: LockstepBackupNeeded
        expr: max by (cluster) (lockstep_restore_obstacle_seqno * on (instance) group_left (cluster) lockstep:cluster)
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "The newest backup of cluster {{ $labels.cluster }} may not restore the latest commits"
          description: "lockstepctl status says why. Run lockstepctl backup."
      - alert: LockstepBackupTestFailed
        expr: max by (cluster) (lockstep_backup_test_failing * on (instance) group_left (cluster) lockstep:cluster) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A test restore of cluster {{ $labels.cluster }} has failed: its backups may not restore it"
          description: "lockstepctl status says why. Nothing is pruned until lockstepctl backup test passes."
      - alert: LockstepBackupTestOverdue
        expr: min by (cluster) ((lockstep_backup_test_age_seconds / (lockstep_backup_test_interval_seconds > 0)) * on (instance) group_left (cluster) lockstep:cluster) > 1.5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A test restore of cluster {{ $labels.cluster }} is overdue"
          description: "See the journal of lockstep-backup.service."
      - alert: LockstepUndoWindowShort
        expr: max by (cluster) ((lockstep_undo_window_seconds and changes(lockstep_log_first_seqno[1h]) > 1) * on (instance) group_left (cluster) lockstep:cluster) < 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Undo reaches back less than an hour in cluster {{ $labels.cluster }}"
          description: "Remove gcache.size, or give the write-set log more disk."
      - alert: LockstepCertificateExpires
        expr: lockstep_certificate_days < 14
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }}, or of one of its issuers, expires in {{ printf \"%.0f\" $value }} days"
          description: "After that, other nodes cannot reconnect to it. Replace the files and run FLUSH SSL there."
      - alert: LockstepNodesDiffer
        expr: max by (cluster) (lockstep_differences * on (instance) group_left (cluster) lockstep:cluster) > 0
        labels: {severity: critical}
        annotations:
          summary: "The nodes of cluster {{ $labels.cluster }} have different data"
          description: "lockstepctl status names what differs, and lockstepctl repair makes it equal."
      - alert: LockstepNodeInconsistent
        expr: max by (cluster, member) (lockstep_member_inconsistent * on (instance) group_left (cluster) lockstep:cluster)
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.member }} has left cluster {{ $labels.cluster }} as inconsistent"
          description: "Its error log says why. Restart it, and it gets an SST."
      - alert: LockstepScrubOverdue
        expr: max by (cluster) ((lockstep_scrub_equal_age_seconds > 3 * lockstep_scrub_interval_seconds) * on (instance) group_left (cluster) lockstep:cluster)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The nodes of cluster {{ $labels.cluster }} were last proved equal {{ $value | humanizeDuration }} ago"
          description: "lockstepctl status says why. If a pass takes that long, raise the scrub's --duty or --interval."
      - alert: LockstepNeverProvedEqual
        expr: max by (cluster) ((lockstep_cluster_size > 1 unless on (instance) lockstep_scrub_equal_age_seconds) * on (instance) group_left (cluster) lockstep:cluster)
        for: 3d
        labels: {severity: info}
        annotations:
          summary: "No scrub has proved the nodes of cluster {{ $labels.cluster }} equal"
          description: "Check that lockstep-scrub.service runs, and see lockstepctl status."
