{{- if .Values.arbitrator.enabled }}
{{- $labels := include "lockstep.labels" (list . "arbitrator") }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "lockstep.metadata" (list . "arbitrator" "-arbitrator") | nindent 2 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: 1
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      {{- include "lockstep.memberPod" . | nindent 6 }}
      containers:
        - name: arbitrator
          {{- include "lockstep.container" . | nindent 10 }}
          command: [/usr/local/libexec/lockstep/arbitrator, --options, {{ include "lockstep.tlsOptions" . | quote }}]
          resources: {{ toJson .Values.arbitrator.resources }}
          envFrom:
            - configMapRef: {name: {{ .Release.Name }}-cluster}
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
