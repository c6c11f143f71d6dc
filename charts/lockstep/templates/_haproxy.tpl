{{- define "lockstep.servers" }}
{{- $name := include "lockstep.fullname" . }}
{{- range until (include "lockstep.maxNodes" . | int) }}
    server {{ $name }}-{{ . }} {{ $name }}-{{ . }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}:3306
{{- end }}
{{- end }}

{{/*
files/haproxy.cfg is a copy of scripts/examples/haproxy-writer-follows.cfg, which `lockstepctl haproxy` prints too. The chart
lists every node that a cluster can have, so that another number of nodes restarts no proxy.
*/}}
{{- define "lockstep.haproxy" -}}
{{- $text := .Files.Get "files/haproxy.cfg" | splitList "listen stats" | first }}
{{- $text = regexReplaceAllLiteral "(\n    server db[0-9] .*)+" $text (include "lockstep.servers" .) }}
{{- /* The pod is not started as root. */}}
{{- $text = regexReplaceAllLiteral "(?s)    # as in Debian.*local0 notice\n" $text "" }}
{{- $changes := dict
  "maxconn 4000" (printf "maxconn %d" (int .Values.proxy.maxConnections))
  "maxconn 8200" (printf "maxconn %d\n    nbthread 2" (add 200 (mul 2 .Values.proxy.maxConnections)))
  "timeout connect 2s" "timeout connect 1s"
  "on-marked-down shutdown-sessions" "on-marked-down shutdown-sessions\n    default-server downinter 250 resolvers cluster resolve-prefer ipv4 init-addr none"
  "inspect-delay 1500ms" "inspect-delay 1s"
  "bind :3306" "bind \"${POD_IP}:3306\",127.0.0.1:3306"
  "bind :3307" "bind \"${POD_IP}:3307\",127.0.0.1:3307"
  "balance leastconn" "balance leastconn\n    option redispatch 1"
}}
{{- range $old, $new := $changes }}
{{- if not (contains $old $text) }}{{ fail (printf "files/haproxy.cfg lacks '%s'" $old) }}{{ end }}
{{- $text = replace $old $new $text }}
{{- end }}
{{- $text -}}
# Only the answer that a Service is gone takes its node out. A failure of DNS does not.
resolvers cluster
    parse-resolv-conf
    timeout resolve 5s
    hold nx      10s
    hold timeout 20d
    hold refused 20d
    hold other   20d

frontend probe
    bind "${POD_IP}:8404"
    maxconn 50
    mode http
    monitor-uri /ready
{{ end }}
