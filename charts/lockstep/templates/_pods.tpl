{{/* Names, labels and the parts that all pods share. */}}

{{/* The most database nodes, as in the schema. The proxy and the certificate know all their names from the start. */}}
{{- define "lockstep.maxNodes" }}9{{ end }}

{{- define "lockstep.authSecret" }}{{ .Values.auth.existingSecret | default (print .Release.Name "-auth") | quote }}{{ end }}
{{- define "lockstep.tlsSecret" }}{{ .Values.tls.existingSecret | default (print .Release.Name "-tls") | quote }}{{ end }}

{{/* Takes (list $ COMPONENT). These are also the selectors, so they never change. */}}
{{- define "lockstep.labels" -}}
{{- $name := (first .).Release.Name -}}
{{- $labels := dict "app.kubernetes.io/name" "lockstep" "app.kubernetes.io/instance" $name "app.kubernetes.io/component" (last .) -}}
{{- if has (last .) (list "node" "arbitrator") }}{{ $_ := set $labels "lockstep/member-of" $name }}{{ end -}}
{{- toJson $labels -}}
{{- end }}

{{/* Takes (list $ COMPONENT SUFFIX). */}}
{{- define "lockstep.metadata" -}}
name: {{ print (first .).Release.Name (last .) | quote }}
namespace: {{ (first .).Release.Namespace | quote }}
labels: {{ include "lockstep.labels" (initial .) }}
{{- end }}

{{- define "lockstep.members" }}{matchLabels: {lockstep/member-of: {{ quote .Release.Name }}}}{{ end }}

{{- define "lockstep.pod" -}}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 999 # mysql
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "lockstep.container" -}}
image: {{ quote .Values.image }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "lockstep.memberPod" -}}
{{ include "lockstep.pod" . }}
automountServiceAccountToken: false
{{- $term := printf "{topologyKey: %q, labelSelector: %s}" .Values.topologyKey (include "lockstep.members" .) }}
affinity:
  podAntiAffinity:
    {{- if eq .Values.antiAffinity "required" }}
    requiredDuringSchedulingIgnoredDuringExecution: [{{ $term }}]
    {{- else }}
    preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {{ $term }}}]
    {{- end }}
{{- end }}

{{/* Takes (list $ SIZE). */}}
{{- define "lockstep.claim" -}}
- metadata: {name: data}
  spec:
    accessModes: [ReadWriteOnce]
    {{- with (first .).Values.storage.className }}
    storageClassName: {{ quote . }}
    {{- end }}
    resources:
      requests: {storage: {{ last . }}}
{{- end }}
