{{- if .Values.arbitrator.enabled }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "lockstep.metadata" (list . "arbitrator" "-arbitrator" (dict "lockstep/revision" (include "lockstep.revision" .))) | nindent 2 }}
spec: {{- include "lockstep.arbitratorSpec" . }}
{{- end }}

{{- define "lockstep.arbitratorSpec" }}
{{- $name := include "lockstep.fullname" . }}
  serviceName: {{ $name }}-nodes
  replicas: 1
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {{ include "lockstep.selector" (list . "arbitrator") }}
  template:
    metadata: {{- include "lockstep.podMetadata" (list . "arbitrator" .Values.arbitrator dict) | nindent 6 }}
    spec:
      {{- include "lockstep.memberPod" (list . "arbitrator" .Values.arbitrator) | nindent 6 }}
      containers:
        - name: arbitrator
          {{- include "lockstep.container" . | nindent 10 }}
          command: [/usr/local/libexec/lockstep/arbitrator, --options, {{ include "lockstep.tlsOptions" . | quote }}]
          resources: {{ toJson .Values.arbitrator.resources }}
          envFrom:
            - configMapRef: {name: {{ $name }}-cluster}
          ports:
            - {name: replication, containerPort: 4567}
          readinessProbe:
            exec:
              command:
                - sh
                - -c
                - test "$(lockstepctl status --json --arbitrator=/var/lib/lockstep/arbitrator | jq .quorum)" = true
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockstep}
            - {name: tls, mountPath: /run/tls}
      volumes:
        - name: tls
          secret: {secretName: {{ include "lockstep.tlsSecret" . }}, defaultMode: 0440}
  volumeClaimTemplates: {{- include "lockstep.claim" (list . .Values.arbitrator.storageSize) | nindent 4 }}
{{- end }}
