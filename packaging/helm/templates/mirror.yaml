{{- if (.Values.mirror).from }}
{{- $mirror := .Values.mirror }}
{{- $command := concat (list "/chart/strom" "mirror" "run" (print "--from=" $mirror.from)) (default list $mirror.topics) }}
{{- range $mirror.exclude }}{{ $command = append $command (print "--exclude=" .) }}{{ end }}
{{- if $mirror.acceptGaps }}{{ $command = append $command "--accept-gaps" }}{{ end }}
{{- with $mirror.delayDeletions }}{{ $command = append $command (print "--delay-deletions=" .) }}{{ end }}
{{- if $mirror.secretName }}{{ $command = append $command "--from-config=/secrets/mirror/client.properties" }}{{ end }}
{{- $labels := dict "app.kubernetes.io/name" "strom-mirror" "app.kubernetes.io/instance" .Release.Name }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "strom.metadata" (list . "-mirror") | nindent 2 }}
spec:
  replicas: 1
  # Two commands could write the offsets of groups out of order.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{ toJson $labels }}
  template:
    metadata:
      labels: {{ merge $labels (default dict .Values.podLabels) | toJson }}
      annotations: {{ toJson .Values.jobPodAnnotations }}
    spec:
      {{- include "strom.pod" (list . .Values.brokers) | nindent 6 }}
      {{- if include "strom.hasForeignAccount" . }}
      serviceAccountName: {{ include "strom.account" . | quote }}
      {{- end }}
      containers:
        - name: mirror
          {{- include "strom.container" . | nindent 10 }}
            {{- if $mirror.secretName }}
            - {name: mirror, mountPath: /secrets/mirror, readOnly: true}
            {{- end }}
          # The brokers fetch the records, so none passes through this pod.
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {cpu: "1", memory: 512Mi}
          command: {{ toJson $command }}
      volumes:
        {{- include "strom.volumes" (list . list false) | nindent 8 }}
        {{- with $mirror.secretName }}
        - name: mirror
          secret: {secretName: {{ quote . }}}
        {{- end }}
{{- end }}
