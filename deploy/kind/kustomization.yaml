# A mesh and a job for a first try, on a cluster of one node such as kind or minikube.
# It requests 0.7 CPUs and 3 GiB, and uses the image rankmesh:dev, which must be loaded into the cluster.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: rankmesh
resources:
  - ../kubernetes
  - ../kubernetes/job
components:
  - ../kubernetes/checkpoints
images:
  - name: registry.example.com/rankmesh
    newName: rankmesh
    newTag: dev
patches:
  - target: {kind: StatefulSet}
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/resources/requests
        value: {cpu: 100m, memory: 416Mi}
  - target: {kind: PersistentVolumeClaim, name: mesh-checkpoints}
    patch: |
      - op: replace
        path: /spec/accessModes
        value: [ReadWriteOnce] # all pods of one node can share it
