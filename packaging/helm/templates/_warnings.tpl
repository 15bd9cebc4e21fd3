{{/* A line for each value that has no effect, but is not refused: a parent chart passes it to all of its charts. */}}
{{- define "strom.warnings" -}}
{{- $values := .Values }}
{{- range omit (default dict $values.global) "imageRegistry" "imagePullSecrets" "storageClass" "defaultStorageClass" "compatibility" | keys | sortAlpha }}
global.{{ . }} has no effect on this chart.
{{- end }}
{{- if and ($values.global).imageRegistry (not (hasPrefix (trimSuffix "/" $values.global.imageRegistry | printf "%s/") (include "strom.image" .))) }}
global.imageRegistry has no effect, because image.repository names a registry.
{{- end }}
{{- with ((($values.global).compatibility).openshift).adaptSecurityContext }}
  {{- if not (has . (list "auto" "force" "disabled")) }}
global.compatibility.openshift.adaptSecurityContext has no effect unless it is auto or force.
  {{- end }}
{{- end }}
{{- range $suffix, $pool := dict "" $values.brokers "-controller" $values.controllers }}
  {{- $set := print (include "strom.name" $) $suffix }}
  {{- if and .replicas (not ($values.diskless).enabled) (not .storage.className) (ne (include "strom.storageClass" (list $ $set $pool)) (include "strom.globalClass" $)) }}
The global storage class has no effect on the StatefulSet {{ $set }}, which exists and keeps its class.
  {{- end }}
{{- end }}
{{- if eq (toString $values.enabled) "false" }}
enabled=false has no effect, except as the condition of a parent chart.
{{- end }}
{{- end }}
