# The driver of a job. If its pod is lost, the next one resumes from the checkpoint on the hosts' volume.
apiVersion: batch/v1
kind: Job
metadata:
  name: train
spec:
  # A pod on a dead machine terminates for ever, and never fails. The mesh keeps two drivers from running the job at once.
  podReplacementPolicy: TerminatingOrFailed
  # Evictions and preemptions count too. A podFailurePolicy could leave them out, but needs podReplacementPolicy Failed.
  backoffLimit: 20
  template:
    metadata:
      labels: {app: mesh-driver}
      annotations: {kubectl.kubernetes.io/default-container: driver}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60 # more than the --grace of `mesh run`
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: await-mesh
          image: rankmesh
          command: [sh, -c, "until curl -fsS --noproxy '*' -m 5 -H Host:localhost http://mesh-system:8080/ready; do sleep 2; done"]
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      containers:
        - name: driver
          image: rankmesh
          args:
            - run
            - --main=io.rankmesh.examples.training.Training
            - /opt/rankmesh/examples/mesh-examples.jar
            - /checkpoints/train
            - --shape=host=2,slot=1
          env:
            - name: MESH_BIND
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - {name: MESH_DISCOVER, value: "dns:mesh-system"}
            - {name: MESH_TLS, value: /etc/rankmesh/keys}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 1Gi}
          securityContext: *restricted
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: home, mountPath: /home/mesh}
            - {name: keys, mountPath: /etc/rankmesh/keys}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: home
          emptyDir: {}
        - name: keys
          secret: {secretName: mesh-keys, defaultMode: 0440}
