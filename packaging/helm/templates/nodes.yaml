{{- $isDiskless := (.Values.diskless).enabled }}
{{- $controllers := set (deepCopy .Values.controllers) "replicas" (include "strom.controllers" . | int) }}
{{- range $role, $pool := dict "broker" .Values.brokers "controller" $controllers }}
{{- if $pool.replicas }}
{{- with $ }}
{{- $isBroker := eq $role "broker" }}
{{- /* No partition fails over without the only voter, and a StatefulSet would not replace the pod of a dead machine. */}}
{{- $isDeployment := and $isDiskless (not $isBroker) }}
{{- if $isDeployment }}
{{- range list "not-ready" "unreachable" }}
{{- $short := dict "key" (print "node.kubernetes.io/" .) "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 10 }}
{{- $_ := set $pool "tolerations" (append (default list $pool.tolerations) $short) }}
{{- end }}
{{- end }}
{{- $metadata := include "strom.metadata" (list . (ternary "" "-controller" $isBroker)) }}
{{- $labels := set (include "strom.selector" . | fromYaml) "app.kubernetes.io/component" $role }}
{{- $selector := dict "matchLabels" $labels | toJson }}
{{- $discovers := and $isBroker (or .Values.racks.enabled (include "strom.findsBalancer" .)) }}
{{- $resources := include "strom.resources" (list $role $pool) }}
{{- /* Kubernetes runs a sidecar with a restartPolicy as an init container. */}}
{{- $early := list }}
{{- $late := list }}
{{- range $pool.sidecars }}
{{- $sidecar := set (deepCopy .) "securityContext" (default $.Values.securityContext .securityContext) }}
{{- if .restartPolicy }}{{ $early = append $early $sidecar }}{{ else }}{{ $late = append $late $sidecar }}{{ end }}
{{- end }}
{{- $files := print (include "strom.properties" (list . $role)) (.Files.Glob "scripts/{common.sh,discover,start}").AsConfig }}
{{- $annotations := dict "checksum/files" (sha256sum $files) }}
{{- /* A broker reads default.replication.factor only at its start, so the one that is left of three must restart. */}}
{{- with and $isBroker (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "strom.name" .)) }}
{{- $isShrinking := and (ge (int .spec.replicas) 3) (eq (int $pool.replicas) 1) }}
{{- with ternary (toString $.Release.Revision) (dig "strom/shrunk-in" "" (default dict .spec.template.metadata.annotations)) $isShrinking }}
{{- $_ := set $annotations "strom/shrunk-in" . }}
{{- end }}
{{- end }}
{{- if .Values.disruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- $metadata | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {{ $selector }}
{{- end }}
---
apiVersion: apps/v1
kind: {{ if $isDeployment }}Deployment{{ else }}StatefulSet{{ end }}
metadata:
  {{- $metadata | nindent 2 }}
spec:
  {{- if $isDeployment }}
  replicas: 1
  strategy: {type: Recreate} # a second process would end the first
  {{- else }}
  serviceName: {{ include "strom.name" . }}-nodes
  replicas: {{ $pool.replicas }}
  podManagementPolicy: Parallel # no voter of three is ready alone
  {{- end }}
  minReadySeconds: {{ int .Values.upgrade.minReadySeconds }}
  selector: {{ $selector }}
  template:
    metadata:
      labels: {{ merge dict $labels (default dict .Values.podLabels) | toJson }}
      annotations: {{ merge $annotations (default dict .Values.podAnnotations) | toJson }}
    spec:
      {{- include "strom.pod" (list . $pool) | nindent 6 }}
      {{- if $isDeployment }}
      hostname: {{ include "strom.name" . }}-controller-0 # the name that the settings and the certificate have
      subdomain: {{ include "strom.name" . }}-nodes
      {{- end }}
      serviceAccountName: {{ include "strom.account" . | quote }}
      terminationGracePeriodSeconds: {{ toJson .Values.terminationGracePeriodSeconds }}
      {{- if $pool.affinity }}
      affinity: {{ toJson $pool.affinity }}
      {{- else }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {{ $selector }}}
      {{- end }}
      {{- if .Values.racks.enabled }}
      topologySpreadConstraints:
        - topologyKey: {{ quote .Values.racks.nodeLabel }}
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {{ $selector }}
      {{- end }}
      {{- if or $early $discovers }}
      initContainers:
      {{- end }}
        {{- range $early }}
        - {{ toJson . }}
        {{- end }}
      {{- if $discovers }}
        - name: discover
          {{- include "strom.container" . | nindent 10 }}
            - {name: kubernetes, mountPath: /secrets/kubernetes, readOnly: true}
          command: [/chart/discover]
          resources: {{ $resources }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            {{- if .Values.racks.enabled }}
            - {name: RACK_LABEL, value: {{ quote .Values.racks.nodeLabel }}}
            {{- end }}
            {{- if include "strom.findsBalancer" . }}
            - {name: BALANCER, value: $(POD_NAME)-external}
            {{- end }}
      {{- end }}
      containers:
        - name: strom
          {{- include "strom.container" . | nindent 10 }}
            - {name: data, mountPath: /var/lib/kafka/data}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
          command: [/chart/start, {{ $role }}]
          resources: {{ $resources }}
          env:
            {{- if $isDeployment }}
            - {name: POD_NAME, value: {{ include "strom.name" . }}-controller-0}
            {{- else }}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- end }}
            - {name: CLUSTER_ID, value: {{ include "strom.clusterId" . | quote }}}
            {{- if .Values.tls.requireClientCertificates }}
            - {name: CLIENT_CERTIFICATES, value: required}
            {{- end }}
            {{- if and $isBroker .Values.external.enabled }}
            {{- with .Values.external }}
            {{- if eq .type "NodePort" }}
            - {name: FIRST_NODE_PORT, value: {{ add1 .nodePort | quote }}}
            {{- else }}
            - {name: EXTERNAL_PORT, value: {{ quote .port }}}
            {{- end }}
            {{- if include "strom.externalHosts" $ }}
            - {name: EXTERNAL_HOSTS, value: {{ include "strom.externalHosts" $ | quote }}}
            {{- else if .domain }}
            - {name: EXTERNAL_HOST, value: $(POD_NAME).{{ .domain }}}
            {{- else if eq .type "NodePort" }}
            - {name: EXTERNAL_HOST, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- with .Values.tier.secretName }}
            - {name: STROM_TIER_ACCESS_KEY, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: accessKey}}}
            - {name: STROM_TIER_SECRET_KEY, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: secretKey}}}
            {{- end }}
            {{- with include "strom.monitorSecret" . }}
            - {name: MONITOR_USER, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: username}}}
            - {name: MONITOR_PASSWORD, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: password}}}
            - {name: STROM_ADMIN_USERS, value: "$(MONITOR_USER):$(MONITOR_PASSWORD)"}
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: controller, containerPort: 9093}
            - {name: admin, containerPort: 9644}
            {{- if $isBroker }}
            - {name: kafka, containerPort: 9092}
            - {name: internal, containerPort: 9095}
            {{- if .Values.external.enabled }}
            - {name: external, containerPort: 9094}
            {{- end }}
            {{- end }}
          # After a crash the node checks the ends of its logs. That can take minutes on a large disk.
          startupProbe:
            httpGet: {path: /healthz, port: admin, scheme: {{ include "strom.scheme" . }}}
            periodSeconds: 2
            {{- if $isDeployment }}
            failureThreshold: 1000000000 # it serves no HTTP until a broker calls
            {{- else }}
            failureThreshold: 1800
            {{- end }}
          livenessProbe:
            httpGet: {path: /healthz, port: admin, scheme: {{ include "strom.scheme" . }}}
            timeoutSeconds: 10
            failureThreshold: 6
          # An update or an eviction stops the next pod only when this one has caught up.
          readinessProbe:
            httpGet: {path: /caughtupz, port: admin, scheme: {{ include "strom.scheme" . }}}
            periodSeconds: 5
            timeoutSeconds: 5
        {{- range $late }}
        - {{ toJson . }}
        {{- end }}
      volumes:
        {{- include "strom.volumes" (list . list false) | nindent 8 }}
        {{- if $discovers }}
        - name: kubernetes
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  {{- if $isDiskless }}
        - name: data
          emptyDir: {sizeLimit: {{ $pool.storage.size }}}
  {{- else }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with include "strom.storageClass" (list . (fromYaml $metadata).name $pool) }}
        storageClassName: {{ trimSuffix "-" . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ $pool.storage.size }}}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
