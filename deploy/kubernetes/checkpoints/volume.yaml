apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: mesh-checkpoints
spec:
  accessModes: [ReadWriteMany] # needs a storage class such as NFS or CephFS
  resources:
    requests: {storage: 1Gi}
