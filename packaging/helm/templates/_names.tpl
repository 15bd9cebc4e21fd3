{{/*
The name of the objects. A StatefulSet's has at most 52 characters, with "-controller". A Service's begins with a letter
and has no dots. A hash keeps apart the releases whose names must be changed for that.
*/}}
{{- define "strom.name" -}}
{{- $name := ternary .Release.Name (print "strom-" .Release.Name) (hasPrefix "strom" .Release.Name) -}}
{{- if or (gt (len $name) 41) (contains "." $name) -}}
{{ $name | replace "." "-" | trunc 32 }}-{{ sha256sum $name | trunc 8 }}
{{- else -}}
{{ $name }}
{{- end -}}
{{- end }}

{{/* What follows a pod's name in its address. */}}
{{- define "strom.domain" -}}
{{ include "strom.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The names of the clients' Service, with commas between them. */}}
{{- define "strom.serviceNames" -}}
{{- $long := print (include "strom.name" .) "." .Release.Namespace -}}
{{ include "strom.name" . }},{{ $long }},{{ $long }}.svc,{{ $long }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Takes the root, the name of a StatefulSet, a number of pods and a port. */}}
{{- define "strom.addresses" -}}
{{- range $ordinal := until (int (index . 2)) -}}
{{ if $ordinal }},{{ end }}{{ index $ 1 }}-{{ $ordinal }}.{{ include "strom.domain" (first $) }}:{{ last $ }}
{{- end -}}
{{- end }}

{{/* The user as which the nodes log in. `--reuse-values` can leave the value out. */}}
{{- define "strom.nodeUser" -}}
{{ .Values.auth.nodeUser | default "strom-nodes" }}
{{- end }}

{{- define "strom.account" -}}
{{ .Values.serviceAccount.name | default (include "strom.name" .) }}
{{- end }}

{{/* Not empty if the service account is not the chart's. `--reuse-values` can leave `create` out. */}}
{{- define "strom.hasForeignAccount" -}}
{{ if eq (toString .Values.serviceAccount.create) "false" }}yes{{ end }}
{{- end }}

{{- define "strom.tlsSecret" -}}
{{ .Values.tls.secretName | default (print (include "strom.name" .) "-tls") | quote }}
{{- end }}

{{/* Selects brokers and controllers. The pods of Jobs have another name. */}}
{{- define "strom.selector" -}}
app.kubernetes.io/name: strom
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "strom.labels" -}}
{{ include "strom.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ print .Chart.Name "-" .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Takes the root and the end of the object's name. */}}
{{- define "strom.metadata" -}}
name: {{ include "strom.name" (first .) }}{{ last . }}
namespace: {{ quote (first .).Release.Namespace }}
labels:
  {{- include "strom.labels" (first .) | nindent 2 }}
{{- end }}

{{/* The Secret with which the ServiceMonitor logs in; empty if there is no monitor, or the metrics are open. */}}
{{- define "strom.monitorSecret" -}}
{{- $isOpen := eq (get .Values.config "strom.admin.metrics.open" | toString | lower) "true" -}}
{{- if and .Values.serviceMonitor.enabled (or .Values.auth.enabled .Values.tls.requireClientCertificates) (not $isOpen) -}}
{{ .Values.serviceMonitor.secretName | default (print (include "strom.name" .) "-monitor") }}
{{- end -}}
{{- end }}
