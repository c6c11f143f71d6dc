{{- /* Refuses values that contradict each other. The schema checks each value by itself. */}}
{{- if eq (toString .Values.enabled) "false" }}
{{- fail (printf "enabled=false needs a parent chart, with `condition: %s.enabled` in the dependency of its Chart.yaml" .Chart.Name) }}
{{- end }}
{{- $name := include "lockstep.fullname" . }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$" $name) }}
{{- fail (printf "The name %s must begin with a letter, and have at most 40 letters, digits and hyphens. Set fullnameOverride" $name) }}
{{- end }}
{{- range list .Values.commonLabels .Values.podLabels .Values.proxy.podLabels .Values.arbitrator.podLabels (.Values.controller).podLabels }}
{{- range $label, $_ := . }}
{{- if regexMatch "^(app.kubernetes.io/(name|instance|component)|lockstep/.*)$" $label }}
{{- fail (printf "The chart selects its pods by the label %s. Remove it from commonLabels and podLabels" $label) }}
{{- end }}
{{- end }}
{{- end }}
{{- with .Values }}
{{- if and (eq (int .nodes) 2) (not .arbitrator.enabled) }}
{{- fail "Two nodes lose quorum when either fails. Set arbitrator.enabled=true, or nodes=3" }}
{{- end }}
{{- if and .arbitrator.enabled (mod .nodes 2) }}
{{- fail "An arbitrator helps only an even number of nodes. Set arbitrator.enabled=false, or change nodes" }}
{{- end }}
{{- if and .auth.user (not .auth.database) }}
{{- fail "auth.user needs auth.database" }}
{{- end }}
{{- range $name, $value := .settings }}
{{- if and (regexMatch "^log.bin$" $name) (not (kindIs "bool" $value)) (has (toString $value | lower) (list "0" "off" "no" "false")) }}
{{- fail (printf "settings.%s is the name of a file, so %v would turn the binary log on. To turn it off, write false without quotes" $name $value) }}
{{- end }}
{{- if regexMatch "^(loose.)?(datadir|port|socket|wsrep.(on|new.cluster|provider.options|(cluster|node).(name|address)))$" (lower $name) }}
{{- fail (printf "The chart itself sets %s. Remove it from settings; provider options go into providerOptions" $name) }}
{{- end }}
{{- end }}
{{- if or .backup.url .restore.url }}
{{- if not .s3.endpoint }}
{{- fail "backup.url and restore.url need s3.endpoint" }}
{{- end }}
{{- if eq (empty .s3.credentialsSecret) (empty .s3.webIdentity.roleArn) }}
{{- fail "Set either s3.credentialsSecret or s3.webIdentity.roleArn" }}
{{- end }}
{{- if and .s3.webIdentity.roleArn (not .s3.webIdentity.stsEndpoint) }}
{{- fail "s3.webIdentity.roleArn needs s3.webIdentity.stsEndpoint" }}
{{- end }}
{{- if and .s3.sseKmsKeyId (not (hasPrefix "aws:kms" .s3.sse)) }}
{{- fail "s3.sseKmsKeyId needs s3.sse=aws:kms" }}
{{- end }}
{{- if and (eq (clean .backup.url) (clean .restore.url)) (not .backup.takeOver) }}
{{- fail "That archive belongs to the old cluster. Choose another backup.url, or set backup.takeOver=true if this cluster replaces it" }}
{{- end }}
{{- end }}
{{- if and .restore.before (ne .restore.to "latest") }}
{{- fail "Set either restore.to or restore.before" }}
{{- end }}
{{- if and (not .restore.url) (or .restore.before (ne .restore.to "latest")) }}
{{- fail "restore.to and restore.before need restore.url" }}
{{- end }}
{{- end }}
