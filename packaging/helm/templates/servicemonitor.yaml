{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "strom.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge dict .Values.serviceMonitor.labels (include "strom.labels" . | fromYaml) | toJson }}
spec:
  selector:
    matchLabels:
      {{- include "strom.selector" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - port: admin
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      scheme: {{ include "strom.scheme" . | lower }}
      {{- if .Values.tls.enabled }}
      tlsConfig:
        serverName: {{ include "strom.name" . }}-0.{{ include "strom.domain" . }} # all pods have one certificate
        ca:
          secret: {name: {{ include "strom.tlsSecret" . }}, key: ca.crt}
      {{- end }}
{{- end }}
