# Lists the addresses of the control plane pods before they are ready, because each becomes ready only with the others.
apiVersion: v1
kind: Service
metadata:
  name: mesh-system
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: mesh-system}
  ports:
    - {name: mesh, port: 25520}
    - {name: management, port: 26520}
    - {name: http, port: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: mesh-host
spec:
  clusterIP: None
  selector: {app: mesh-host}
  ports:
    - {name: mesh, port: 25520}
---
# Procs, commands and the data of jobs use free ports, so the pods of this namespace reach all ports of each other.
# Others reach only HTTP, so run the driver of a job in this namespace.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mesh
spec:
  podSelector: {}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mesh-http
spec:
  podSelector:
    matchLabels: {app: mesh-system}
  policyTypes: [Ingress]
  ingress:
    # Whoever can connect can exhaust the connections, and so fail the liveness probe.
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
      ports:
        - {port: 8080}
---
# The control plane needs two of its three nodes.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mesh-system
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: mesh-system}
---
# Hosts are drained one after the other.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mesh-host
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: mesh-host}
