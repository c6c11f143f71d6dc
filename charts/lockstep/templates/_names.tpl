{{/* Names and labels. A parent chart may use fullname, authSecret and tlsSecret, with .Subcharts.lockstep as the argument. */}}

{{/* A dependency leaves the release's name to its parent. */}}
{{- define "lockstep.fullname" -}}
{{- if .Values.fullnameOverride }}{{ .Values.fullnameOverride }}
{{- else if and .Chart.IsRoot (not .Values.nameOverride) }}{{ .Release.Name }}
{{- else }}{{ .Release.Name }}-{{ .Values.nameOverride | default .Chart.Name | lower | replace "_" "-" }}
{{- end }}
{{- end }}

{{- define "lockstep.authSecret" }}{{ .Values.auth.existingSecret | default (print (include "lockstep.fullname" .) "-auth") | quote }}{{ end }}
{{- define "lockstep.tlsSecret" }}{{ .Values.tls.existingSecret | default (print (include "lockstep.fullname" .) "-tls") | quote }}{{ end }}

{{/* The most database nodes, as in the schema. The proxy and the certificate know all their names from the start. */}}
{{- define "lockstep.maxNodes" }}9{{ end }}

{{/* Takes (list $ COMPONENT). A release can have several clusters, so each NAME has selectors of its own.
Kubernetes cannot change one, so a cluster with the release's name keeps those of 0.5.0. */}}
{{- define "lockstep.selector" -}}
{{- $top := first . }}
{{- $name := include "lockstep.fullname" $top }}
{{- $labels := dict "app.kubernetes.io/instance" $top.Release.Name "app.kubernetes.io/component" (last .) }}
{{- $_ := set $labels "app.kubernetes.io/name" (ternary "lockstep" (print "lockstep-" $name) (eq $name $top.Release.Name)) }}
{{- if has (last .) (list "node" "arbitrator") }}{{ $_ := set $labels "lockstep/member-of" $name }}{{ end }}
{{- toJson $labels }}
{{- end }}

{{- define "lockstep.members" }}{matchLabels: {lockstep/member-of: {{ include "lockstep.fullname" . | quote }}}}{{ end }}

{{/* Takes a list of dicts, of which a later one wins, and gives one whose values are strings. */}}
{{- define "lockstep.texts" -}}
{{- $texts := dict }}
{{- range . }}
{{- range $key, $value := . }}{{ if not (kindIs "invalid" $value) }}{{ $_ := set $texts $key (include "lockstep.text" $value) }}{{ end }}{{ end }}
{{- end }}
{{- toJson $texts }}
{{- end }}

{{/* Takes (list $ COMPONENT SUFFIX ANNOTATIONS...). */}}
{{- define "lockstep.metadata" -}}
{{- $top := first . -}}
name: {{ print (include "lockstep.fullname" $top) (index . 2) | quote }}
namespace: {{ quote $top.Release.Namespace }}
labels: {{ include "lockstep.texts" (list $top.Values.commonLabels (include "lockstep.selector" (slice . 0 2) | fromJson)) }}
{{- $annotations := include "lockstep.texts" (prepend (slice . 3) $top.Values.commonAnnotations) }}
{{- if ne $annotations "{}" }}
annotations: {{ $annotations }}
{{- end }}
{{- end }}

{{/* Takes (list $ COMPONENT VALUES ANNOTATIONS), where VALUES has podLabels and podAnnotations. */}}
{{- define "lockstep.podMetadata" -}}
{{- $own := index . 2 -}}
labels: {{ include "lockstep.texts" (list (first .).Values.commonLabels $own.podLabels (include "lockstep.selector" (slice . 0 2) | fromJson)) }}
{{- with include "lockstep.texts" (list (last .) $own.podAnnotations) | fromJson }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* Ties the controller to the StatefulSets of the same rendering. */}}
{{- define "lockstep.revision" -}}
{{- $arbitrator := and .Values.arbitrator.enabled (include "lockstep.arbitratorSpec" .) }}
{{- print (include "lockstep.nodeSpec" .) $arbitrator | sha256sum | trunc 16 }}
{{- end }}
