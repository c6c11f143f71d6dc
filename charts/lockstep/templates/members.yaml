{{- /* What the database nodes and the arbitrator share. */}}
{{- $name := include "lockstep.fullname" . }}
{{- $hosts := list }}
{{- range until (int .Values.nodes) }}{{ $hosts = append $hosts (printf "%s-%d.%s-nodes" $name . $name) }}{{ end }}
# Not in the pods' template, so that another number of nodes restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "lockstep.metadata" (list . "node" "-cluster") | nindent 2 }}
data:
  LOCKSTEP_CLUSTER_NAME: {{ print $name "." .Release.Namespace | quote }}
  LOCKSTEP_NODES: {{ join "," $hosts }}
  LOCKSTEP_BOOTSTRAP_EXPECT: {{ len $hosts | quote }}
  {{- if .Values.arbitrator.enabled }}
  LOCKSTEP_ARBITRATOR: {{ $name }}-arbitrator-0.{{ $name }}-nodes
  {{- end }}
  LOCKSTEP_TLS_DIR: /run/tls
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "lockstep.metadata" (list . "node" "") | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # so that pods which all crash can be replaced
  selector: {{ include "lockstep.members" . }}
{{- if .Values.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "lockstep.metadata" (list . "node" "") | nindent 2 }}
spec:
  podSelector: {{ include "lockstep.members" . }}
  ingress:
    - ports: [{port: 3306}, {port: 9200}]
    {{- range concat (.Values.sidecars | default list) (.Values.initContainers | default list) }}
    {{- range .ports }}
    {{- if ne (int .containerPort) 4567 }}
    - ports: [{port: {{ int .containerPort }}, protocol: {{ .protocol | default "TCP" | quote }}}]
    {{- end }}
    {{- end }}
    {{- end }}
    - ports: [{port: 4567}]
      from:
        - podSelector: {{ include "lockstep.members" . }}
{{- end }}
