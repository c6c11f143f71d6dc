{{- $name := include "lockstep.fullname" . }}
# Gives each pod its DNS name.
apiVersion: v1
kind: Service
metadata: {{- include "lockstep.metadata" (list . "discovery" "-nodes") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # after a full outage no pod is ready, and they must find each other
  selector: {lockstep/member-of: {{ quote $name }}}
  ports:
    - {name: replication, port: 4567}
    - {name: health, port: 9200, targetPort: health} # by name, which leaves the arbitrator out
{{- range $suffix, $port := dict "" "writer" "-read" "readers" }}
---
apiVersion: v1
kind: Service
metadata: {{- include "lockstep.metadata" (list $ "proxy" $suffix $.Values.service.annotations) | nindent 2 }}
spec:
  type: {{ $.Values.service.type }}
  selector: {{ include "lockstep.selector" (list $ "proxy") }}
  ports:
    - {name: sql, port: 3306, targetPort: {{ $port }}}
{{- end }}
{{- range until (int .Values.nodes) }}
---
# An address that outlasts the pod. With the pod's own, the proxy would depend on how long DNS answers are cached.
apiVersion: v1
kind: Service
metadata: {{- include "lockstep.metadata" (list $ "node" (printf "-%d" .)) | nindent 2 }}
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $name }}-{{ . }}}
  ports:
    - {name: sql, port: 3306}
    - {name: health, port: 9200}
{{- end }}
