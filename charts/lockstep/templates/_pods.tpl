{{/* The parts that pods share. `helm upgrade --reuse-values` of an older release lacks the newer values, even their defaults. */}}

{{/* Takes (list DEFAULTS VALUES). A null removes a default. */}}
{{- define "lockstep.context" -}}
{{- $context := first . }}
{{- range $key, $value := last . }}
{{- if kindIs "invalid" $value }}{{ $_ := unset $context $key }}{{ else }}{{ $_ := set $context $key $value }}{{ end }}
{{- end }}
{{- toJson $context }}
{{- end }}

{{- define "lockstep.pod" -}}
{{- $defaults := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if not .Values.platformAssignsIds }}{{ range list "runAsUser" "runAsGroup" "fsGroup" }}{{ $_ := set $defaults . 999 }}{{ end }}{{ end }}
{{- $pullSecrets := list }}
{{- range concat (.Values.imagePullSecrets | default list) ((.Values.global).imagePullSecrets | default list) }}
{{- $pullSecrets = append $pullSecrets (ternary (dict "name" .) . (kindIs "string" .)) }}
{{- end -}}
enableServiceLinks: false
securityContext: {{ include "lockstep.context" (list $defaults .Values.podSecurityContext) }}
{{- range $key, $value := dict "imagePullSecrets" (uniq $pullSecrets) "tolerations" .Values.tolerations "priorityClassName" .Values.priorityClassName
  "nodeSelector" (include "lockstep.texts" (list .Values.nodeSelector) | fromJson) }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "lockstep.container" -}}
{{- $image := .Values.image }}
{{- if and (.Values.global).imageRegistry (not (regexMatch "^(localhost|[^/]*[.:][^/]*)/" $image)) }}
{{- $image = print (trimSuffix "/" .Values.global.imageRegistry) "/" $image }}
{{- end }}
{{- $defaults := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
image: {{ quote $image }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
securityContext: {{ include "lockstep.context" (list $defaults .Values.securityContext) }}
{{- end }}

{{/* Takes (list $ COMPONENT CONSTRAINTS). One without a selector would count no pod. */}}
{{- define "lockstep.spread" -}}
{{- $selector := dict "labelSelector" (dict "matchLabels" (include "lockstep.selector" (initial .) | fromJson)) }}
{{- $constraints := list }}
{{- range last . }}{{ $constraints = append $constraints (ternary . (merge (dict) . $selector) (hasKey . "labelSelector")) }}{{ end -}}
topologySpreadConstraints: {{ toJson $constraints }}
{{- end }}

{{/* Takes (list $ COMPONENT VALUES). The affinity of VALUES is added to the rule that keeps members apart. */}}
{{- define "lockstep.memberPod" -}}
{{- $top := first . }}
{{- $own := last . }}
{{- $rule := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $term := dict "topologyKey" $top.Values.topologyKey "labelSelector" (include "lockstep.members" $top | fromYaml) }}
{{- if eq $top.Values.antiAffinity "preferred" }}
{{- $rule = "preferredDuringSchedulingIgnoredDuringExecution" }}
{{- $term = dict "weight" 100 "podAffinityTerm" $term }}
{{- end }}
{{- $affinity := $own.affinity | default dict | deepCopy }}
{{- $apart := $affinity.podAntiAffinity | default dict }}
{{- $_ := set $affinity "podAntiAffinity" (set $apart $rule (prepend (get $apart $rule | default list) $term)) }}
{{- include "lockstep.pod" $top }}
automountServiceAccountToken: false
affinity: {{ toJson $affinity }}
{{- if $own.topologySpreadConstraints }}
{{ include "lockstep.spread" (list $top (index . 1) $own.topologySpreadConstraints) }}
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
