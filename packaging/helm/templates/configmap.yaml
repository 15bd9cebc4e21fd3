{{- $name := include "strom.name" . }}
{{- $firstBrokers := min 3 .Values.brokers.replicas }}
{{- $controllers := include "strom.controllers" . | int }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "strom.metadata" (list . "") | nindent 2 }}
data:
  # A change of this key restarts no pod, so a cluster grows and shrinks without a rolling update.
  release: |
    NAME={{ $name }}
    NAMESPACE={{ .Release.Namespace }}
    DOMAIN={{ include "strom.domain" . }}
    PROTOCOL={{ include "strom.protocol" . }}
    BROKERS={{ .Values.brokers.replicas }}
    CONTROLLERS={{ $controllers }}
    BOOTSTRAP={{ include "strom.addresses" (list . $name $firstBrokers 9095) }}
    {{- if $controllers }}
    QUORUM={{ include "strom.addresses" (list . (print $name "-controller") $controllers 9093) }}
    {{- else }}
    QUORUM={{ include "strom.addresses" (list . $name $firstBrokers 9093) }}
    {{- end }}
  fixed: |
    {{- include "strom.fixed" . | nindent 4 }}
  {{- range list "broker" "controller" }}
  {{ . }}.properties: {{ include "strom.properties" (list $ .) | toJson }}
  {{- end }}
  {{- (.Files.Glob "scripts/{common.sh,discover,start,strom}").AsConfig | nindent 2 }}
