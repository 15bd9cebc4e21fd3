{{- define "strom.protocol" -}}
{{ if .Values.auth.enabled }}SASL_{{ end }}{{ ternary "SSL" "PLAINTEXT" .Values.tls.enabled }}
{{- end }}

{{- define "strom.scheme" -}}
{{ ternary "HTTPS" "HTTP" .Values.tls.enabled }}
{{- end }}

{{/* New pods must agree on the id even while the old ones are down. The last character of 16 bytes has two bits. */}}
{{- define "strom.clusterId" -}}
{{ .Values.clusterId | default (printf "%.21sA" (sha256sum (print .Release.Namespace "/" .Release.Name))) }}
{{- end }}

{{/* The number of separate controllers. `--reuse-values` can leave `diskless` out. */}}
{{- define "strom.controllers" -}}
{{ if (.Values.diskless).enabled }}1{{ else }}{{ .Values.controllers.replicas }}{{ end }}
{{- end }}

{{/* Nodes that differ in these values cannot work together, so a rolling update cannot change them. */}}
{{- define "strom.fixed" -}}
tls.enabled={{ .Values.tls.enabled }}
auth.enabled={{ .Values.auth.enabled }}
{{- if (.Values.diskless).enabled }}
diskless.enabled=true
tier.url={{ .Values.tier.url }}
{{- else }}
controllers.replicas{{ if .Values.controllers.replicas }}>{{ else }}={{ end }}0
{{- end }}
clusterId={{ include "strom.clusterId" . }}
{{- end }}

{{/* The hosts that the values give to the brokers for clients outside, with spaces between them. */}}
{{- define "strom.externalHosts" -}}
{{- with .Values.external -}}
{{- $fixed := list -}}
{{- range .perBroker }}{{ $fixed = append $fixed .loadBalancerIP }}{{ end -}}
{{- if .hosts }}{{ join " " .hosts }}{{ else if and (not .domain) (eq (len $fixed) (len (compact $fixed))) }}{{ join " " $fixed }}{{ end -}}
{{- end -}}
{{- end }}

{{/* Not empty if brokers ask Kubernetes for the addresses of their load balancers. */}}
{{- define "strom.findsBalancer" -}}
{{- with .Values.external }}{{ if and .enabled (eq .type "LoadBalancer") (not .domain) (not (include "strom.externalHosts" $)) }}yes{{ end }}{{ end -}}
{{- end }}

{{/* The settings that follow from other values than `config`, as YAML. Takes the root and a role. */}}
{{- define "strom.ownSettings" -}}
{{- $root := first . }}
{{- $values := $root.Values }}
{{- $protocol := include "strom.protocol" $root }}
log.dirs: /var/lib/kafka/data
controller.listener.names: CONTROLLER
listener.security.protocol.map: {{ replace "*" $protocol "CLIENT:*,CONTROLLER:*,EXTERNAL:*,INTERNAL:*" }}
strom.admin.listener: {{ include "strom.scheme" $root }}://:9644
{{- if eq (last .) "broker" }}
inter.broker.listener.name: INTERNAL
{{- if $values.racks.relays }}
strom.relay.ports: CLIENT:9100-9163
{{- end }}
strom.admin.services: {{ prepend $values.http.services "metrics" | join "," }}
strom.admin.hosts: {{ concat (list (include "strom.serviceNames" $root)) $values.http.hosts (list ($values.ingress).host) | compact | uniq | join "," }}
{{- end }}
{{- if $values.auth.enabled }}
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
{{- /* Old and new pods must accept each other while auth.nodeUser changes. */}}
{{- $nodeUsers := list "strom-nodes" (ternary "" "strom-nodes-2" (has "strom-nodes-2" $values.auth.users)) | compact }}
super.users: User:{{ concat $nodeUsers $values.auth.superUsers | join ";User:" }}
sasl.mechanism.controller.protocol: SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol: SCRAM-SHA-512
{{- end }}
{{- if ($values.diskless).enabled }}
controller.quorum.voters: 1000@{{ include "strom.addresses" (list $root (print (include "strom.name" $root) "-controller") 1 9093) }}
log.diskless.enable: true
strom.metadata.in.tier: true
{{- end }}
{{- with $values.tier.url }}
strom.tier: {{ quote . }}
{{- end }}
{{- with $values.tier.endpoint }}
strom.tier.endpoint: {{ quote . }}
{{- end }}
{{- with $values.tier.region }}
strom.tier.region: {{ quote . }}
{{- end }}
{{- end }}

{{/* Takes a key and a value, and gives the value as text. Helm would print a large number as 1e+09. */}}
{{- define "strom.settingText" -}}
{{- $value := last . -}}
{{- if and (kindIs "float64" $value) (ge $value 9007199254740992.0) -}}
{{- fail (printf "config: put the value of %s in quotes, because Helm rounds so large a number" (first .)) -}}
{{- end -}}
{{ if kindIs "string" $value }}{{ $value }}{{ else if kindIs "slice" $value }}{{ join "," $value }}{{ else }}{{ toJson $value }}{{ end }}
{{- end }}

{{/* The properties file of a role; scripts/start adds what differs between pods. Takes the root and the role. */}}
{{- define "strom.properties" -}}
{{- $values := (first .).Values }}
{{- $settings := include "strom.ownSettings" . | fromYaml }}
{{- /* Of two brokers, neither could restart if writes or votes needed both. */}}
{{- $isPair := and (eq (int $values.brokers.replicas) 2) (not ($values.diskless).enabled) }}
{{- $_ := set $settings "min.insync.replicas" (ternary 1 2 $isPair) }}
{{- $_ = set $settings "controller.quorum.auto.join.enable" (not (and $isPair (not $values.controllers.replicas))) }}
{{- /* Without TLS the monitor has no other way to send its password, which is good only for the metrics. */}}
{{- if and (include "strom.monitorSecret" (first .)) (not $values.tls.enabled) }}
{{- $_ = set $settings "strom.sasl.plain.without.tls" true }}
{{- end }}
{{- if $values.racks.enabled }}
{{- $_ = set $settings "replica.selector.class" "org.apache.kafka.common.replica.RackAwareReplicaSelector" }}
{{- end }}
{{- range $key, $value := $values.config }}
{{- if not (kindIs "invalid" $value) }}{{ $_ = set $settings $key $value }}{{ end }}
{{- end }}
{{- range $key, $value := $settings }}
{{- $text := include "strom.settingText" (list $key $value) -}}
{{ $key }}={{ $text | replace "\\" "\\\\" | replace "\n" "\\n" | replace "\r" "\\r" }}
{{ end }}
{{- end }}
