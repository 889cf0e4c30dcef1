# kubectl apply -k deploy/kubernetes/job
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: rankmesh
resources: [job.yaml]
images:
  - name: rankmesh
    newName: registry.example.com/rankmesh
    newTag: "0.1.0"
