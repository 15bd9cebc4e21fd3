{{- /* `--reuse-values` can leave these values out. */}}
{{- if (.Values.prometheusRule).enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "strom.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge dict (default dict .Values.prometheusRule.labels) (include "strom.labels" . | fromYaml) | toJson }}
spec:
  {{- .Files.Get "generated/alerts.yaml" | nindent 2 }}
{{- end }}
{{- if (.Values.dashboard).enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "strom.name" . }}-dashboard
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge dict (.Values.dashboard.labels | default (dict "grafana_dashboard" "1")) (include "strom.labels" . | fromYaml) | toJson }}
data:
  strom.json: {{ .Files.Get "generated/dashboard.json" | fromJson | toJson | toJson }}
{{- end }}
