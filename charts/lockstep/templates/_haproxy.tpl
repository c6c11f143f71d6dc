{{- define "lockstep.servers" }}
{{- $name := include "lockstep.fullname" . }}
{{- range until (include "lockstep.maxNodes" . | int) }}
    server {{ $name }}-{{ . }} {{ $name }}-{{ . }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}:3306
{{- end }}
{{- end }}

{{- define "lockstep.haproxy" -}}
# As scripts/examples/haproxy-writer-follows.cfg, which explains the checks. It lists every node that a cluster can have, so
# that another number of nodes restarts no proxy.
global
    maxconn {{ int .Values.proxy.maxConnections }}
    nbthread 2
    max-spread-checks 1ms

# Only the answer that a Service is gone takes its node out. A failure of DNS does not.
resolvers cluster
    parse-resolv-conf
    timeout resolve 5s
    hold nx      10s
    hold timeout 20d
    hold refused 20d
    hold other   20d

defaults
    mode tcp
    option tcpka
    timeout connect 1s
    timeout client  24h
    timeout server  24h
    timeout check   1500ms
    default-server check port 9200 inter 500 fastinter 200 downinter 250 rise 1 fall 2 on-marked-down shutdown-sessions
    default-server resolvers cluster resolve-prefer ipv4 init-addr none

frontend writes
    bind "${POD_IP}:3306",127.0.0.1:3306
    tcp-request inspect-delay 1s
    tcp-request content accept if { nbsrv(writer) gt 0 } || { nbsrv(writer_lately) eq 0 } || WAIT_END
    use_backend fallback if { nbsrv(writer) eq 0 } { nbsrv(writer_lately) eq 0 }
    default_backend writer

backend writer
    retries 0
    option httpchk GET /writer?drain=404
    http-check disable-on-404
    tcp-request inspect-delay 1s
    tcp-request content accept if { nbsrv(writer) gt 0 } || WAIT_END
    {{- template "lockstep.servers" . }}

backend writer_lately
    option httpchk GET /writer
    default-server fastinter 8s
    {{- template "lockstep.servers" . }}

backend fallback
    balance first
    retries 0
    option httpchk GET /?drain=404
    http-check disable-on-404
    default-server fastinter 500 rise 5
    {{- template "lockstep.servers" . }}

listen readers
    bind "${POD_IP}:3307",127.0.0.1:3307
    balance leastconn
    option redispatch 1
    option httpchk GET /replica?drain=404
    http-check disable-on-404
    use_backend writer if { nbsrv(readers) eq 0 }
    {{- template "lockstep.servers" . }}

frontend probe
    bind "${POD_IP}:8404"
    mode http
    monitor-uri /ready
{{ end }}
