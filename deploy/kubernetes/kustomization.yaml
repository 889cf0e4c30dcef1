# deploy/kubernetes/create-secrets && kubectl apply --server-side -k deploy/kubernetes
# Requests 4.5 CPUs and 9 GiB. ../kind is for a first try.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: rankmesh
resources:
  - namespace.yaml
  - network.yaml
  - updates.yaml
  - system.yaml
  - host.yaml
  - secrets.yaml
configMapGenerator:
  - name: mesh-config
    files: [mesh.conf]
images:
  - name: rankmesh
    newName: registry.example.com/rankmesh
    newTag: "0.1.0"
