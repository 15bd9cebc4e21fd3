apiVersion: v1
kind: Service
metadata:
  {{- include "strom.metadata" (list . "") | nindent 2 }}
spec:
  selector:
    {{- include "strom.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    {{- if .Values.http.services }}
    - {name: {{ include "strom.scheme" . | lower }}, port: 9644, targetPort: admin}
    {{- end }}
---
# Gives each pod a name. The nodes need these before they are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "strom.metadata" (list . "-nodes") | nindent 2 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "strom.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: controller, port: 9093}
    - {name: internal, port: 9095}
    - {name: admin, port: 9644}
