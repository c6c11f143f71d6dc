{{/* Turns values into the options of the server and of lockstepctl. */}}

{{/* Helm would print a large number with an exponent. */}}
{{- define "lockstep.text" }}{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}{{ end }}

{{- define "lockstep.tlsOptions" -}}
socket.ssl_key=/run/tls/tls.key;socket.ssl_cert=/run/tls/tls.crt;socket.ssl_ca=/run/tls/ca.crt
{{- end }}

{{/* Takes (list RESULT PREFIX VALUES), and puts each value into RESULT under its dotted name. `--set a.b=1` arrives as {a: {b: 1}}. */}}
{{- define "lockstep.flatten" -}}
{{- $result := first . }}
{{- range $key, $value := last . }}
{{- $name := print (index $ 1) $key }}
{{- if kindIs "map" $value }}
{{- include "lockstep.flatten" (list $result (print $name ".") $value) }}
{{- else if not (kindIs "invalid" $value) }}
{{- if and (hasKey $result $name) (ne (include "lockstep.text" (get $result $name)) (include "lockstep.text" $value)) }}
{{- fail (printf "%s has two values, one nested and one under its dotted name. Remove one; in --set, the dotted name is '%s'" $name (replace "." "\\." $name)) }}
{{- end }}
{{- $_ := set $result $name $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "lockstep.optionFile" -}}
{{- $provider := dict }}
{{- include "lockstep.flatten" (list $provider "" .Values.providerOptions) }}
{{- if not (has (toString .Values.transparent) (list "" "<nil>")) }}
{{- if hasKey $provider "cluster.transparent" }}{{ fail "Set either transparent, or cluster.transparent in providerOptions" }}{{ end }}
{{- $_ := set $provider "cluster.transparent" (eq (include "lockstep.value" (list "transparent" (dict "type" "boolean") .Values.transparent false)) "yes") }}
{{- end }}
{{- $types := .Files.Get "files/provider-types.yaml" | fromYaml }}
{{- if not (has (toString .Values.otherEngines) (list "" "<nil>")) }}
{{- if hasKey $provider "cluster.other_engines" }}{{ fail "Set either otherEngines, or cluster.other_engines in providerOptions" }}{{ end }}
{{- $_ := set $provider "cluster.other_engines" (include "lockstep.value" (list "otherEngines" (get $types "cluster.other_engines") .Values.otherEngines false)) }}
{{- end }}
{{- $options := list (include "lockstep.tlsOptions" .) "sst.transport=group" }}
{{- range $name, $value := $provider }}
{{- $row := get $types $name | required (printf "providerOptions.%s is no provider option. See docs/reference/options.md" $name) }}
{{- if kindIs "bool" $value }}
{{- if eq $name "cluster.fence" }}{{ $value = ternary "yes" "off" $value }}{{ else if eq $row.type "text" }}{{ $value = ternary "yes" "no" $value }}{{ end }}
{{- end }}
{{- $options = append $options (print $name "=" (include "lockstep.value" (list (print "providerOptions." $name) $row $value false))) }}
{{- end }}
{{- $types = .Files.Get "files/server-types.yaml" | fromYaml }}
{{- $settings := dict }}
{{- include "lockstep.flatten" (list $settings "" .Values.settings) -}}
[sst]
sockopt = bind=localhost
[mysqld]
wsrep_provider_options = {{ join ";" $options | quote }}
wsrep_sst_receive_address = 127.0.0.1
ssl_key = /run/tls/tls.key
ssl_cert = /run/tls/tls.crt
ssl_ca = /run/tls/ca.crt
wsrep_sync_wait = {{ ternary 0 1 (has "server.patches=no" $options) }}
{{- $binlog := false }}
{{- range $name, $value := $settings }}
{{- if and (regexMatch "^log.bin$" $name) (not (kindIs "invalid" $value)) (ne (toJson $value) "false") }}{{ $binlog = true }}{{ end }}
{{- end }}
log_bin_trust_function_creators = {{ ternary "OFF" "ON" $binlog }}
{{- /* A server without patches takes no writes without a binary log. */}}
{{- if has "server.patches=no" $options }}
{{- if not $binlog }}
log_bin = lockstep-bin
log_slave_updates = ON
expire_logs_days = 1
max_binlog_size = 100M
{{- end }}
innodb_flush_log_at_trx_commit = 1
wsrep_retry_autocommit = 0
maximum_wsrep_retry_autocommit = 0
maximum_wsrep_OSU_method = TOI
{{- end }}
{{- /* The last line counts, so the names of values.yaml come before a user's other spelling of them. */}}
{{- range $name := keys $settings | sortAlpha | concat (list "innodb_buffer_pool_size" "wsrep_slave_threads") | uniq }}
{{- $value := index $settings $name }}
{{- $row := get $types (lower $name | replace "-" "_" | trimPrefix "loose_") | default (dict "type" "any") }}
{{- if and (hasPrefix "loose" (lower $name)) (or (eq $row.type "none") (and (hasKey $row "of") (kindIs "string" $value))) }}
{{- $row = dict "type" "any" }}
{{- end }}
{{- /* log_bin takes the name of a file, so that even OFF would turn the binary log on. */}}
{{- if and (regexMatch "^log.bin$" $name) (kindIs "bool" $value) }}
{{- if $value }}
{{ $name }} = binlog
{{- end }}
{{- else if and (regexMatch "^log.bin$" $name) (eq (toString $value) "") }}
{{ $name }}
{{- else if kindIs "invalid" $value }}
{{- else if eq $row.type "flag" }}
{{- if eq (include "lockstep.value" (list (print "settings." $name) (dict "type" "boolean") (ternary true $value (eq (toString $value) "")) true)) "yes" }}
{{ $name }}
{{- end }}
{{- else }}
{{- $text := include "lockstep.value" (list (print "settings." $name) $row $value true) }}
{{ $name }} = {{ ternary $text (quote $text) (kindIs "bool" $value) }}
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
