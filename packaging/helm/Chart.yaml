apiVersion: v2
name: strom
description: A Kafka broker in one small binary
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.28.0-0"
keywords: [kafka, streaming]
