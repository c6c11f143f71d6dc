{{- /* files/controller describes its work. The scripts are in the chart, so that they fit the manifests with any image. */}}
{{- $name := include "lockstep.fullname" . }}
{{- $own := .Values.controller | default dict }}
{{- $metadata := include "lockstep.metadata" (list . "controller" "-controller") | nindent 2 }}
{{- $scripts := (.Files.Glob "files/controller/*").AsConfig }}
{{- $pods := list }}
{{- range until (include "lockstep.maxNodes" . | int) }}{{ $pods = append $pods (printf "%s-%d" $name .) }}{{ end }}
{{- $hosts := list "localhost" }}
{{- range concat (list $name (print $name "-read")) $pods }}
{{- $host := print . "." $.Release.Namespace }}
{{- $hosts = concat $hosts (list . $host (print $host ".svc") (print $host ".svc." $.Values.clusterDomain)) }}
{{- end }}
{{- $members := slice $pods 0 (int .Values.nodes) }}
{{- $pods = append $pods (print $name "-arbitrator-0") }}
{{- if .Values.arbitrator.enabled }}{{ $members = append $members (last $pods) }}{{ end }}
{{- $auth := ternary (print $name "-auth") "" (empty .Values.auth.existingSecret) }}
{{- $tls := ternary (print $name "-tls") "" (empty .Values.tls.existingSecret) }}
{{- $health := ternary (print $name "-health") "" .Values.monitoring.enabled }}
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
  {{- with compact (list $auth $tls $health) }}
  - {apiGroups: [""], resources: [secrets], verbs: [get, create, patch], resourceNames: {{ toJson . }}}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-controller}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-controller, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- $metadata }}
data: {{- $scripts | nindent 2 }}
---
# Each revision of the members gets a new pod, which is ready only when they all have that revision. So whatever waits for a
# Deployment also waits for the database, although it takes an OnDelete StatefulSet for done at once.
apiVersion: apps/v1
kind: Deployment
metadata: {{- $metadata }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  progressDeadlineSeconds: {{ $own.progressDeadlineSeconds | default 1800 | int }}
  selector:
    matchLabels: {{ include "lockstep.selector" (list . "controller") }}
  template:
    metadata: {{- include "lockstep.podMetadata" (list . "controller" $own (dict "lockstep/scripts" (sha256sum $scripts))) | nindent 6 }}
    spec:
      {{- include "lockstep.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}-controller
      terminationGracePeriodSeconds: 10
      {{- with $own.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      containers:
        - name: controller
          {{- include "lockstep.container" . | nindent 10 }}
          command: [bash, /run/controller/main.sh]
          resources: {{ $own.resources | default dict | toJson }}
          env:
            - {name: NAME, value: {{ quote $name }}}
            - {name: REVISION, value: {{ include "lockstep.revision" . | quote }}}
            - {name: MEMBERS, value: {{ join " " $members }}}
            - {name: BACKUPS, value: {{ empty .Values.backup.url | not | quote }}}
            - {name: AUTH_SECRET, value: {{ quote $auth }}}
            - {name: TLS_SECRET, value: {{ quote $tls }}}
            - {name: HEALTH_SECRET, value: {{ quote $health }}}
            - {name: TLS_HOSTS, value: {{ join " " $hosts | quote }}}
          readinessProbe:
            exec:
              command: [sh, -c, "cat /tmp/state && grep -q ^done: /tmp/state"]
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 1
          volumeMounts:
            - {name: scripts, mountPath: /run/controller}
            - {name: auth, mountPath: /run/auth}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: scripts
          configMap: {name: {{ $name }}-controller}
        - name: auth
          secret:
            secretName: {{ include "lockstep.authSecret" . }}
            optional: true
            items: [{key: root-password, path: root-password}]
        - {name: tmp, emptyDir: {medium: Memory}}
