# It has no permissions. A role in S3 can trust it.
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "lockstep.metadata" (list . "node" "" (.Values.serviceAccount).annotations) | nindent 2 }}
---
apiVersion: apps/v1
kind: StatefulSet
{{- $marks := dict "lockstep/revision" (include "lockstep.revision" .) "lockstep/chart" (dir .Template.BasePath) }}
metadata: {{- include "lockstep.metadata" (list . "node" "" $marks) | nindent 2 }}
spec: {{- include "lockstep.nodeSpec" . }}

{{- define "lockstep.nodeSpec" }}
{{- $name := include "lockstep.fullname" . }}
{{- $hasStore := or .Values.backup.url .Values.restore.url }}
{{- /* In a ConfigMap, a wrong setting would also reach the pods that have not been replaced. */}}
{{- $options := include "lockstep.optionFile" . }}
{{- $annotations := dict "kubectl.kubernetes.io/default-container" "mariadb" "lockstep/options" $options }}
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.nodes }}
  podManagementPolicy: Parallel # a single pod has no quorum, and would never become ready
  updateStrategy: {type: OnDelete} # the controller replaces the pods
  selector:
    matchLabels: {{ include "lockstep.selector" (list . "node") }}
  template:
    metadata: {{- include "lockstep.podMetadata" (list . "node" .Values $annotations) | nindent 6 }}
    spec:
      {{- include "lockstep.memberPod" (list . "node" .Values) | nindent 6 }}
      serviceAccountName: {{ quote $name }}
      terminationGracePeriodSeconds: 120
      initContainers:
        # The kubelet would create these for root. The controller generates passwords only for volumes that are reported empty.
        - name: directories
          {{- include "lockstep.container" . | nindent 10 }}
          command:
            - sh
            - -ec
            - mkdir -p /mnt/mysql /mnt/lockstep; files=$(ls -A /mnt/mysql); [ -n "$files" ] || printf empty >/dev/termination-log
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /mnt}
        {{- with .Values.initContainers }}{{ toYaml . | nindent 8 }}{{ end }}
      containers:
        - name: mariadb
          {{- include "lockstep.container" . | nindent 10 }}
          resources: {{ toJson .Values.resources }}
          envFrom:
            - configMapRef: {name: {{ $name }}-cluster}
          env:
            - name: LOCKSTEP_NODE_ADDRESS
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - {name: LOCKSTEP_LINGER, value: "15"}
            - {name: LOCKSTEP_SHARED_SETTINGS, value: "no"}
            {{- /* With a binary log, the server_id is part of each GTID. */}}
            {{- if not (regexMatch "(?m)^log.bin( |$)" $options) }}
            - {name: LOCKSTEP_SERVER_ID, value: ordinal}
            {{- end }}
            - {name: LOCKSTEP_SCRUB, value: {{ ternary "yes" "no" .Values.scrub.enabled | quote }}}
            {{- with .Values.scrub.options }}
            - {name: LOCKSTEP_SCRUB_OPTIONS, value: {{ join "\n" . | quote }}}
            {{- end }}
            {{- if .Values.backup.url }}
            - {name: LOCKSTEP_BACKUP, value: {{ include "lockstep.backupArguments" . | quote }}}
            {{- end }}
            {{- if .Values.restore.url }}
            - {name: LOCKSTEP_RESTORE, value: {{ include "lockstep.restoreArguments" . | quote }}}
            {{- end }}
            - {name: MARIADB_AUTO_UPGRADE, value: "1"}
            - name: MARIADB_ROOT_PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ include "lockstep.authSecret" . }}, key: root-password}
            {{- with .Values.auth.database }}
            - {name: LOCKSTEP_CREATE_MISSING, value: "yes"}
            - {name: MARIADB_DATABASE, value: {{ quote . }}}
            {{- end }}
            {{- with .Values.auth.user }}
            - {name: MARIADB_USER, value: {{ quote . }}}
            - name: MARIADB_PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ include "lockstep.authSecret" $ }}, key: password}
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: sql, containerPort: 3306}
            - {name: replication, containerPort: 4567}
            - {name: health, containerPort: 9200}
          # No liveness probe: it would kill a node that waits for quorum or receives an SST.
          readinessProbe:
            httpGet: {path: /, port: health}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop:
              exec:
                command: [sh, -c, "timeout 30 lockstepctl drain --yes --close --timeout 5 || true"]
          volumeMounts:
            - {name: data, mountPath: /var/lib/mysql, subPath: mysql}
            - {name: data, mountPath: /var/lib/lockstep, subPath: lockstep}
            - {name: options, mountPath: /etc/mysql/conf.d}
            - {name: tls, mountPath: /run/tls}
            - {name: health-token, mountPath: /run/health}
            - {name: socket, mountPath: /run/mysqld}
            - {name: supervisor, mountPath: /run/lockstep-container}
            - {name: tmp, mountPath: /tmp}
            - {name: scratch, mountPath: /var/tmp}
            {{- if $hasStore }}
            - {name: s3, mountPath: /run/s3}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
        {{- with .Values.sidecars }}{{ toYaml . | nindent 8 }}{{ end }}
      volumes:
        - name: options
          downwardAPI:
            items:
              - path: chart.cnf
                fieldRef: {fieldPath: "metadata.annotations['lockstep/options']"}
        - name: tls
          secret: {secretName: {{ include "lockstep.tlsSecret" . }}, defaultMode: 0440}
        - name: health-token
          secret: {secretName: {{ $name }}-health, optional: true, defaultMode: 0440}
        - {name: socket, emptyDir: {}}
        - {name: supervisor, emptyDir: {medium: Memory}}
        - {name: tmp, emptyDir: {}}
        - name: scratch
          {{- .Values.scratchVolume | default (dict "emptyDir" dict) | toYaml | nindent 10 }}
        {{- if $hasStore }}
        {{- $s3 := .Values.s3 }}
        - name: s3
          projected:
            defaultMode: 0440
            sources:
              {{- range $file, $secret := dict "credentials" $s3.credentialsSecret "archive.key" $s3.keySecret "ca.crt" $s3.caSecret }}
              {{- if $secret }}
              - secret: {name: {{ quote $secret }}, items: [{key: {{ $file }}, path: {{ $file }}}]}
              {{- end }}
              {{- end }}
              {{- if $s3.webIdentity.roleArn }}
              - serviceAccountToken: {path: token, audience: {{ quote $s3.webIdentity.audience }}}
              {{- end }}
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates: {{- include "lockstep.claim" (list . .Values.storage.size) | nindent 4 }}
{{- end }}
