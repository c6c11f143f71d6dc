{{- /* Generated once, and read back by each upgrade. Like the volumes, they outlast `helm uninstall`. */}}
{{- $name := .Release.Name }}
{{- if not .Values.auth.existingSecret }}
{{- $kept := (lookup "v1" "Secret" .Release.Namespace (print $name "-auth")).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "lockstep.metadata" (list . "node" "-auth") | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- range list "root-password" "password" }}
  {{ . }}: {{ get $kept . | default (randAlphaNum 32 | b64enc) | quote }}
  {{- end }}
{{- end }}
{{- if not .Values.tls.existingSecret }}
{{- $files := (lookup "v1" "Secret" .Release.Namespace (print $name "-tls")).data }}
{{- if not $files }}
{{- $services := list $name (print $name "-read") }}
{{- range until (include "lockstep.maxNodes" . | int) }}{{ $services = append $services (printf "%s-%d" $name .) }}{{ end }}
{{- $hosts := list "localhost" }}
{{- range $services }}
{{- $host := print . "." $.Release.Namespace }}
{{- $hosts = concat $hosts (list . $host (print $host ".svc") (print $host ".svc." $.Values.clusterDomain)) }}
{{- end }}
{{- $ca := genCA (print $name " CA") 3650 }}
{{- $own := genSignedCert $name nil $hosts 3650 $ca }}
{{- $files = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $own.Cert) "tls.key" (b64enc $own.Key) }}
{{- end }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  {{- include "lockstep.metadata" (list . "node" "-tls") | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
data: {{- toYaml $files | nindent 2 }}
{{- end }}
