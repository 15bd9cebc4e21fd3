"""Values of the chart for several tests."""

ODD = """ a"b\\c'$(HOME) $$ `d` ;,=[e]#&%s ü\\ """
ISSUED = {"enabled": True, "certManager": {"issuerRef": {"name": "ours"}}}
AUTH = {"enabled": True, "secretName": "123", "users": ["true"]}
OPEN = {"enabled": True, "allowAnonymous": True}
CONSOLE = {"http": {"services": ["console"]}}
INGRESS = {"enabled": True, "host": "console.test"}
FIXED = [{"loadBalancerIP": f"192.0.2.{number}"} for number in (1, 2, 3)]
SIDECAR = {"name": "agent", "image": "agent"}
DISKLESS = {"diskless": {"enabled": True}, "tier": {"url": "s3://bucket"}}
LANCE = {"image": "python", "copies": {"13": {"table": "14", "path": "s3://bucket/$(a)", "options": ["--interval=60"]}}}
TABLES = {"http": {"services": ["catalog", "api"]}}
EVERYTHING = {
    "controllers": {"replicas": 3, "storage": {"className": "fast"}, "affinity": {"nodeAffinity": {}}},
    "brokers": {
        "nodeSelector": {"disk": "true"}, "tolerations": [{"operator": "Exists"}],
        "resources": {"requests": {"memory": "8Gi"}},
        "sidecars": [SIDECAR, {"name": "proxy", "image": "proxy", "restartPolicy": "Always"}],
    },
    "global": {"imageRegistry": "registry.test", "imagePullSecrets": ["2", {"name": "3"}], "storageClass": "4"},
    "ingress": INGRESS | {"className": "5", "tlsSecretName": "6", "annotations": {"a": "1"}},
    "serviceAccount": {"create": False, "name": "7"},
    "topics": [{"name": "8"}], "acls": [{"allow": "9", "producer": True, "topic": "8"}],
    "image": {"digest": "sha256:" + "0" * 64, "pullSecrets": ["1"]},
    "racks": {"enabled": True}, "tls": ISSUED, "auth": AUTH, "serviceMonitor": {"enabled": True, "secretName": "17"},
    "dashboard": {"enabled": True},
    "mirror": {"from": "old.test:9092", "topics": ["10"], "exclude": ["11"], "acceptGaps": True, "delayDeletions": "6h", "secretName": "12"},
    "external": {
        "enabled": True, "domain": "kafka.test", "sourceRanges": ["192.0.2.0/24"], "annotations": {"a": "1"},
        "perBroker": FIXED,
    },
    "lance": LANCE | {"secretName": "15", "serviceAccountName": "16"},
    "http": {"services": ["console", "catalog", "api"]}, "tier": {"url": "file:///tier/a"}, "priorityClassName": "high",
    "podLabels": {"team": "17"}, "extraEnv": [{"name": "KAFKA_NUM_PARTITIONS", "value": "1"}],
    "extraVolumes": [{"name": "tier", "persistentVolumeClaim": {"claimName": "tier"}}],
    "extraVolumeMounts": [{"name": "tier", "mountPath": "/tier"}],
}
