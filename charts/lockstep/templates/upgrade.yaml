{{- /* The jobs before and after an upgrade: scripts/examples/container/libexec/upgrade. */}}
{{- $name := .Release.Name }}
{{- $metadata := include "lockstep.metadata" (list . "upgrade" "-upgrade") | nindent 2 }}
{{- $pods := list }}
{{- range until (include "lockstep.maxNodes" . | int) }}{{ $pods = append $pods (printf "%s-%d" $name .) }}{{ end }}
{{- $members := slice $pods 0 (int .Values.nodes) }}
{{- $pods = append $pods (print $name "-arbitrator-0") }}
{{- if .Values.arbitrator.enabled }}{{ $members = append $members (last $pods) }}{{ end }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [list]}
  - {apiGroups: [""], resources: [pods, persistentvolumeclaims], verbs: [list]}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create], resourceNames: {{ toJson $pods }}}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [patch], resourceNames: [data-{{ rest $pods | initial | join ", data-" }}]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [delete], resourceNames: [data-{{ last $pods }}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-upgrade}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-upgrade, namespace: {{ quote .Release.Namespace }}}
{{- range $step, $hooks := dict "before" "pre-upgrade,pre-rollback" "after" "post-upgrade,post-rollback" }}
---
# Both jobs have one name, so that an upgrade first ends the job that an earlier one has left running.
apiVersion: batch/v1
kind: Job
metadata:
  {{- $metadata }}
  annotations:
    helm.sh/hook: {{ $hooks }}
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-output-log-policy: hook-failed
spec:
  ttlSecondsAfterFinished: 86400
  backoffLimit: 0
  podFailurePolicy:
    rules:
      - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: "True"}]}
  template:
    metadata:
      labels: {{ include "lockstep.labels" (list $ "upgrade") }}
    spec:
      {{- include "lockstep.pod" $ | nindent 6 }}
      serviceAccountName: {{ $name }}-upgrade
      restartPolicy: Never
      containers:
        - name: upgrade
          {{- include "lockstep.container" $ | nindent 10 }}
          command: [/usr/local/libexec/lockstep/upgrade, {{ $step }}]
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 256Mi}
          env:
            - {name: RELEASE, value: {{ quote $name }}}
            - {name: MEMBERS, value: {{ join " " $members }}}
            - {name: BACKUPS, value: {{ empty $.Values.backup.url | not | quote }}}
            - name: MYSQL_PWD
              valueFrom:
                secretKeyRef: {name: {{ include "lockstep.authSecret" $ }}, key: root-password, optional: true}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
{{- end }}
