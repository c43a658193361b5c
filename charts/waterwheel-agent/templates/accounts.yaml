{{- /* The accounts that jobs may name. They stay when the list loses them: a running Flink cannot do without its permissions. */ -}}
{{- range $tenant := .Values.tenants }}
{{- $ns := include "agent.tenantNamespace" . }}
{{- $labels := printf "%s\nwaterwheel.dev/tenant: %q" (include "agent.labels" $) .name }}
{{- range $entry := .serviceAccounts }}
{{- $accounts := dict "jobmanager" .name }}
{{- if ne (include "agent.taskManagerAccount" .) .name }}{{ $_ := set $accounts "taskmanager" (include "agent.taskManagerAccount" .) }}{{ end }}
{{- range $part, $account := $accounts }}
{{- if dig "create" true $entry }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account | quote }}
  namespace: {{ $ns | quote }}
  labels: {{- $labels | nindent 4 }}
  annotations: {{- toYaml (mergeOverwrite (include "agent.keep" $ | fromYaml) ($entry.annotations | default dict)) | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: waterwheel-{{ $part }}-{{ $entry.name }}
  namespace: {{ $ns | quote }}
  labels: {{- $labels | nindent 4 }}
  annotations: {{- include "agent.keep" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: waterwheel-{{ $part }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account | quote }}, namespace: {{ $ns | quote }}}
{{- end }}
{{- end }}
{{- end }}
