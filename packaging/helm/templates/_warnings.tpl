{{/* A line for each value that has no effect, but is not refused: earlier charts took it, or other charts need it. */}}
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
{{- with $values.controllers }}
  {{- if and (eq (include "strom.controllers" $) "0") (or .storage.className .nodeSelector .tolerations .affinity) }}
The values of controllers have no effect with controllers.replicas=0.
  {{- end }}
{{- end }}
{{- with $values.external }}
  {{- if not .enabled }}
    {{- if or .annotations .sourceRanges .allowAnonymous (eq .type "NodePort") }}
The values of external have no effect without external.enabled=true.
    {{- end }}
  {{- else if eq .type "NodePort" }}
    {{- if ne (int .port) 9094 }}
external.port has no effect on clients with NodePort; they use external.nodePort.
    {{- end }}
  {{- else }}
    {{- if ne (int .nodePort) 30010 }}
external.nodePort has no effect with LoadBalancer.
    {{- end }}
    {{- if and (regexMatch "(^| )[0-9.]+( |$)" (join " " .hosts)) (not .perBroker) }}
external.hosts only names addresses. To have the load balancers ask for them, set external.perBroker.
    {{- end }}
  {{- end }}
{{- end }}
{{- if and $values.tls.certManager.extraNames (not $values.tls.certManager.issuerRef) }}
tls.certManager.extraNames has no effect without tls.certManager.issuerRef.
{{- end }}
{{- if and (not $values.racks.enabled) (ne $values.racks.nodeLabel "topology.kubernetes.io/zone") }}
racks.nodeLabel has no effect without racks.enabled=true.
{{- end }}
{{- with $values.serviceMonitor }}
  {{- if and (not .enabled) (or .labels (ne .interval "30s")) }}
The values of serviceMonitor have no effect without serviceMonitor.enabled=true.
  {{- end }}
{{- end }}
{{- range list "name" "instance" "component" }}
  {{- if hasKey (default dict $values.podLabels) (print "app.kubernetes.io/" .) }}
podLabels: app.kubernetes.io/{{ . }} has no effect on the nodes, because the Services select them by it.
  {{- end }}
{{- end }}
{{- end }}
