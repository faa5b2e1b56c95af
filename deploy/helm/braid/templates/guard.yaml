{{- if and .Values.upgrade.guard (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
{{- $name := printf "%s.%s.guard.braid.io" .Release.Name .Release.Namespace -}}
# With podManagementPolicy Parallel, the StatefulSet controller deletes a pod even while one with a lower ordinal is down.
# This policy rejects that deletion, and the controller retries it. Needs Kubernetes 1.30 or later.
# Do not delete the policy or its binding: an API server stops watching a paramKind when the last binding for it is deleted, and
# watches it again only after a restart. Both have no effect without the StatefulSet's annotation.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{ include "braid.label" . }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: apps/v1
    kind: StatefulSet
  matchConstraints:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ quote .Release.Namespace }}
    objectSelector:
      matchLabels:
        {{ include "braid.label" . }}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [pods]
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
  variables:
    - name: guarded
      expression: >-
        params.metadata.?annotations[?'braid.io/guard'].orValue('') == 'true' &&
        oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.uid == params.metadata.uid)
    # Scaling down, and replacing a pod that does not run, are not part of a rollout.
    - name: restarts
      expression: >-
        oldObject.status.phase == 'Running' && int(oldObject.metadata.labels['apps.kubernetes.io/pod-index']) <= params.spec.replicas
    - name: others
      expression: >-
        params.status.?availableReplicas.orValue(0) -
        (oldObject.status.?conditions.orValue([]).exists(each, each.type == 'Ready' && each.status == 'True') ? 1 : 0)
  validations:
    # A cluster without any ready pod has nothing to lose, and may need the new template to start.
    - expression: >-
        !variables.guarded || !variables.restarts || variables.others >= params.spec.replicas - 1 ||
        (variables.others == 0 && params.status.?readyReplicas.orValue(0) == 0)
      message: the rollout waits until all other pods are available; if a broken pod needs the new template, delete that pod
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{ include "braid.label" . }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  policyName: {{ $name }}
  paramRef:
    name: {{ .Release.Name }}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
{{- end }}
