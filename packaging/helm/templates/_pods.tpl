{{/* What all pods have. Takes the root, and the values `brokers` or `controllers`. */}}
{{- define "strom.pod" -}}
{{- $values := (first .).Values -}}
automountServiceAccountToken: false
enableServiceLinks: false # STROM_PORT and the like would be settings
securityContext: {{ include "strom.podSecurityContext" (first .) }}
{{- with $values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with include "strom.pullSecrets" (first .) | fromJsonArray }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with (last .).nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with (last .).tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end }}

{{/* What all containers have. More mounts can follow. */}}
{{- define "strom.container" -}}
image: {{ include "strom.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{ toJson .Values.securityContext }}
terminationMessagePolicy: FallbackToLogsOnError
volumeMounts:
  - {name: chart, mountPath: /chart, readOnly: true}
  - {name: tmp, mountPath: /tmp}
  {{- if .Values.tls.enabled }}
  - {name: tls, mountPath: /secrets/tls, readOnly: true}
  {{- end }}
  {{- if .Values.auth.enabled }}
  - {name: passwords, mountPath: /secrets/passwords, readOnly: true}
  {{- end }}
{{- end }}

{{/* Takes the root, the users whose passwords the pod needs, and whether it starts if something is missing. */}}
{{- define "strom.volumes" -}}
{{- $root := first . -}}
- name: chart
  configMap: {name: {{ include "strom.name" $root }}, defaultMode: 0555, optional: {{ last . }}}
- name: tmp
  emptyDir: {medium: Memory} # it holds a password and a key
{{- if $root.Values.tls.enabled }}
- name: tls
  secret:
    secretName: {{ include "strom.tlsSecret" $root }}
    optional: {{ last . }}
    items:
      {{- range list "tls.crt" "tls.key" "ca.crt" }}
      - {key: {{ . }}, path: {{ . }}}
      {{- end }}
{{- end }}
{{- if $root.Values.auth.enabled }}
- name: passwords
  secret:
    secretName: {{ quote $root.Values.auth.secretName }}
    optional: {{ last . }}
    items:
      {{- range prepend (index . 1) (include "strom.nodeUser" $root) }}
      - {key: {{ quote . }}, path: {{ quote . }}}
      {{- end }}
{{- end }}
{{- end }}

{{/*
A hook that runs scripts/SCRIPT. The script stands in the Job, because before an upgrade /chart is the old ConfigMap.
Argo CD runs that hook before the first installation too, so it must start without any other object.
*/}}
{{- define "strom.job" -}}
{{- $values := .root.Values -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "strom.metadata" (list .root (print "-" .script)) | nindent 2 }}
  annotations:
    helm.sh/hook: {{ .hooks }}
    helm.sh/hook-weight: {{ .weight | default 0 | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      {{- $labels := dict "app.kubernetes.io/name" "strom-job" "app.kubernetes.io/instance" .root.Release.Name }}
      labels: {{ merge $labels (default dict $values.podLabels) | toJson }}
      annotations: {{ toJson $values.jobPodAnnotations }}
    spec:
      {{- include "strom.pod" (list .root $values.brokers) | nindent 6 }}
      {{- if include "strom.hasForeignAccount" .root }}
      serviceAccountName: {{ include "strom.account" .root | quote }}
      {{- end }}
      restartPolicy: Never
      containers:
        - name: {{ .script }}
          {{- include "strom.container" .root | nindent 10 }}
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {cpu: "1", memory: 512Mi}
          env:
            {{- range $name, $value := .env }}
            - {name: {{ $name }}, value: {{ toString $value | replace "$" "$$" | toJson }}}
            {{- end }}
          command:
            - bash
            - -c
            - |
              {{- .root.Files.Get (print "scripts/" .script) | replace "$" "$$" | trim | nindent 14 }}
      volumes:
        {{- include "strom.volumes" (list .root .users true) | nindent 8 }}
{{- end }}
