{{- range $name, $copy := (.Values.lance).copies }}
{{- $lance := $.Values.lance }}
{{- $url := printf "%s://%s:9644" (include "strom.scheme" $ | lower) (include "strom.name" $) }}
{{- $command := list "python" "-m" "strom.lake" "lance" $url $copy.table $copy.path (print "--group=strom-lance-" $name) }}
{{- if $lance.secretName }}
{{- $command = concat $command (list "--properties=/secrets/lance/catalog.properties" "--storage=/secrets/lance/storage.properties") }}
{{- end }}
{{- $labels := dict "app.kubernetes.io/name" "strom-lance" "app.kubernetes.io/instance" $.Release.Name "app.kubernetes.io/component" $name }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "strom.metadata" (list $ (print "-lance-" $name)) | nindent 2 }}
spec:
  replicas: 1
  # Of two commands for one data set, one would fail.
  strategy: {type: Recreate}
  selector:
    matchLabels: {{ toJson $labels }}
  template:
    metadata:
      labels: {{ merge $labels (default dict $.Values.podLabels) | toJson }}
      annotations: {{ toJson $.Values.podAnnotations }}
    spec:
      {{- include "strom.pod" (list $ $.Values.brokers) | nindent 6 }}
      {{- with $lance.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
        - name: lance
          image: {{ quote $lance.image }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          securityContext: {{ toJson $.Values.securityContext }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson $lance.resources }}
          command: {{ concat $command (default list $copy.options) | toJson | replace "$" "$$" }}
          {{- if $.Values.tls.enabled }}
          env:
            - {name: REQUESTS_CA_BUNDLE, value: /secrets/tls/ca.crt}
          {{- end }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if $.Values.tls.enabled }}
            - {name: tls, mountPath: /secrets/tls, readOnly: true}
            {{- end }}
            {{- if $lance.secretName }}
            - {name: lance, mountPath: /secrets/lance, readOnly: true}
            {{- end }}
      # The pod gets neither the password nor the key of the nodes.
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if $.Values.tls.enabled }}
        - name: tls
          secret:
            secretName: {{ include "strom.tlsSecret" $ }}
            items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
        {{- with $lance.secretName }}
        - name: lance
          secret: {secretName: {{ quote . }}}
        {{- end }}
{{- end }}
