"""The chart in packaging/helm, with Helm, Kubernetes' API server and controllers, and real brokers.

All of it runs in a network namespace without a way out. kubelet.py stands for the machines of the cluster,
except in test_node.py, which boots a real one.
"""
