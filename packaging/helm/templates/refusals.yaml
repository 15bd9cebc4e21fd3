{{- /* Values that fit the schema, but contradict each other or would have no effect. This file makes no object. */}}
{{- $isDiskless := (.Values.diskless).enabled | default false }}
{{- if $isDiskless }}
  {{- if not .Values.tier.url }}
    {{- fail "diskless.enabled needs a bucket in tier.url, which keeps the records and the metadata" }}
  {{- else if hasPrefix "file:" .Values.tier.url }}
    {{- fail "diskless.enabled needs a bucket in tier.url, because a shared folder may show a new file late" }}
  {{- else if gt (int .Values.controllers.replicas) 1 }}
    {{- fail "diskless.enabled allows only one controller, because the bucket is that voter's disk" }}
  {{- else if or .Values.brokers.storage.className .Values.controllers.storage.className }}
    {{- fail "storage.className has no effect with diskless.enabled" }}
  {{- end }}
  {{- range .Values.topics }}
    {{- if eq (get (default dict .config) "diskless.enable" | toString | lower) "false" }}
      {{- fail (printf "topics: %s must be diskless, because the brokers have no volumes" .name) }}
    {{- else if gt (int .replicas) 1 }}
      {{- fail (printf "topics: %s is diskless, and so has one replica" .name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- /* `helm template` sees no StatefulSet, so the hook refuses this too. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "strom.name" .) }}
  {{- if ne $isDiskless (empty .spec.volumeClaimTemplates) }}
    {{- fail "diskless.enabled cannot change, because nothing moves the data between volumes and the bucket: install another release" }}
  {{- end }}
{{- end }}

{{- with .Values.tls }}
  {{- if and .enabled (eq (empty .secretName) (empty .certManager.issuerRef)) }}
    {{- fail "tls.enabled needs either tls.secretName or tls.certManager.issuerRef" }}
  {{- else if and (not .enabled) (or .secretName .certManager.issuerRef .certManager.extraNames .requireClientCertificates) }}
    {{- fail "the values of tls have no effect without tls.enabled=true" }}
  {{- else if and .certManager.extraNames (not .certManager.issuerRef) }}
    {{- fail "tls.certManager.extraNames has no effect without tls.certManager.issuerRef" }}
  {{- end }}
{{- end }}

{{- with .Values.auth }}
  {{- if and .enabled (not .secretName) }}
    {{- fail "auth.enabled needs auth.secretName: a Secret with a password for strom-nodes and for each of auth.users" }}
  {{- else if and (not .enabled) (or .secretName .users .superUsers .deleteOtherUsers) }}
    {{- fail "the values of auth have no effect without auth.enabled=true" }}
  {{- else if or (has "strom-nodes" .users) (has (default "" .nodeUser) .users) }}
    {{- fail "auth.users: strom-nodes or auth.nodeUser is the login of the nodes, and not for clients" }}
  {{- else if and .enabled $.Values.http.services (not $.Values.tls.enabled) }}
    {{- fail "http.services with auth.enabled needs tls.enabled, because HTTP clients send their passwords" }}
  {{- end }}
  {{- range .superUsers }}
    {{- if not (has . $.Values.auth.users) }}{{ fail (printf "auth.superUsers: %s is not in auth.users" .) }}{{ end }}
  {{- end }}
{{- end }}

{{- with .Values.external }}
  {{- if not .enabled }}
    {{- if or .domain .hosts .bootstrap .perBroker .annotations .sourceRanges .allowAnonymous (eq .type "NodePort") }}
      {{- fail "the values of external have no effect without external.enabled=true" }}
    {{- end }}
  {{- else if not (or $.Values.auth.enabled $.Values.tls.requireClientCertificates .allowAnonymous) }}
    {{- fail "external.enabled would admit everybody: set auth.enabled, tls.requireClientCertificates or external.allowAnonymous" }}
  {{- else if and .domain .hosts }}
    {{- fail "set external.domain or external.hosts, not both" }}
  {{- else if and .hosts (lt (len .hosts) (int $.Values.brokers.replicas)) }}
    {{- fail "external.hosts needs an entry for each broker" }}
  {{- else if and (eq .type "LoadBalancer") (ne (len .hosts) (len (uniq .hosts))) }}
    {{- fail "external.hosts: each load balancer needs a host of its own" }}
  {{- else if and $.Values.tls.enabled (not .domain) (not (include "strom.externalHosts" $)) }}
    {{- fail "external.enabled with tls.enabled needs external.domain, external.hosts or fixed addresses, as the certificate has them" }}
  {{- else if and .sourceRanges (eq .type "NodePort") }}
    {{- fail "external.sourceRanges has no effect with NodePort" }}
  {{- else if and .perBroker (lt (len .perBroker) (int $.Values.brokers.replicas)) }}
    {{- fail "external.perBroker needs an entry for each broker, which may be {}" }}
  {{- else if and (eq .type "NodePort") (ne (int .port) 9094) }}
    {{- fail "external.port has no effect with NodePort: clients use external.nodePort" }}
  {{- else if and (eq .type "LoadBalancer") (ne (int .nodePort) 30010) }}
    {{- fail "external.nodePort has no effect with LoadBalancer: clients use external.port" }}
  {{- else if and (eq .type "LoadBalancer") (regexMatch "(^| )[0-9.]+( |$)" (join " " .hosts)) (not .perBroker) }}
    {{- fail "external.hosts has addresses that no load balancer asks for: reserve them in external.perBroker, or give it {} for each broker" }}
  {{- end }}
  {{- $addresses := list (.bootstrap).loadBalancerIP }}
  {{- range .perBroker }}{{ $addresses = append $addresses .loadBalancerIP }}{{ end }}
  {{- $addresses = compact $addresses }}
  {{- if and $addresses (eq .type "NodePort") }}
    {{- fail "external: loadBalancerIP has no effect with NodePort" }}
  {{- else if ne (len $addresses) (len (uniq $addresses)) }}
    {{- fail "external: each load balancer needs a loadBalancerIP of its own" }}
  {{- end }}
{{- end }}

{{- with .Values.controllers }}
  {{- if and (eq (include "strom.controllers" $) "0") (or .storage.className .nodeSelector .tolerations .affinity .sidecars) }}
    {{- fail "the values of controllers have no effect with controllers.replicas=0" }}
  {{- end }}
{{- end }}
{{- if and (not .Values.racks.enabled) (ne .Values.racks.nodeLabel "topology.kubernetes.io/zone") }}
  {{- fail "racks.nodeLabel has no effect without racks.enabled=true" }}
{{- end }}
{{- with .Values.serviceMonitor }}
  {{- if and (not .enabled) (or .labels (ne .interval "30s")) }}
    {{- fail "the values of serviceMonitor have no effect without serviceMonitor.enabled=true" }}
  {{- end }}
{{- end }}
{{- range list "name" "instance" "component" }}
  {{- if hasKey (default dict $.Values.podLabels) (print "app.kubernetes.io/" .) }}
    {{- fail (printf "podLabels: the chart sets app.kubernetes.io/%s, by which its Services select the nodes" .) }}
  {{- end }}
{{- end }}

{{- with .Values.ingress }}
  {{- if not .enabled }}
    {{- if values . | compact }}{{ fail "the values of ingress have no effect without ingress.enabled=true" }}{{ end }}
  {{- else if not .host }}
    {{- fail "ingress.enabled needs ingress.host" }}
  {{- else if not (has "console" $.Values.http.services) }}
    {{- fail "ingress.enabled needs console in http.services" }}
  {{- else if and $.Values.tls.requireClientCertificates (not $.Values.auth.enabled) }}
    {{- fail "ingress.enabled needs auth.enabled, because an Ingress does not pass on the certificates of clients" }}
  {{- else if and $.Values.auth.enabled .allowAnonymous }}
    {{- fail "ingress.allowAnonymous has no effect with auth.enabled" }}
  {{- else if not (or $.Values.auth.enabled .allowAnonymous) }}
    {{- fail "ingress.enabled would let everybody read and delete topics: set auth.enabled or ingress.allowAnonymous" }}
  {{- end }}
{{- end }}

{{- if not (include "strom.monitorSecret" .) }}
  {{- if .Values.serviceMonitor.secretName }}
    {{- fail "serviceMonitor.secretName has no effect without serviceMonitor.enabled, or if the metrics are open" }}
  {{- end }}
{{- else if hasKey .Values.config "strom.admin.users" }}
  {{- fail "config: the chart sets strom.admin.users for its ServiceMonitor. Put that user into serviceMonitor.secretName" }}
{{- else }}
  {{- range .Values.extraEnv }}
    {{- if regexMatch "^((KAFKA|KAFKA_CFG|STROM)_)?STROM_ADMIN_USERS$" (toString .name) }}
      {{- fail (printf "extraEnv: %s would lock out the ServiceMonitor. Put that user into serviceMonitor.secretName" .name) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- if include "strom.hasForeignAccount" . }}
  {{- if not .Values.serviceAccount.name }}
    {{- fail "serviceAccount.create=false needs serviceAccount.name" }}
  {{- else if .Values.serviceAccount.annotations }}
    {{- fail "serviceAccount.annotations has no effect with serviceAccount.create=false: annotate the account itself" }}
  {{- end }}
{{- end }}

{{- range $key := list "brokers" "controllers" }}
  {{- $pool := get $.Values $key }}
  {{- $names := list "strom" "discover" }}
  {{- range $pool.sidecars }}
    {{- if has .name $names }}{{ fail (printf "%s.sidecars: the pod has a container %s already" $key .name) }}{{ end }}
    {{- $names = append $names .name }}
  {{- end }}
{{- end }}

{{- $topics := dict }}
{{- range .Values.topics }}
  {{- $key := replace "." "_" .name }}
  {{- if hasKey $topics $key }}
    {{- fail (printf "topics: %s collides with %s" .name (get $topics $key)) }}
  {{- else if gt (int .replicas) (int $.Values.brokers.replicas) }}
    {{- fail (printf "topics: %s has more replicas than there are brokers" .name) }}
  {{- end }}
  {{- $_ := set $topics $key .name }}
{{- end }}

{{- range $index, $_ := .Values.acls }}
  {{- $problem := "" }}
  {{- if not (or $.Values.auth.enabled (get $.Values.config "authorizer.class.name")) }}
    {{- $problem = "has no effect without auth.enabled=true" }}
  {{- else if not (or .allow .deny) }}
    {{- $problem = "needs allow or deny" }}
  {{- else if or (and .allowHost (not .allow)) (and .denyHost (not .deny)) }}
    {{- $problem = "needs allow for allowHost, and deny for denyHost" }}
  {{- else if not (or .topic .group .transactionalId .cluster) }}
    {{- $problem = "needs topic, group, transactionalId or cluster" }}
  {{- else if eq (empty .operation) (not (or .producer .consumer)) }}
    {{- $problem = "needs either operation, or producer or consumer" }}
  {{- else if or (and .producer (not .topic)) (and .consumer (not (and .topic .group))) }}
    {{- $problem = "needs topic for producer, and topic and group for consumer" }}
  {{- end }}
  {{- if $problem }}{{ fail (printf "acls[%d] %s" $index $problem) }}{{ end }}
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

{{- if (.Values.lance).copies }}
  {{- if not .Values.lance.image }}
    {{- fail "lance.copies needs lance.image, because the image of the brokers has no Python" }}
  {{- else if not (and (has "catalog" .Values.http.services) (has "api" .Values.http.services)) }}
    {{- fail "lance.copies needs catalog and api in http.services" }}
  {{- else if and .Values.auth.enabled (not .Values.lance.secretName) }}
    {{- fail "lance.copies with auth.enabled needs lance.secretName, whose catalog.properties has the login" }}
  {{- else if and .Values.tls.requireClientCertificates (not .Values.auth.enabled) }}
    {{- fail "lance.copies needs auth.enabled, because the copier shows no certificate" }}
  {{- end }}
{{- end }}

{{- if .Values.racks.relays }}
  {{- if not .Values.racks.enabled }}{{ fail "racks.relays needs racks.enabled, which gives each broker its zone" }}{{ end }}
  {{- if not .Values.tier.url }}{{ fail "racks.relays needs tier.url, because the object store carries the records" }}{{ end }}
  {{- if gt (int .Values.brokers.replicas) 64 }}
    {{- fail "racks.relays has ports for 64 brokers. For more, set config.strom.relay.ports instead" }}
  {{- end }}
{{- end }}

{{- $own := concat (include "strom.ownSettings" (list . "broker") | fromYaml | keys) (list
  "node.id" "broker.id" "broker.rack" "process.roles" "listeners" "advertised.listeners" "log.dir" "metadata.log.dir"
  "controller.quorum.voters" "controller.quorum.bootstrap.servers" "security.inter.broker.protocol" "strom.tier"
  "ssl.keystore.location" "ssl.truststore.location" "ssl.client.auth") }}
{{- range $key, $_ := .Values.config }}
  {{- if has $key $own }}{{ fail (printf "config: the chart sets %s from its other values" $key) }}{{ end }}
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
        {{- if $isDiskless }}
          {{- fail (printf "diskless.enabled cannot continue the cluster of the kept volume %s: give the release another name" $name) }}
        {{- else if ge (splitList "-" $name | last | int) (int (get $.Values $pool).replicas) }}
          {{- fail (printf "no pod would use the kept volume %s: raise %s.replicas, or delete the claim if its node has left the cluster" $name $pool) }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if and $kept.brokers .Values.controllers.replicas (not $kept.controllers) }}
    {{- fail "the kept volumes belong to a cluster without separate controllers: set controllers.replicas=0" }}
  {{- end }}
{{- end }}
