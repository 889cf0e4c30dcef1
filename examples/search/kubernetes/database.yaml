# An H2 server, which takes the place of your own database.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: search-database
spec:
  serviceName: search-database
  selector:
    matchLabels: {app: search-database}
  template:
    metadata:
      labels: {app: search-database}
    spec:
      securityContext: {fsGroup: 10001}
      containers:
        - name: database
          image: registry.example.com/search:1.0.0
          args: [-Dsearch.interface=0.0.0.0, com.example.search.Database, /data, "9092"]
          env:
            - name: DATABASE_PASSWORD
              valueFrom: {secretKeyRef: {name: search-database, key: password}}
          readinessProbe:
            tcpSocket: {port: 9092}
            periodSeconds: 2
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Service
metadata:
  name: search-database
spec:
  selector: {app: search-database}
  ports:
    - port: 9092
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: search-database
spec:
  podSelector:
    matchLabels: {app: search-database}
  ingress:
    - from: [{podSelector: {matchLabels: {app: search}}}]
