apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mesh-host
  labels: {rankmesh.io/update-policy: mesh-updates} # see updates.yaml
spec:
  replicas: 3
  serviceName: mesh-host
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: mesh-host}
  template:
    metadata:
      labels: {app: mesh-host}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 330 # for the drain, which includes the grace period of the ranks
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch # a job refuses checkpoints that its group can write to
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: mesh # needs no liveness probe, because a host exits when it learns of its removal
          image: rankmesh
          args:
            - host
            - --port=25520
            - --ready-port=8081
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
            - {name: ready, containerPort: 8081}
          readinessProbe: # an update drains the next host when this one can take its ranks
            tcpSocket: {port: ready}
            periodSeconds: 2
          lifecycle:
            preStop:
              exec:
                command: [sh, -c, 'timeout 300 mesh host drain "$MESH_BIND:25520" --force']
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: home, mountPath: /home/mesh}
            - {name: config, mountPath: /etc/rankmesh/mesh.conf, subPath: mesh.conf}
            - {name: keys, mountPath: /etc/rankmesh/keys}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: home
          emptyDir: {}
        - name: config
          configMap: {name: mesh-config}
        - name: keys
          secret: {secretName: mesh-keys, defaultMode: 0440}
