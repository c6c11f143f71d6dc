{{/* Turns values into the options of the server and of lockstepctl. */}}

{{/* Helm would print a large number with an exponent. */}}
{{- define "lockstep.text" }}{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}{{ end }}

{{- define "lockstep.tlsOptions" -}}
socket.ssl_key=/run/tls/tls.key;socket.ssl_cert=/run/tls/tls.crt;socket.ssl_ca=/run/tls/ca.crt
{{- end }}

{{- define "lockstep.optionFile" -}}
{{- $options := list (include "lockstep.tlsOptions" .) "sst.transport=group" -}}
{{- range $name, $value := .Values.providerOptions }}
{{- if not (kindIs "invalid" $value) }}{{ $options = append $options (print $name "=" (include "lockstep.text" $value)) }}{{ end }}
{{- end -}}
[mysqld]
wsrep_provider_options = {{ join ";" $options | quote }}
ssl_key = /run/tls/tls.key
ssl_cert = /run/tls/tls.crt
ssl_ca = /run/tls/ca.crt
{{- /* The last line counts, so the names of values.yaml come before a user's other spelling of them. */}}
{{- range $name := keys .Values.settings | sortAlpha | concat (list "innodb_buffer_pool_size" "wsrep_slave_threads") | uniq }}
{{- $value := index $.Values.settings $name }}
{{- if kindIs "bool" $value }}
{{ $name }} = {{ ternary "ON" "OFF" $value }}
{{- else if not (kindIs "invalid" $value) }}
{{ $name }} = {{ include "lockstep.text" $value | quote }}
{{- end }}
{{- end }}
{{ end }}

{{/* Takes a dict, and gives a line for each option that has a value. */}}
{{- define "lockstep.arguments" -}}
{{- range $name, $value := . }}
{{- if $value }}
--{{ $name }}{{ if not (kindIs "bool" $value) }}={{ include "lockstep.text" $value }}{{ end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "lockstep.storeArguments" -}}
{{- include "lockstep.arguments" (dict
  "s3-endpoint" .endpoint "s3-region" .region "s3-url-style" .urlStyle "s3-sse" .sse "s3-sse-kms-key-id" .sseKmsKeyId
  "s3-role-arn" .webIdentity.roleArn "s3-sts-endpoint" .webIdentity.stsEndpoint
  "s3-web-identity-token-file" (and .webIdentity.roleArn "/run/s3/token")
  "s3-credentials-file" (and .credentialsSecret "/run/s3/credentials")
  "s3-ca-file" (and .caSecret "/run/s3/ca.crt")
  "archive-key-file" (and .keySecret "/run/s3/archive.key")) }}
{{- end }}

{{- define "lockstep.backupArguments" -}}
{{- with .Values.backup }}{{ .url }}
{{- include "lockstep.arguments" (dict "backup-every" .every "backup-at" .at "backup-keep-for" .keepFor
  "backup-test-every" (toString .testEvery) "take-over" .takeOver "new-archive" .newArchive) }}
{{- end }}
{{- include "lockstep.storeArguments" .Values.s3 }}
{{- end }}

{{- define "lockstep.restoreArguments" -}}
{{- with .Values.restore }}{{ prepend .options .url | join "\n" }}
{{- include "lockstep.arguments" (ternary (dict "to" .to) (dict "before" .before) (empty .before)) }}
{{- end }}
{{- include "lockstep.storeArguments" .Values.s3 }}
{{- end }}
