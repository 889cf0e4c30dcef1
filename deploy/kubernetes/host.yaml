apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mesh-host
spec:
  replicas: 3
  serviceName: mesh-host
  podManagementPolicy: Parallel
  minReadySeconds: 60 # an update drains the next host when this one can take its ranks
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
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: mesh # has no probes, because a host exits when it is removed from the cluster
          image: rankmesh
          args:
            - host
            - --config=/etc/rankmesh/mesh.conf
            - --bind=$(POD_NAME).mesh-host
            - --port=25520
            - --tls=/etc/rankmesh/keys
            - --log-format=json
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          ports:
            - {name: mesh, containerPort: 25520}
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - >-
                    timeout 300 mesh host drain "$POD_NAME.mesh-host:25520" --force
                    --config=/etc/rankmesh/mesh.conf --bind="$POD_NAME.mesh-host" --tls=/etc/rankmesh/keys
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/rankmesh/mesh.conf, subPath: mesh.conf}
            - {name: keys, mountPath: /etc/rankmesh/keys}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: {name: mesh-config}
        - name: keys
          secret: {secretName: mesh-keys, defaultMode: 0440}
