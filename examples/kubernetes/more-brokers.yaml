# Two more brokers for the one of broker.yaml, which keeps its volume and its address. It needs Kubernetes 1.28.
#   kubectl apply -f examples/kubernetes/broker.yaml && kubectl rollout status statefulset/strom
#   kubectl apply -f examples/kubernetes/more-brokers.yaml && kubectl rollout status statefulset/strom-more
#   kubectl exec strom-0 -- strom cluster status        # prints the commands that copy your topics to the new brokers
# Upgrade in the same way, one file after the other, so that only one broker is down at a time.
#
# They have a StatefulSet of their own. That of broker.yaml starts a pod when those before it are ready, which cannot be
# changed afterwards, and no broker of three is ready alone.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: strom
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {cluster: strom}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: strom-more
  labels: {app: strom-more}
spec:
  serviceName: strom
  replicas: 2
  ordinals: {start: 2} # the first broker is node 1
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: strom-more}
  template:
    metadata:
      labels: {app: strom-more, cluster: strom}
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
                  matchLabels: {cluster: strom}
      containers:
        - name: strom
          image: strom:0.7.0
          args: [--join, "strom-0.strom.$(POD_NAMESPACE).svc:9092"]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: KAFKA_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: KAFKA_ADVERTISED_LISTENERS
              value: PLAINTEXT://$(POD_NAME).strom.$(POD_NAMESPACE).svc:9092
            - name: STROM_ADMIN_LISTENER
              value: HTTP://:9644
          ports:
            - {name: kafka, containerPort: 9092}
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
          readinessProbe:
            httpGet: {path: /caughtupz, port: admin}
            periodSeconds: 5
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 1Gi}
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
          requests: {storage: 10Gi}
