apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mesh-system
  labels: {rankmesh.io/update-policy: mesh-updates} # see updates.yaml
spec:
  replicas: 3
  serviceName: mesh-system
  podManagementPolicy: Parallel # no node is ready until all three run
  minReadySeconds: 15 # an update restarts one node at a time, and gives it time to catch up
  selector:
    matchLabels: {app: mesh-system}
  template:
    metadata:
      labels: {app: mesh-system}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch # a node refuses a store that its group can write to
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: mesh-system}
      containers:
        - name: mesh
          image: rankmesh
          args:
            - system
            - --store=/var/lib/rankmesh/store
            - --http=0.0.0.0:8080
            - --http-token=/etc/rankmesh/http/token
            - --log-format=json
          env: # also for `kubectl exec POD -- mesh ps`
            - name: MESH_BIND
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - {name: MESH_DISCOVER, value: "dns:mesh-system"}
            - {name: MESH_CONFIG, value: /etc/rankmesh/mesh.conf}
            - {name: MESH_TLS, value: /etc/rankmesh/keys}
          ports:
            - {name: mesh, containerPort: 25520}
            - {name: management, containerPort: 26520} # Cluster Bootstrap
            - {name: http, containerPort: 8080}
          startupProbe:
            httpGet: {path: /alive, port: http}
            periodSeconds: 2
            failureThreshold: 150 # 5 minutes, for machines on which many pods start
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /alive, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 10 # at least 90 s, which must exceed mesh.tolerated-silence
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: state, mountPath: /var/lib/rankmesh}
            - {name: tmp, mountPath: /tmp}
            - {name: home, mountPath: /home/mesh}
            - {name: config, mountPath: /etc/rankmesh/mesh.conf, subPath: mesh.conf}
            - {name: keys, mountPath: /etc/rankmesh/keys}
            - {name: http, mountPath: /etc/rankmesh/http}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: home
          emptyDir: {}
        - name: config
          configMap: {name: mesh-config}
        - name: keys
          secret: {secretName: mesh-keys, defaultMode: 0440}
        - name: http
          secret: {secretName: mesh-http, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi} # shipped code may fill half of it
