# Lets the update of a StatefulSet stop a ready pod only while all its pods are available. An update ignores
# PodDisruptionBudgets. With podManagementPolicy Parallel, Kubernetes before 1.37 also goes on while another pod is
# down, and may ignore minReadySeconds. OrderedReady is no way out: no pod becomes ready alone, and none would be
# replaced while an earlier one is down.
# These two objects belong to no namespace. They affect only the StatefulSets with the label below.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: mesh-updates
spec:
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
  variables:
    - name: isOfThisSet
      expression: oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.uid == params.metadata.uid)
    - name: isScaledAway
      expression: int(oldObject.metadata.labels['apps.kubernetes.io/pod-index']) >= params.spec.replicas
    - name: isReady # a pod of a broken release is not, so a rollback replaces it
      expression: oldObject.status.?conditions.orValue([]).exists(it, it.type == 'Ready' && it.status == 'True')
  validations:
    - expression: >-
        !variables.isOfThisSet || variables.isScaledAway || !variables.isReady ||
        params.status.?availableReplicas.orValue(0) >= params.spec.replicas
      message: >-
        the update waits until all pods are available; if a pod stays down, repair it, or delete it to give it the new version
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: mesh-updates
spec:
  policyName: mesh-updates
  validationActions: [Deny]
  paramRef:
    selector:
      matchLabels: {rankmesh.io/update-policy: mesh-updates}
    parameterNotFoundAction: Allow
