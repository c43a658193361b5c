{{- /* The account of TaskManagers for an entry of tenants[].serviceAccounts. */ -}}
{{- define "agent.taskManagerAccount" -}}
{{ .taskManager | default (ternary (printf "%s-taskmanager" .name) .name (dig "create" true .)) }}
{{- end }}

{{- /* All accounts that a tenant's list needs, as JSON. */ -}}
{{- define "agent.accountNames" -}}
{{- $names := list -}}
{{- range .serviceAccounts }}{{ $names = concat $names (list .name (include "agent.taskManagerAccount" .)) }}{{ end -}}
{{ $names | uniq | sortAlpha | toJson }}
{{- end }}

{{- /* Tells that GKE identifies pods of a tenant, which it does at the metadata address. */ -}}
{{- define "agent.gkeIdentity" -}}
{{- $annotations := deepCopy (.serviceAccountAnnotations | default dict) -}}
{{- range .serviceAccounts }}{{ $_ := merge $annotations (.annotations | default dict) }}{{ end -}}
{{- if hasKey $annotations "iam.gke.io/gcp-service-account" }}true{{ end -}}
{{- end }}

{{- define "agent.accountFaults" }}
{{- $taken := dict }}
{{- range $i, $entry := .of.serviceAccounts }}
{{- $at := printf "%s.serviceAccounts[%d]" $.at $i }}
{{- $creates := dig "create" true . }}
{{- if and .annotations (not $creates) }}
{{ $at }}.annotations: the chart sets them only on accounts that it creates, and create is false; set them on {{ .name }} yourself
{{- end }}
{{- range $name := list .name (include "agent.taskManagerAccount" .) | uniq }}
{{- if not (regexMatch "^[a-z0-9]([a-z0-9.-]{0,198}[a-z0-9])?$" $name) }}
{{ $at }}: {{ quote $name }}: must be at most 200 lower-case letters, digits, dashes and dots
{{- else if hasPrefix "waterwheel-" $name }}
{{ $at }}: {{ quote $name }}: names that begin with waterwheel- are the chart's own; choose another one
{{- else if and (hasKey $taken $name) (or $creates (eq $name $entry.name)) }}
{{ $at }}: {{ $name }} is listed twice
{{- end }}
{{- $_ := set $taken $name true }}
{{- end }}
{{- end }}
{{- end }}

{{- define "agent.diskFaults" }}
{{- range $key, $size := pick (.Values.flink.disk | default dict) "default" "max" }}
{{- if not (regexMatch "^([0-9]+(\\.[0-9]+)?[MGT]i?)?$" $size) }}
flink.disk.{{ $key }}: {{ quote $size }}: must be a size such as 50Gi
{{- end }}
{{- end }}
{{- end }}

{{- /* What the NetworkPolicies of tenants do that their owner may not expect, a line each. */ -}}
{{- define "agent.networkNotes" }}
{{- range ternary (.Values.tenants | default list) list .Values.networkPolicy.enabled }}
{{- $storage := mergeOverwrite (deepCopy $.Values.stateStorage) (.stateStorage | default dict) }}
{{- if and (.networkPolicy).egress (not $.Values.networkPolicy.apiServerCIDRs) }}
WARNING: besides its egress rules, jobs of {{ .name }} can connect to ANY host at port {{ join ", " $.Values.networkPolicy.apiServerPorts }}, because Flink needs the API server. Set networkPolicy.apiServerCIDRs to close that: see `kubectl -n default get endpointslices kubernetes`.
{{- end }}
{{- if and (hasPrefix "gs://" $storage.root) (not (include "agent.metadata" (dict "tenant" . "namespace" (include "agent.tenantNamespace" .)))) }}
Jobs of {{ .name }} cannot reach the cloud's metadata address. If they get their token for {{ $storage.root }} from Workload Identity, set tenants[].networkPolicy.metadata: true.
{{- end }}
{{- end }}
{{- end }}
