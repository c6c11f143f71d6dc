{{/* Checks the value of an option against its row in files/*-types.yaml, and gives it as the server reads it. */}}

{{/* Takes a value, and gives "yes", "no", or nothing if it is no boolean. The words are the provider's. */}}
{{- define "lockstep.boolean" -}}
{{- $word := include "lockstep.text" . | trim | lower }}
{{- if has $word (list "yes" "true" "on" "1" "y" "yep" "yeah" "sure") }}yes
{{- else if has $word (list "no" "false" "off" "0" "n" "nope" "none") }}no
{{- end }}
{{- end }}

{{/* The templates below take a dict of `where` (for an error), `row`, `value`, `text` (the value as text) and `server`. */}}

{{- define "lockstep.checkRange" -}}
{{- $below := and (hasKey .row "min") (lt (float64 .number) (float64 .row.min)) }}
{{- if or $below (and (hasKey .row "max") (gt (float64 .number) (float64 .row.max))) }}
{{- fail (printf "%s is %s, and must be %s %s" .where .text (ternary "at least" "at most" $below) (toJson (ternary .row.min .row.max $below))) }}
{{- end }}
{{- end }}

{{/* 1Gi, 1GiB and 1GB become 1G. */}}
{{- define "lockstep.value.integer" -}}
{{- $text := regexReplaceAll "^([0-9]+) *([KMGTkmgt])(?i:i?b?)$" (trim .text) "${1}${2}" }}
{{- if regexMatch (printf "^[-+]?[0-9]+[KMGTkmgt%s]?$" (ternary "PEpe" "" .server)) $text }}
{{- $factor := get (dict "K" 1024 "M" 1048576 "G" 1073741824 "T" 1099511627776) (regexFind "[A-Z]$" (upper $text)) | default 1 }}
{{- include "lockstep.checkRange" (set . "number" (mulf (regexFind "^[-+]?[0-9]+" $text) $factor)) }}
{{- else if not (or (has $text (.row.of | default list)) (and (not .server) (regexMatch "^0[xX][0-9a-fA-F]+$" $text))) }}
{{- fail (printf "%s is %s, and must be a whole number, which may end with K, M, G or T, such as 1536M" .where .text) }}
{{- end }}
{{- $text }}
{{- end }}

{{- define "lockstep.value.number" -}}
{{- if not (regexMatch "^[-+]?([0-9]+[.]?[0-9]*|[.][0-9]+)([eE][-+]?[0-9]+)?$" (trim .text)) }}
{{- fail (printf "%s is %s, and must be a number without a unit, such as 0.5" .where .text) }}
{{- end }}
{{- include "lockstep.checkRange" (set . "number" (trim .text)) }}
{{- trim .text }}
{{- end }}

{{- define "lockstep.value.period" -}}
{{- $text := trim .text | upper }}
{{- $number := "([0-9]+[.]?[0-9]*|[.][0-9]+)" }}
{{- $seconds := 0 }}
{{- if regexMatch (print "^" $number "$") $text }}
{{- $seconds = $text }}
{{- else if regexMatch (replace "#" $number "^P(#Y)?(#M)?(#W)?(#D)?T?(#H)?(#M)?(#S)?$") $text }}
{{- $units := dict "Y" 31536000 "M" 2592000 "W" 604800 "D" 86400 "H" 3600 "S" 1 }}
{{- range regexFindAll "[0-9.]+[A-Z]|T" $text -1 }}
{{- $unit := regexFind "[A-Z]" . }}
{{- if ne $unit "T" }}{{ $seconds = addf $seconds (mulf (trimSuffix $unit .) (get $units $unit)) }}{{ end }}
{{- if ne $unit "Y" }}{{ $_ := set $units "M" 60 }}{{ end }}
{{- end }}
{{- else }}
{{- fail (printf "%s is %s, and must be a number of seconds or a period such as PT30S, PT10M or P3D" .where .text) }}
{{- end }}
{{- include "lockstep.checkRange" (set . "number" $seconds) }}
{{- trim .text }}
{{- end }}

{{- define "lockstep.value.boolean" -}}
{{- include "lockstep.boolean" .value | required (printf "%s is %s, and must be yes or no" .where .text) }}
{{- end }}

{{/* YAML reads YES, NO, ON and OFF as booleans. The server also takes a choice's number, or the beginning of its name. */}}
{{- define "lockstep.value.choice" -}}
{{- $wanted := list (trim .text | upper) }}
{{- if kindIs "bool" .value }}{{ $wanted = ternary (list "ON" "YES" "TRUE") (list "OFF" "NO" "FALSE") .value }}{{ end }}
{{- $found := list }}
{{- $begun := list }}
{{- range $index, $choice := .row.of }}
{{- if has (upper $choice) $wanted }}{{ $found = append $found $choice }}{{ end }}
{{- if and $.server $.text (or (hasPrefix (upper $.text) (upper $choice)) (eq $.text (toString $index))) }}{{ $begun = append $begun $choice }}{{ end }}
{{- end }}
{{- if and $found (kindIs "bool" .value) }}{{ first $found }}
{{- else if or $found (eq (len $begun) 1) }}{{ trim .text }}
{{- else }}{{ fail (printf "%s is %s, and must be one of %s" .where .text (join ", " .row.of)) }}
{{- end }}
{{- end }}

{{- define "lockstep.value.choices" -}}
{{- $text := nospace .text }}
{{- if kindIs "bool" .value }}
{{- $text = include "lockstep.value.choice" . }}
{{- else if not (regexMatch "^([0-9]*|(?i)all)$" $text) }}
{{- range splitList "," $text | compact }}
{{- $_ := include "lockstep.value.choice" (dict "where" (print "A part of " $.where) "row" $.row "value" . "text" . "server" true) }}
{{- end }}
{{- end }}
{{- $text }}
{{- end }}

{{- define "lockstep.value.text" -}}
{{- if kindIs "bool" .value }}
{{- fail (printf "%s takes a text, and YAML has read its value as the boolean %s. Put the value in quotes, or remove it" .where .text) }}
{{- end }}
{{- .text }}
{{- end }}

{{- define "lockstep.value.any" -}}
{{- if kindIs "bool" .value }}{{ ternary (ternary "ON" "OFF" .value) (ternary "yes" "no" .value) .server }}{{ else }}{{ .text }}{{ end }}
{{- end }}

{{- define "lockstep.value.none" -}}
{{- fail (printf "%s is a variable that no option file can set. Remove it; time_zone is default_time_zone there, and tx_isolation is transaction_isolation" .where) }}
{{- end }}

{{/* Takes (list WHERE ROW VALUE IS_OF_SERVER). */}}
{{- define "lockstep.value" -}}
{{- $row := index . 1 }}
{{- $text := include "lockstep.text" (index . 2) }}
{{- $type := ternary "any" $row.type (and (hasKey $row "unsettable") (regexMatch "^(|0|-.*|nan)$" $text)) }}
{{- include (print "lockstep.value." $type) (dict "where" (first .) "row" $row "value" (index . 2) "text" $text "server" (last .)) }}
{{- end }}
