apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: search
  labels: {rankmesh.io/update-policy: search-updates}
spec:
  serviceName: search-nodes
  replicas: 3
  # The pods must start together, because Cluster Bootstrap waits for two. With updates.yaml, an update restarts a
  # pod only while all are ready. A pod whose replicas can't load never is.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: search}
  template:
    metadata:
      labels: {app: search}
    spec:
      securityContext: {fsGroup: 10001, fsGroupChangePolicy: OnRootMismatch}
      # 5 s for preStop, 60 s for the leave timeout in Replica.service, and 45 s for Akka's shutdown. A pod needs the
      # leave timeout only if it has the last replica of a shard.
      terminationGracePeriodSeconds: 110
      # The mesh keeps the replicas of a shard in different pods and zones. This spreads the pods over zones and machines.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: search}
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: search}
      containers:
        - name: search
          image: registry.example.com/search:1.0.0
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # Kubernetes 1.35 copies this label from the pod's node. Without the label, the pod has no zone.
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: DATABASE_URL
              value: jdbc:h2:tcp://search-database:9092/search;NETWORK_TIMEOUT=30000
            - name: DATABASE_PASSWORD
              valueFrom: {secretKeyRef: {name: search-database, key: password}}
          ports:
            - {name: http, containerPort: 8080}
            - {name: management, containerPort: 8558}
            - {name: artery, containerPort: 25520}
          startupProbe:
            httpGet: {path: /alive, port: management}
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: {path: /alive, port: management}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: management}
            periodSeconds: 2
            timeoutSeconds: 5
          # The Service sends requests for a moment after a pod begins to terminate.
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          # The heap is 35 % of this, and mesh.host.service-memory 40 %, which holds a replica of each of the three shards.
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
          volumeMounts:
            - {name: indexes, mountPath: /data}
  volumeClaimTemplates:
    - metadata: {name: indexes}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
---
# Makes the drain of a machine wait until the previous pod is ready again, so that no replica has to move.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: search
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: search}
---
apiVersion: v1
kind: Service
metadata:
  name: search
spec:
  selector: {app: search}
  ports:
    - {name: http, port: 80, targetPort: http}
---
# For Cluster Bootstrap. A pod becomes ready only in a cluster, so the pods must find each other before that.
apiVersion: v1
kind: Service
metadata:
  name: search-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: search}
---
# Artery and Akka Management have no authentication here, so only the other nodes may reach them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: search
spec:
  podSelector:
    matchLabels: {app: search}
  ingress:
    - ports: [{port: http}]
    - from: [{podSelector: {matchLabels: {app: search}}}]
