{{- /* The claims that exist already for pods which an upgrade adds. `helm template` sees none. */}}
{{- $kept := list }}
{{- range $suffix, $pool := dict "" .Values.brokers "-controller" .Values.controllers }}
  {{- $set := print (include "strom.name" $) $suffix }}
  {{- with lookup "apps/v1" "StatefulSet" $.Release.Namespace $set }}
    {{- range untilStep (int .spec.replicas) (int $pool.replicas) 1 }}
      {{- with (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $set .)).metadata }}
        {{- if not .deletionTimestamp }}{{ $kept = append $kept .name }}{{ end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $env := dict
  "KEPT_CLAIMS" (join " " $kept)
  "NEW_TLS_SECRET" .Values.tls.secretName
  "NEW_BROKERS" .Values.brokers.replicas
  "NEW_CONTROLLERS" (include "strom.controllers" .)
  "NEW_FIXED" (include "strom.fixed" .)
  "ALLOW_DOWN_NODES" .Values.upgrade.allowDownNodes }}
{{ include "strom.job" (dict "root" . "script" "check-upgrade" "hooks" "pre-upgrade,pre-rollback" "env" $env "users" list) }}
{{- with .Values.auth }}
{{- if .enabled }}
---
{{- $env = dict "USERS" (join " " .users) "DELETE_OTHERS" .deleteOtherUsers }}
{{ include "strom.job" (dict "root" $ "script" "set-users" "hooks" "post-install,post-upgrade,post-rollback" "env" $env "users" .users) }}
{{- end }}
{{- end }}
