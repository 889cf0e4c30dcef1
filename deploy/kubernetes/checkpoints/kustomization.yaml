# A volume at /checkpoints on all hosts. Add this directory to the `components` of a kustomization.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [volume.yaml]
patches:
  - target: {kind: StatefulSet, name: mesh-host}
    patch: |
      - op: add
        path: /spec/template/spec/volumes/-
        value: {name: checkpoints, persistentVolumeClaim: {claimName: mesh-checkpoints}}
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: checkpoints, mountPath: /checkpoints}
