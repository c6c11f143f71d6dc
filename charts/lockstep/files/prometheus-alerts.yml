# Alerts for Lockstep clusters, from the metrics of its health endpoint (port 9200, /metrics).
groups:
  - name: lockstep
    rules:
      # The cluster of each instance, even while its server is down and reports none: the name that it
      # reported most in the last day. An instance with no name, or with two, would break the joins below.
      - record: lockstep:cluster
        expr: max by (instance, cluster) (lockstep_info) or on (instance) topk by (instance) (1, max by (instance, cluster) (count_over_time(lockstep_info[1d]))) ^ 0
      # The problems that `lockstepctl status` lists, once for each cluster. Their texts are no labels of the two alerts,
      # so that a change of words does not restart the wait. The other alerts watch trends and endpoints, or cannot wait.
      - record: lockstep:problem
        expr: max by (cluster, member, code, level, title, detail) (lockstep_problem_info{code!="no-answer"} * on (instance) group_left (cluster) lockstep:cluster)
      - alert: LockstepError
        expr: max by (cluster, member, code, level) (lockstep:problem{level="error"})
        for: 1m
        labels: {severity: critical}
        annotations: &problem
          summary: >-
            Cluster {{ $labels.cluster }}:
            {{ range printf "topk(1, lockstep:problem{cluster=%q,member=%q,code=%q,level=%q})" $labels.cluster $labels.member $labels.code $labels.level | query }}{{ .Labels.title }}{{ end }}
          description: >-
            {{ range printf "lockstep:problem{cluster=%q,member=%q,code=%q,level=%q,detail!=''}" $labels.cluster $labels.member $labels.code $labels.level | query | sortByLabel "title" }}{{ .Labels.title }}: {{ .Labels.detail }}.
            {{ end }}lockstepctl status has the present figures.
      - alert: LockstepWarning
        expr: max by (cluster, member, code, level) (lockstep:problem{level="warning"})
        for: 5m
        labels: {severity: warning}
        annotations: *problem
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
      - alert: LockstepNodeNotServing # for a reason that is no fault, such as read_only
        expr: lockstep_healthy == 1 and lockstep_up == 0 and lockstep_disabled == 0 and lockstep_donor == 0 unless (lockstep_replica == 1 and on (instance) lockstep_info{role="replica"})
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
      - alert: LockstepPaused
        expr: rate(lockstep_flow_control_paused_seconds_total[1m]) > 0.2
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Flow control pauses commits on {{ $labels.instance }} for {{ $value | humanizePercentage }} of the time"
          description: "lockstep_flow_control_asked_seconds_total names the slow node."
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
      - alert: LockstepBackupMissing
        expr: max by (cluster) ((lockstep_backup_interval_seconds unless lockstep_backup_age_seconds) * on (instance) group_left (cluster) lockstep:cluster)
        for: 45m
        labels: {severity: warning}
        annotations:
          summary: "Backups of cluster {{ $labels.cluster }} are set up, but none has been taken"
          description: "Check that lockstep-backup.timer runs, and see the journal of lockstep-backup.service."
      - alert: LockstepUndoWindowShort
        expr: max by (cluster) ((lockstep_undo_window_seconds and changes(lockstep_log_first_seqno[1h]) > 1) * on (instance) group_left (cluster) lockstep:cluster) < 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Undo reaches back less than an hour in cluster {{ $labels.cluster }}"
          description: "Remove gcache.size, or give the write-set log more disk."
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
