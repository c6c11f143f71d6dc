{{- /* Refuses values that contradict each other. The schema checks each value by itself. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" .Release.Name) }}
{{- fail "The release's name must begin with a letter, and have at most 40 letters, digits and hyphens" }}
{{- end }}
{{- /* Helm would adopt such an object and report success, and Kubernetes would then delete it. */}}
{{- range $suffix, $kind := dict "" "StatefulSet" "-arbitrator" "StatefulSet" "-proxy" "Deployment" }}
{{- $name := print $.Release.Name $suffix }}
{{- if ((lookup "apps/v1" $kind $.Release.Namespace $name).metadata).deletionTimestamp }}
{{- fail (printf "The former %s %s is still being deleted. Repeat this command when its pods are gone" $kind $name) }}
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
{{- if and (regexMatch "^log.bin$" $name) (kindIs "bool" $value) }}
{{- fail (printf "settings.%s is the name of a file, so even `false` would turn the binary log on. Give a name such as binlog, or null" $name) }}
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
