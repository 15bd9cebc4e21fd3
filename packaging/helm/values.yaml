# docs/how-to/helm.md explains these values. Those marked "fixed" cannot change in an upgrade.

# Build examples/Containerfile, and push it to your registry.
image:
  repository: strom
  tag: "" # the chart's appVersion
  digest: "" # sha256:..., in the place of the tag
  pullPolicy: IfNotPresent
  pullSecrets: [] # names of Secrets

# What several charts can share: imageRegistry, imagePullSecrets, storageClass, defaultStorageClass, and
# compatibility.openshift.adaptSecurityContext.
global: {}

# Fixed. By default it follows from the namespace and the release's name.
clusterId: ""
clusterDomain: cluster.local

# Settings of all nodes, such as `num.partitions: 6`. Secret ones belong into extraEnv.
config: {}

brokers:
  replicas: 3
  storage: # fixed
    size: 100Gi
    className: "" # the default class
  resources: # a default follows your value if a request would be above its limit
    requests: {cpu: 500m, memory: 2Gi}
    limits: {memory: 2Gi}
  nodeSelector: {}
  tolerations: []
  affinity: {} # replaces the preference for different machines
  sidecars: [] # further containers; they can mount extraVolumes

controllers:
  replicas: 0 # 1, 3 or 5; with 0 the first three brokers vote. Whether it is 0 is fixed.
  storage: # fixed
    size: 10Gi
    className: ""
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  sidecars: []

# Spreads the pods over the zones, and makes each broker's zone its rack.
racks:
  enabled: false
  nodeLabel: topology.kubernetes.io/zone
  relays: false # relay the clients of diskless topics within their zone, at the ports 9100 to 9163

# A Service for each broker, and one for the first connection.
external:
  enabled: false
  type: LoadBalancer # or NodePort
  port: 9094 # of the load balancers
  nodePort: 30010 # for the first connection; broker N has this port + 1 + N
  # With neither of these two, a broker advertises the address of its load balancer or its machine.
  domain: "" # a broker is POD.DOMAIN
  hosts: [] # a name or an IPv4 address for each broker
  annotations: {} # of all these Services
  bootstrap: {} # {loadBalancerIP: ..., annotations: ...} of the Service for the first connection
  perBroker: [] # the same for each broker
  sourceRanges: [] # the networks that the load balancers admit
  allowAnonymous: false # needed if clients show neither a password nor a certificate

tls:
  enabled: false # fixed
  secretName: "" # a Secret with tls.crt, tls.key and ca.crt
  certManager:
    issuerRef: {} # {name: ..., kind: ClusterIssuer}, in the place of secretName
    extraNames: []
  requireClientCertificates: false

# Logins by SCRAM, and ACLs.
auth:
  enabled: false # fixed
  secretName: "" # a Secret with a password under each user's name, and one under that of nodeUser
  nodeUser: strom-nodes # the login of the nodes; or strom-nodes-2, which gives them a new password without an outage
  users: []
  superUsers: [] # those of the users who need no ACLs
  deleteOtherUsers: false

# Made after each installation and upgrade, and never deleted.
topics: [] # {name: orders, partitions: 6, replicas: 3, config: {retention.ms: 7d}}
acls: [] # the options of `strom acl add`: {allow: alice, producer: true, topic: orders}

# Keeps a copy of another cluster, for a migration or a failover.
mirror:
  from: "" # its brokers: HOST:PORT, separated by commas; empty stops the copying
  topics: [] # all, if none is named
  exclude: []
  secretName: "" # a Secret with client.properties for that cluster; its files are in /secrets/mirror
  acceptGaps: false # also copy topics that this cluster protects less than that one, or whose copies lack records
  delayDeletions: "" # such as 6h: how long the copies keep records that the other cluster has deleted

# Copies lake tables to Lance data sets in buckets. It needs catalog and api in http.services.
lance:
  copies: {} # by name: articles: {table: articles, path: s3://BUCKET/articles.lance, options: [--interval=60]}
  image: "" # an image whose python has the package strom[lance]
  secretName: "" # a Secret with catalog.properties and storage.properties, either of which may be empty
  serviceAccountName: "" # an account that exists, for a role of the cloud
  resources:
    requests: {cpu: 100m, memory: 1Gi}

tier:
  url: "" # s3://BUCKET/PREFIX, gs://BUCKET/PREFIX, or file:///FOLDER in one of extraVolumes
  endpoint: ""
  region: ""
  secretName: "" # a Secret with accessKey and secretKey

# A cluster without volumes: the records and the metadata are in the bucket of tier.url, which is then fixed.
diskless:
  enabled: false # fixed

http:
  services: [] # registry, catalog, api, console
  hosts: [] # further names by which clients call them

# For the console.
ingress:
  enabled: false
  host: ""
  className: "" # the default class
  annotations: {}
  tlsSecretName: "" # a Secret with the certificate for host
  allowAnonymous: false # needed without auth.enabled

serviceMonitor:
  enabled: false
  interval: 30s
  secretName: "" # a Secret with username and password for the metrics; by default the chart makes one if clients need credentials
  labels: {}

# The alerts for the Prometheus Operator. They cover all releases that a Prometheus scrapes, so turn them on in one.
prometheusRule:
  enabled: false
  labels: {}

# The dashboard, in a ConfigMap for the sidecar of Grafana's chart.
dashboard:
  enabled: false
  labels: {} # in the place of grafana_dashboard: "1"

disruptionBudget:
  enabled: true

upgrade:
  minReadySeconds: 5 # how long a pod must be in sync before the next one restarts
  allowDownNodes: false # upgrade even if a restart will stop writes

serviceAccount:
  create: true # false to use one that exists
  name: "" # that of the other objects
  annotations: {}

podLabels: {}
podAnnotations: {}
jobPodAnnotations: {} # such as sidecar.istio.io/inject: "false"
priorityClassName: ""
terminationGracePeriodSeconds: 300
podSecurityContext: # on OpenShift the ids 1000 are left out
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

extraEnv: []
extraVolumes: []
extraVolumeMounts: []
