{{- if .Values.monitoring.enabled }}
{{- $metadata := include "lockstep.metadata" (list . "monitoring" "") | fromYaml }}
{{- $_ := mergeOverwrite $metadata.labels (include "lockstep.texts" (list .Values.monitoring.labels) | fromJson) }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  selector:
    matchLabels: {{ include "lockstep.selector" (list . "discovery") }}
  endpoints:
    - port: health
      interval: 15s
      authorization:
        credentials: {name: {{ include "lockstep.fullname" . }}-health, key: token}
      # The alert rules expect this job, and an instance that outlasts the pod's address.
      relabelings:
        - {targetLabel: job, replacement: lockstep}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name, __meta_kubernetes_namespace], separator: "."}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- toYaml $metadata | nindent 2 }}
{{- $rules := .Files.Get "files/prometheus-alerts.yml" }}
spec: {{- regexReplaceAll "the journal of lockstep-[a-z]+\\.service" $rules "the logs of the pods" | nindent 2 }}
{{- end }}
{{- end }}
