# One broker: kubectl apply -f examples/kubernetes/broker.yaml
#   clients in the same namespace connect to strom:9092
# Build the image of examples/Containerfile, push it to your registry, and name it below.
# more-brokers.yaml makes a cluster of it.
apiVersion: v1
kind: Service
metadata:
  name: strom
  labels: {app: strom}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {cluster: strom}
  ports:
    - {name: kafka, port: 9092}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: strom
  labels: {app: strom}
spec:
  serviceName: strom
  replicas: 1 # do not raise it: see more-brokers.yaml
  selector:
    matchLabels: {app: strom}
  template:
    metadata:
      labels: {app: strom, cluster: strom}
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
      containers:
        - name: strom
          image: strom:0.7.0
          # Once there are more brokers, this keeps the first from founding another cluster if its volume is lost:
          # args: [--join, "strom-more-2.strom:9092,strom-more-3.strom:9092"]
          env:
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: KAFKA_ADVERTISED_LISTENERS
              value: PLAINTEXT://strom-0.strom.$(POD_NAMESPACE).svc:9092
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
