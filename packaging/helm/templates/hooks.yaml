{{- $env := dict
  "NEW_BROKERS" .Values.brokers.replicas
  "NEW_CONTROLLERS" .Values.controllers.replicas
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
