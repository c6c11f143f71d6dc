{{- /* Refuses a harmful change before it is made, where Helm can see the cluster. It renders nothing, and no manifest depends on it. */}}
{{- $name := include "lockstep.fullname" . }}
{{- $namespace := .Release.Namespace }}
{{- /* Helm would adopt such an object and report success, and Kubernetes would then delete it. */}}
{{- range $suffix, $kind := dict "" "StatefulSet" "-arbitrator" "StatefulSet" "-proxy" "Deployment" "-controller" "Deployment" }}
{{- if ((lookup "apps/v1" $kind $namespace (print $name $suffix)).metadata).deletionTimestamp }}
{{- fail (printf "The former %s %s%s is still being deleted. Repeat this command when its pods are gone" $kind $name $suffix) }}
{{- end }}
{{- end }}

{{- /* A release can have several clusters. The annotation has the place of each among the charts; 0.5.0 had only one. */}}
{{- $place := dir .Template.BasePath }}
{{- $before := 0 }}
{{- range (lookup "apps/v1" "StatefulSet" $namespace "").items }}
{{- $labels := .metadata.labels | default dict }}
{{- $chart := get (.metadata.annotations | default dict) "lockstep/chart" | default $place }}
{{- if eq .metadata.name $name }}
{{- $before = int .spec.replicas }}
{{- else if and (eq (get $labels "lockstep/member-of") .metadata.name) (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (eq $chart $place) }}
{{- fail (printf "This release has the cluster %s, which an empty one named %s would replace. Set fullnameOverride=%[1]s for the chart %[3]s" .metadata.name $name $chart) }}
{{- end }}
{{- end }}

{{- $late := list }}
{{- $barred := list }}
{{- range $i := until (int .Values.nodes) }}
{{- $pod := printf "%s-%d" $name $i }}
{{- if gt $before (int $.Values.nodes) }}
{{- $ready := false }}
{{- range ((lookup "v1" "Pod" $namespace $pod).status).conditions }}{{ if eq .type "Ready" }}{{ $ready = eq .status "True" }}{{ end }}{{ end }}
{{- if not $ready }}{{ $late = append $late $pod }}{{ end }}
{{- else if and (ge $i $before) (hasKey (((lookup "v1" "PersistentVolumeClaim" $namespace (print "data-" $pod)).metadata).labels | default dict) "lockstep/removed") }}
{{- $barred = append $barred (print "pvc/data-" $pod) }}
{{- end }}
{{- end }}
{{- if $late }}
{{- fail (printf "No node is removed, because these pods are to stay and are not Synced: %s. Repair them first, with the former number of nodes" (join " " $late)) }}
{{- end }}
{{- if $barred }}
{{- fail (printf "A node that was removed cannot return with its former claim. Save what only that has, such as rows of MyISAM tables. Then run 'kubectl --namespace %s delete %s', and repeat this command" $namespace (join " " $barred)) }}
{{- end }}
