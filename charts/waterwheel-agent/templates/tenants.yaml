{{- /* What jobs need stays when the chart goes, and when an upgrade names a tenant no more: Helm cannot tell a tenant that was
dropped from one that was forgotten. Only the agent's rights go. */ -}}
{{- range .Values.tenants }}
{{- $ns := include "agent.tenantNamespace" . }}
{{- $tenant := . }}
{{- $labels := printf "%s\nwaterwheel.dev/tenant: %q" (include "agent.labels" $) .name }}
{{- if dig "create" true . }}
---
apiVersion: v1
kind: Namespace
metadata:
  name: {{ $ns | quote }}
  labels:
    {{- $security := dict "pod-security.kubernetes.io/enforce" "restricted" "pod-security.kubernetes.io/warn" "restricted" }}
    {{- toYaml (mergeOverwrite $security (.labels | default dict) ($labels | fromYaml)) | nindent 4 }}
  annotations: {{- toYaml (mergeOverwrite (include "agent.keep" $ | fromYaml) (.annotations | default dict) (dict "helm.sh/resource-policy" "keep")) | nindent 4 }}
{{- end }}
{{- if or .quota (include "agent.kept" (dict "api" "v1" "kind" "ResourceQuota" "namespace" $ns "name" "waterwheel" "release" $.Release.Name)) }}
---
apiVersion: v1
kind: ResourceQuota
metadata:
  name: waterwheel
  namespace: {{ $ns | quote }}
  labels: {{- $labels | nindent 4 }}
  annotations: {{- include "agent.keep" $ | nindent 4 }}
spec:
  hard:
    {{- range $key, $value := .quota }}
    {{ $key }}: {{ include "agent.scalar" $value | quote }}
    {{- else }} {}
    {{- end }}
{{- end }}
---
# What the agent may do in this tenant's namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: waterwheel-agent
  namespace: {{ $ns | quote }}
  labels: {{- $labels | nindent 4 }}
rules:
  {{- $rules := $.Files.Get "files/rules/agent-tenant.yaml" }}
  {{- /* The admin of a namespace may not resize pods, so cannot grant that. Whoever creates the CRD can. */}}
  {{- $resizes := toString $.Values.flink.resizePods }}
  {{- if or (eq $resizes "false") (and (ne $resizes "true") (not $.Values.crd.create)) }}
  {{- $rules = regexReplaceAll "(?m)^#.*\\n.*\\n  resources: \\[pods/resize\\]\\n.*\\n" $rules "" }}
  {{- end }}
  {{- $rules | nindent 2 }}
  {{- if ($.Values.inspect).logs }}
  # for `waterwheel logs`, only with inspect.logs; the agent reads only the pods of its jobs
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  {{- end }}
  {{- if .serviceAccounts }}
  # to report a missing account of tenants[].serviceAccounts
  - apiGroups: [""]
    resources: [serviceaccounts]
    resourceNames: {{ include "agent.accountNames" . }}
    verbs: [get]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: waterwheel-agent
  namespace: {{ $ns | quote }}
  labels: {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: waterwheel-agent}
subjects:
  - {kind: ServiceAccount, name: waterwheel-agent, namespace: {{ $.Release.Namespace | quote }}}
{{- range $part := list "jobmanager" "taskmanager" }}
---
# The pods of jobs take a token of this account where Flink's high availability needs it, and only there.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: waterwheel-{{ $part }}
  namespace: {{ $ns | quote }}
  labels: {{- $labels | nindent 4 }}
  annotations: {{- toYaml (mergeOverwrite (include "agent.keep" $ | fromYaml) ($tenant.serviceAccountAnnotations | default dict)) | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: waterwheel-{{ $part }}
  namespace: {{ $ns | quote }}
  labels: {{- $labels | nindent 4 }}
  annotations: {{- include "agent.keep" $ | nindent 4 }}
rules:
  {{- $.Files.Get (printf "files/rules/%s.yaml" $part) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: waterwheel-{{ $part }}
  namespace: {{ $ns | quote }}
  labels: {{- $labels | nindent 4 }}
  annotations: {{- include "agent.keep" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: waterwheel-{{ $part }}}
subjects:
  - {kind: ServiceAccount, name: waterwheel-{{ $part }}, namespace: {{ $ns | quote }}}
{{- end }}
{{- $enabled := $.Values.networkPolicy.enabled }}
{{- if or $enabled (include "agent.kept" (dict "api" "networking.k8s.io/v1" "kind" "NetworkPolicy" "namespace" $ns "name" "waterwheel-tenant" "release" $.Release.Name)) }}
---
# Nobody reaches a pod here unless a policy says so; the agent writes one for each run. Jobs may go out to where their
# owners' sources and sinks are, but not to the cloud's metadata, unless networkPolicy of the tenant says otherwise. In a namespace that was there before,
# it is for pods of runs alone: others may stand beside them, and go on as they were.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: waterwheel-tenant
  namespace: {{ $ns | quote }}
  labels: {{- $labels | nindent 4 }}
  annotations: {{- include "agent.keep" $ | nindent 4 }}
spec:
  podSelector: {{ if and $enabled (dig "create" true .) }}{}{{ else }}{matchLabels: {waterwheel.dev/managed-by: {{ ternary "agent" "nobody" $enabled }}}}{{ end }}
  policyTypes: [Ingress, Egress]
  {{- $policy := .networkPolicy | default dict }}
  ingress: {{- toYaml ($policy.ingress | default list) | nindent 4 }}
  egress:
    {{- if $policy.egress }}
    # names
    - ports: {{- include "agent.dnsPorts" $ | nindent 8 }}
    # Flink's high availability
    - ports:
        {{- range $.Values.networkPolicy.apiServerPorts }}
        - {port: {{ int . }}, protocol: TCP}
        {{- end }}
      {{- with $.Values.networkPolicy.apiServerCIDRs }}
      to:
        {{- range . }}
        - ipBlock: {cidr: {{ . | quote }}}
        {{- end }}
      {{- end }}
    # parts of runs among themselves; the policies of the runs say which
    - to: [{podSelector: {matchLabels: {waterwheel.dev/managed-by: agent}}}]
    {{- if include "agent.metadata" (dict "tenant" . "namespace" $ns) }}
    # The cloud's metadata address, also as IPv6; behind it, GKE's server for Workload Identity; and EKS Pod Identity.
    - to:
        {{- range list "169.254.169.254/32" "fd00:ec2::254/128" "169.254.169.252/32" "169.254.170.23/32" "fd00:ec2::23/128" }}
        - ipBlock: {cidr: {{ . | quote }}}
        {{- end }}
    {{- end }}
    {{- toYaml $policy.egress | nindent 4 }}
    {{- else if include "agent.metadata" (dict "tenant" . "namespace" $ns) }}
    - {}
    {{- else }}
    # Anywhere but to the cloud's metadata address, which gives out the rights of the node. Some networks do not count pods and
    # nodes among addresses, so the first three rules name them.
    - to: [{namespaceSelector: {}}]
    - ports: {{- include "agent.dnsPorts" $ | nindent 8 }}
    - ports:
        {{- range $.Values.networkPolicy.apiServerPorts }}
        - {port: {{ int . }}, protocol: TCP}
        {{- end }}
    - to:
        - ipBlock: {cidr: 0.0.0.0/0, except: [169.254.169.254/32]}
        - ipBlock: {cidr: "::/0", except: ["fd00:ec2::254/128"]}
    {{- end }}
{{- end }}
{{- end }}
