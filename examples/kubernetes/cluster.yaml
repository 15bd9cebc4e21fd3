# Three brokers: kubectl apply -f examples/kubernetes/cluster.yaml
#   clients in the same namespace connect to strom:9092
# Each partition is on all three, so one of them can fail. Build the image of examples/Containerfile, push it to your
# registry, and name it below. This is a new cluster: the broker of broker.yaml grows with more-brokers.yaml.
apiVersion: v1
kind: Service
metadata:
  name: strom
  labels: {app: strom}
spec:
  selector: {app: strom}
  ports:
    - {name: kafka, port: 9092}
---
# Gives each broker a name: strom-0.strom-brokers. The brokers need these before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: strom-brokers
  labels: {app: strom}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: strom}
  ports:
    - {name: kafka, port: 9092}
    - {name: controller, port: 9093}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: strom
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: strom}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: strom
  labels: {app: strom}
spec:
  serviceName: strom-brokers
  replicas: 3
  podManagementPolicy: Parallel # a broker is ready when two of them have found each other
  selector:
    matchLabels: {app: strom}
  template:
    metadata:
      labels: {app: strom}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9644"
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 300
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: strom}
      containers:
        - name: strom
          image: strom:0.7.0
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: KAFKA_NODE_ID # 0, 1 and 2; Kubernetes sets this label since 1.28
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: >-
                0@strom-0.strom-brokers.$(POD_NAMESPACE).svc:9093,1@strom-1.strom-brokers.$(POD_NAMESPACE).svc:9093,2@strom-2.strom-brokers.$(POD_NAMESPACE).svc:9093
            - name: KAFKA_LISTENERS
              value: PLAINTEXT://:9092,CONTROLLER://:9093
            - name: KAFKA_ADVERTISED_LISTENERS
              value: PLAINTEXT://$(POD_NAME).strom-brokers.$(POD_NAMESPACE).svc:9092
            # If clients get a login or TLS, give CONTROLLER the same, as ../secure.properties does.
            - name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP
              value: PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
            - name: KAFKA_CONTROLLER_LISTENER_NAMES
              value: CONTROLLER
            - name: KAFKA_DEFAULT_REPLICATION_FACTOR
              value: "3"
            - name: KAFKA_MIN_INSYNC_REPLICAS
              value: "2"
            - name: KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR
              value: "3"
            - name: KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR
              value: "3"
            - name: KAFKA_TRANSACTION_STATE_LOG_MIN_ISR
              value: "2"
            - name: STROM_ADMIN_LISTENER
              value: HTTP://:9644
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: controller, containerPort: 9093}
            - {name: admin, containerPort: 9644}
          # After a crash the broker checks the ends of its logs. That can take minutes on a large disk.
          startupProbe:
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /healthz, port: admin}
            timeoutSeconds: 10
            failureThreshold: 6
          # A rolling update stops the next broker only when this one has caught up.
          readinessProbe:
            httpGet: {path: /caughtupz, port: admin}
            periodSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
