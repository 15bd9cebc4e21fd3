{{- if .Values.serviceMonitor.enabled }}
{{- $secret := include "strom.monitorSecret" . }}
{{- if and $secret (not .Values.serviceMonitor.secretName) }}
{{- /* Without a cluster even a list is empty. Each rendering would then have another password than the pods that run. */}}
{{- if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "") }}
{{- fail "serviceMonitor.secretName must name a Secret with username and password, because Helm sees no cluster in which to keep a password of its own" }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "strom.metadata" (list . "-monitor") | nindent 2 }}
data:
  username: {{ b64enc "prometheus" }}
  password: {{ dig "data" "password" (randAlphaNum 32 | b64enc) (lookup "v1" "Secret" .Release.Namespace $secret) | quote }}
---
{{- end }}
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
      {{- with $secret }}
      basicAuth:
        username: {name: {{ quote . }}, key: username}
        password: {name: {{ quote . }}, key: password}
      {{- end }}
      {{- if .Values.tls.enabled }}
      tlsConfig:
        serverName: {{ include "strom.name" . }}-0.{{ include "strom.domain" . }} # all pods have one certificate
        ca:
          secret: {name: {{ include "strom.tlsSecret" . }}, key: ca.crt}
      {{- end }}
{{- end }}
