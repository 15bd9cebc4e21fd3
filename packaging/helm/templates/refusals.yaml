{{- /* Values that fit the schema, but contradict each other or would have no effect. This file makes no object. */}}
{{- with .Values.tls }}
  {{- if and .enabled (eq (empty .secretName) (empty .certManager.issuerRef)) }}
    {{- fail "tls.enabled needs either tls.secretName or tls.certManager.issuerRef" }}
  {{- else if and (not .enabled) (or .secretName .certManager.issuerRef .requireClientCertificates) }}
    {{- fail "the values of tls have no effect without tls.enabled=true" }}
  {{- end }}
{{- end }}

{{- with .Values.auth }}
  {{- if and .enabled (not .secretName) }}
    {{- fail "auth.enabled needs auth.secretName: a Secret with a password for strom-nodes and for each of auth.users" }}
  {{- else if and (not .enabled) (or .secretName .users .superUsers .deleteOtherUsers) }}
    {{- fail "the values of auth have no effect without auth.enabled=true" }}
  {{- else if has "strom-nodes" .users }}
    {{- fail "auth.users: strom-nodes is the login of the nodes, and not for clients" }}
  {{- else if and .enabled $.Values.http.services (not $.Values.tls.enabled) }}
    {{- fail "http.services with auth.enabled needs tls.enabled, because HTTP clients send their passwords" }}
  {{- end }}
  {{- range .superUsers }}
    {{- if not (has . $.Values.auth.users) }}{{ fail (printf "auth.superUsers: %s is not in auth.users" .) }}{{ end }}
  {{- end }}
{{- end }}

{{- with .Values.external }}
  {{- if not .enabled }}
    {{- if or .domain .hosts }}{{ fail "the values of external have no effect without external.enabled=true" }}{{ end }}
  {{- else if not (or $.Values.auth.enabled $.Values.tls.requireClientCertificates .allowAnonymous) }}
    {{- fail "external.enabled would admit everybody: set auth.enabled, tls.requireClientCertificates or external.allowAnonymous" }}
  {{- else if and .domain .hosts }}
    {{- fail "set external.domain or external.hosts, not both" }}
  {{- else if and .hosts (lt (len .hosts) (int $.Values.brokers.replicas)) }}
    {{- fail "external.hosts needs an entry for each broker" }}
  {{- else if and (eq .type "LoadBalancer") (ne (len .hosts) (len (uniq .hosts))) }}
    {{- fail "external.hosts: each load balancer needs a host of its own" }}
  {{- else if and $.Values.tls.enabled (not .domain) (not .hosts) }}
    {{- fail "external.enabled with tls.enabled needs external.domain or external.hosts, as the certificate has them" }}
  {{- else if and .sourceRanges (eq .type "NodePort") }}
    {{- fail "external.sourceRanges has no effect with NodePort" }}
  {{- end }}
{{- end }}

{{- with .Values.tier }}
  {{- if and (not .url) (or .endpoint .region .secretName) }}
    {{- fail "the values of tier have no effect without tier.url" }}
  {{- end }}
  {{- $isMounted := false }}
  {{- range $.Values.extraVolumeMounts }}
    {{- if hasPrefix (printf "file://%s/" (clean .mountPath)) (print $.Values.tier.url "/") }}{{ $isMounted = true }}{{ end }}
  {{- end }}
  {{- if and (hasPrefix "file:" .url) (not $isMounted) }}
    {{- fail "tier.url: the folder must lie in one of extraVolumeMounts, which all pods share" }}
  {{- end }}
{{- end }}

{{- $own := concat (include "strom.ownSettings" (list . "broker") | fromYaml | keys) (list
  "node.id" "broker.id" "broker.rack" "process.roles" "listeners" "advertised.listeners" "log.dir" "metadata.log.dir"
  "controller.quorum.voters" "controller.quorum.bootstrap.servers" "security.inter.broker.protocol" "strom.tier"
  "ssl.keystore.location" "ssl.truststore.location" "ssl.client.auth") }}
{{- range $key, $value := .Values.config }}
  {{- if has $key $own }}{{ fail (printf "config: the chart sets %s from its other values" $key) }}{{ end }}
  {{- if and (kindIs "float64" $value) (ge $value 9007199254740992.0) }}
    {{- fail (printf "config: put the value of %s in quotes, because Helm rounds so large a number" $key) }}
  {{- end }}
{{- end }}
{{- /* A variable overrules the file of settings. */}}
{{- range .Values.extraEnv }}
  {{- $name := toString .name }}
  {{- $key := regexReplaceAll "^(KAFKA_CFG|KAFKA|STROM)_" $name "" | lower | replace "_" "." }}
  {{- $isOwn := or (and (regexMatch "^(KAFKA|STROM)_" $name) (has $key $own)) (and (hasPrefix "STROM_" $name) (has (print "strom." $key) $own)) }}
  {{- if or $isOwn (regexMatch "^(STROM_DATA_DIR|(KAFKA_(KRAFT_)?)?CLUSTER_ID)$" $name) }}
    {{- fail (printf "extraEnv: %s would overrule what the chart sets from its other values" $name) }}
  {{- end }}
{{- end }}

{{- /* The volumes that an uninstalled release has left. `helm template` sees none. */}}
{{- if .Release.IsInstall }}
  {{- $claim := print "data-" (include "strom.name" .) }}
  {{- $kept := dict }}
  {{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
    {{- $name := .metadata.name }}
    {{- range $pool, $prefix := dict "brokers" $claim "controllers" (print $claim "-controller") }}
      {{- if regexMatch (printf "^%s-[0-9]+$" $prefix) $name }}
        {{- $_ := set $kept $pool true }}
        {{- if ge (splitList "-" $name | last | int) (int (get $.Values $pool).replicas) }}
          {{- fail (printf "no pod would use the kept volume %s: raise %s.replicas, or delete the claim if its node has left the cluster" $name $pool) }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if and $kept.brokers .Values.controllers.replicas (not $kept.controllers) }}
    {{- fail "the kept volumes belong to a cluster without separate controllers: set controllers.replicas=0" }}
  {{- end }}
{{- end }}
