{{- $labels := include "lockstep.selector" (list . "proxy") }}
# HAProxy asks the nodes themselves for the writer, so a failover does not wait for Kubernetes.
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "lockstep.metadata" (list . "proxy" "-proxy") | nindent 2 }}
spec:
  replicas: {{ .Values.proxy.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 100%}
  selector:
    matchLabels: {{ $labels }}
  template:
    {{- $annotations := dict "lockstep/haproxy" (print (include "lockstep.haproxy" . | trim) "\n") }}
    metadata: {{- include "lockstep.podMetadata" (list . "proxy" .Values.proxy $annotations) | nindent 6 }}
    spec:
      {{- include "lockstep.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      {{- with .Values.proxy.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      {{- $apart := dict "maxSkew" 1 "topologyKey" .Values.topologyKey "whenUnsatisfiable" "ScheduleAnyway" "matchLabelKeys" (list "pod-template-hash") }}
      {{- include "lockstep.spread" (list . "proxy" (.Values.proxy.topologySpreadConstraints | default (list $apart))) | nindent 6 }}
      containers:
        - name: haproxy
          {{- include "lockstep.container" . | nindent 10 }}
          command: [haproxy, -W, -db, -f, /etc/haproxy/haproxy.cfg]
          resources: {{ toJson .Values.proxy.resources }}
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
          ports:
            - {name: writer, containerPort: 3306}
            - {name: readers, containerPort: 3307}
            - {name: probe, containerPort: 8404}
          readinessProbe:
            httpGet: {path: /ready, port: probe}
            initialDelaySeconds: 3 # for its first checks of the nodes
            periodSeconds: 3
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec:
                command: [sleep, "10"] # until no Service leads here, and short sessions have ended
          volumeMounts:
            - {name: config, mountPath: /etc/haproxy}
        {{- with .Values.proxy.sidecars }}{{ toYaml . | nindent 8 }}{{ end }}
      volumes:
        - name: config
          downwardAPI:
            items:
              - path: haproxy.cfg
                fieldRef: {fieldPath: "metadata.annotations['lockstep/haproxy']"}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "lockstep.metadata" (list . "proxy" "-proxy") | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{ $labels }}
