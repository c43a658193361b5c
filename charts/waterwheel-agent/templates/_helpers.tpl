{{- /* The objects' names are fixed: one agent a namespace, and RBAC by name. */ -}}
{{- define "agent.name" -}}waterwheel-agent{{- end }}

{{- define "agent.selector" -}}
app.kubernetes.io/name: waterwheel-agent
app.kubernetes.io/instance: {{ .Release.Name | trunc 63 | trimSuffix "-" | quote }}
{{- end }}

{{- define "agent.labels" -}}
{{ include "agent.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/part-of: waterwheel
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- /* Of a pod, by its component, which selectors have to find. Labels that people give go before the others, and to the pods of hooks too, since
admission and sidecars do not ask whose pod it is; a key twice is refused by Flux and Kustomize. */ -}}
{{- define "agent.podLabels" -}}
{{- $found := printf "%s\napp.kubernetes.io/component: %s" (include "agent.selector" .top) .component | fromYaml -}}
{{- toYaml (mergeOverwrite (include "agent.labels" .top | fromYaml) (.top.Values.podLabels | default dict) $found) -}}
{{- end }}

{{- /* What stays when it is named no more. Helm goes by the first; Argo CD and Flux, which apply what was rendered before and delete what a
later rendering lacks, go by theirs alone. */ -}}
{{- define "agent.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}

{{- /* Tells that an object which is wanted no more is there still, since it was kept: it has to be written as one that does nothing. */ -}}
{{- define "agent.kept" -}}
{{- $there := lookup .api .kind .namespace .name -}}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $there) .release }}true{{ end -}}
{{- end }}

{{- /* Tells that jobs of a tenant may connect to the cloud's metadata address: it was said, GKE identifies pods there, or they could
before an upgrade and may need it. */ -}}
{{- define "agent.metadata" -}}
{{- $there := lookup "networking.k8s.io/v1" "NetworkPolicy" .namespace "waterwheel-tenant" -}}
{{- $wasOpen := and (not (.tenant.networkPolicy).egress) (has dict (dig "spec" "egress" list $there)) -}}
{{- $open := or (include "agent.gkeIdentity" .tenant) $wasOpen -}}
{{- if dig "metadata" $open (.tenant.networkPolicy | default dict) }}true{{ end -}}
{{- end }}

{{- define "agent.image" -}}
{{- if .Values.image.digest -}}
{{ .Values.image.repository }}@{{ .Values.image.digest }}
{{- else -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end -}}
{{- end }}

{{- define "agent.tenantNamespace" -}}{{ .namespace | default .name }}{{- end }}

{{- /* Flink's settings that a place for state implies. */ -}}
{{- define "agent.storageSettings" -}}
{{- $s := dict -}}
{{- with .endpoint }}{{ $_ := set $s "s3.endpoint" . }}{{ end -}}
{{- if .pathStyle }}{{ $_ := set $s "s3.path.style.access" "true" }}{{ end -}}
{{- with .region }}{{ $_ := set $s "s3.endpoint.region" . }}{{ end -}}
{{- toYaml $s -}}
{{- end }}

{{- /* Not defaults of values: Helm would merge them into whatever is given, and a version would be on offer that nobody named. */ -}}
{{- define "agent.flinkImages" -}}
{{- $official := dict -}}
{{- range list "1.20.5" "2.0.2" "2.1.3" "2.2.1" "2.3.0" }}{{ $_ := set $official (trimSuffix (ext .) .) (printf "flink:%s-java17" .) }}{{ end -}}
{{- toYaml (.Values.flink.images | default $official) -}}
{{- end }}

{{- /* OpenShift chooses each pod's user, and refuses pods that name another. */ -}}
{{- define "agent.openshift" -}}
{{- if or .Values.openshift (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}true{{ end -}}
{{- end }}

{{- define "agent.podSecurity" -}}
runAsNonRoot: true
{{- if not (include "agent.openshift" .) }}
runAsUser: 65532
runAsGroup: 65532
fsGroup: 65532
{{- end }}
seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- /* Of names. OpenShift's servers listen at 5353 behind their Service, and a policy sees what is behind. */ -}}
{{- define "agent.dnsPorts" -}}
- {port: 53, protocol: UDP}
- {port: 53, protocol: TCP}
{{- if include "agent.openshift" . }}
- {port: 5353, protocol: UDP}
- {port: 5353, protocol: TCP}
{{- end }}
{{- end }}

{{- define "agent.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}

{{- /* What is wrong, a line each: what a schema cannot say, or would say as a pattern where people need a word. */ -}}
{{- define "agent.faults" }}
{{- $print := "`waterwheel cluster invite NAME` prints the whole command" -}}
{{- $label := "^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$" -}}
{{- if and .Release.IsInstall (or (eq .Release.Namespace "default") (hasPrefix "kube-" .Release.Namespace)) }}
--namespace: the agent needs its own namespace, not {{ .Release.Namespace }}; use --namespace waterwheel-agent --create-namespace
{{- end }}
{{- with .Values.hub }}
{{- if not .address }}
hub.address: is required, host:port of the hub's port for agents; {{ $print }}
{{- else if not (regexMatch "^(\\[[0-9a-fA-F:.]+\\]|[^][:/@\\s]+):[0-9]{1,5}$" .address) }}
hub.address: {{ quote .address }}: must be host:port, such as hub.example.org:7443, without https://; {{ $print }}
{{- else if or (lt (regexFind "[0-9]+$" .address | atoi) 1) (gt (regexFind "[0-9]+$" .address | atoi) 65535) }}
hub.address: {{ quote .address }}: the port must be 1 to 65535
{{- end }}
{{- if .spiffeID }}
{{- else if not .trustDomain }}
hub.trustDomain: is required; {{ $print }}
{{- else if not (regexMatch "^[a-z0-9]([a-z0-9._-]{0,253}[a-z0-9])?$" .trustDomain) }}
hub.trustDomain: {{ quote .trustDomain }}: must be lower-case letters, digits, dots and dashes, such as example.org
{{- end }}
{{- if not (or .caPin .ca .spiffeID) }}
hub.caPin: is required, or hub.ca; {{ $print }}
{{- end }}
{{- if not (regexMatch "^(sha256:[0-9a-f]{64})?$" (.caPin | default "")) }}
hub.caPin: {{ quote .caPin }}: must be sha256: and 64 lower-case hex digits; {{ $print }}
{{- end }}
{{- if and .ca (not (contains "-----BEGIN CERTIFICATE-----" .ca)) }}
hub.ca: must be a PEM certificate, starting with -----BEGIN CERTIFICATE-----
{{- end }}
{{- end }}
{{- if not (regexMatch "^(sha256:[0-9a-f]{64})?$" (.Values.image.digest | default "")) }}
image.digest: {{ quote .Values.image.digest }}: must be sha256: and 64 hex digits
{{- end }}
{{- $day := "(mon|tue|wed|thu|fri|sat|sun)" }}{{- $hour := "([01]?[0-9]|2[0-4]):[0-5][0-9]" }}
{{- with (.Values.jobs).window }}
{{- if not (regexMatch (printf "(?i)^ *%s( *[,-] *%s)* +%s *- *%s( +(UTC|\\S+/\\S+))? *$" $day $day $hour $hour) .) }}
jobs.window: {{ quote . }}: must be days, hours and a time zone, such as "Sat,Sun 02:00-06:00 Europe/Berlin" or "Mon-Fri 22:00-04:00 UTC"
{{- end }}
{{- end }}
{{- range $version, $image := .Values.flink.images }}
{{- if not (regexMatch "^[0-9]+\\.[0-9]+$" $version) }}
flink.images: {{ quote $version }}: must be major.minor in quotes, such as "2.3"
{{- else if eq $version "1.2" }}
flink.images: 1.20 without quotes is the number 1.2; write "1.20"
{{- end }}
{{- end }}
{{- include "agent.storageFaults" (dict "at" "stateStorage" "of" .Values.stateStorage) }}
{{- include "agent.diskFaults" . }}
{{- $names := dict }}{{- $spaces := dict }}
{{- range $i, $_ := .Values.tenants }}
{{- $at := printf "tenants[%d]" $i }}
{{- $ns := include "agent.tenantNamespace" . }}
{{- if not (regexMatch $label .name) }}
{{ $at }}.name: {{ quote .name }}: must be at most 63 lower-case letters, digits and dashes
{{- end }}
{{- if and .namespace (not (regexMatch $label .namespace)) }}
{{ $at }}.namespace: {{ quote .namespace }}: must be at most 63 lower-case letters, digits and dashes
{{- end }}
{{- if and (not (dig "create" true .)) (or .labels .annotations) }}
{{ $at }}.labels, annotations: the chart sets them only on namespaces that it creates, and create is false; set them on {{ $ns }} yourself
{{- end }}
{{- if and .networkPolicy (not $.Values.networkPolicy.enabled) }}
{{ $at }}.networkPolicy: has no effect while networkPolicy.enabled is false; set that to true, or remove this
{{- end }}
{{- if hasKey $names .name }}
{{ $at }}.name: {{ .name }} is listed twice
{{- else if hasKey $spaces $ns }}
{{ $at }}.namespace: {{ .name }} and {{ get $spaces $ns }} cannot share the namespace {{ $ns }}
{{- end }}
{{- if eq $ns $.Release.Namespace }}
{{ $at }}.namespace: {{ .name }} cannot use the agent's own namespace {{ $ns }}; choose another one
{{- else if or (eq $ns "default") (hasPrefix "kube-" $ns) }}
{{ $at }}.namespace: {{ .name }} cannot use the system namespace {{ $ns }}; choose another one
{{- end }}
{{- include "agent.storageFaults" (dict "at" (printf "%s.stateStorage" $at) "of" (.stateStorage | default dict)) }}
{{- include "agent.accountFaults" (dict "at" $at "of" .) }}
{{- $_ := set $names .name true }}{{ $_ := set $spaces $ns .name }}
{{- end }}
{{- $duration := "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$" }}
{{- range $group, $of := dict "flink.lease" .Values.flink.lease "election" .Values.election }}
{{- $lengths := true }}
{{- range $key, $value := $of }}
{{- if not (regexMatch $duration $value) }}
{{- $lengths = false }}
{{ $group }}.{{ $key }}: {{ quote $value }}: must be a duration such as 15s
{{- end }}
{{- end }}
{{- if $lengths }}
{{- $retry := include "agent.millis" $of.retryPeriod | int64 }}{{ $renew := include "agent.millis" $of.renewDeadline | int64 }}
{{- $margin := ternary 12 22 (eq $group "election") }}
{{- if not (and (gt $retry 0) (gt (mul $renew 10) (mul $retry $margin)) (lt $renew (include "agent.millis" $of.duration | int64))) }}
{{ $group }}: renewDeadline {{ $of.renewDeadline }} must be more than {{ div $margin 10 }}.{{ mod $margin 10 }} times retryPeriod {{ $of.retryPeriod }}, and less than duration {{ $of.duration }}
{{- end }}
{{- end }}
{{- end }}
{{- if and (dig "serviceMonitor" "enabled" false .Values.metrics) (not .Values.metrics.enabled) }}
metrics.serviceMonitor.enabled: needs metrics.enabled
{{- end }}
{{- if and (dig "alerts" "enabled" false .Values.metrics) (not .Values.metrics.enabled) }}
metrics.alerts.enabled: needs metrics.enabled
{{- end }}
{{- range $key := list "hubCIDRs" "apiServerCIDRs" }}
{{- range $i, $value := index $.Values.networkPolicy $key }}
{{- if not (regexMatch "^[0-9a-fA-F.:]+/[0-9]{1,3}$" $value) }}
networkPolicy.{{ $key }}[{{ $i }}]: {{ quote $value }}: must be a CIDR block such as 192.0.2.0/24
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* A length of time in milliseconds. */ -}}
{{- define "agent.millis" -}}
{{- $start := toDate "2006-01-02" "2000-01-01" }}{{ $end := dateModify . $start }}
{{- $rest := dateInZone "05.000" $end "UTC" | splitList "." | last | atoi }}
{{- add (mul 1000 (sub (unixEpoch $end) (unixEpoch $start))) $rest }}
{{- end }}

{{- define "agent.storageFaults" }}
{{- if not (regexMatch "^([a-z][a-z0-9+.-]*://.+)?$" (.of.root | default "")) }}
{{ .at }}.root: {{ quote .of.root }}: must be a URI such as s3://bucket/prefix
{{- end }}
{{- if not (regexMatch "^(https?://.+)?$" (.of.endpoint | default "")) }}
{{ .at }}.endpoint: {{ quote .of.endpoint }}: must be a URL such as https://storage.example.org:9000
{{- end }}
{{- end }}

{{- /* Tenants that the release of before had and these values have not, while their jobs run. Helm forgets values that an upgrade does not
give again, and the jobs would go on with nobody to heal them. */ -}}
{{- define "agent.forgotten" }}
{{- $spaces := dict }}
{{- range .Values.tenants }}{{ $_ := set $spaces .name (include "agent.tenantNamespace" .) }}{{ end }}
{{- $before := lookup "apps/v1" "Deployment" .Release.Namespace (include "agent.name" .) }}
{{- $config := dig "spec" "template" "metadata" "annotations" "waterwheel.dev/config" "" $before | fromYaml }}
{{- range $tenant := dig "runtime" "kubernetes" "tenants" list $config }}
{{- if ne (get $spaces $tenant.name) $tenant.namespace }}
{{- $jobs := list }}
{{- range dig "items" list (lookup "apps/v1" "Deployment" $tenant.namespace "") }}
{{- with dig "metadata" "labels" "waterwheel.dev/job" "" . }}{{ $jobs = append $jobs . }}{{ end }}
{{- end }}
{{- with $jobs | uniq }}
tenants: {{ $tenant.name }} with namespace {{ $tenant.namespace }} is missing, but its jobs run there: {{ join ", " . }}. Helm resets values that an upgrade does not repeat: pass all values with -f, or add --reset-then-reuse-values. To remove, rename or move the tenant, suspend or delete these jobs first
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "agent.check" -}}
{{- with printf "%s%s" (include "agent.faults" .) (include "agent.forgotten" .) | trim }}{{ fail (printf "wrong values:\n%s\n" .) }}{{ end -}}
{{- end }}

{{- /* A number as it was written: templates turn a million into 1e+06. */ -}}
{{- define "agent.scalar" -}}
{{- if and (kindIs "float64" .) (eq (floor .) .) }}{{ int64 . }}{{ else }}{{ . }}{{ end -}}
{{- end }}

{{- define "agent.hubPort" -}}{{ regexFind "[0-9]+$" .Values.hub.address | int }}{{- end }}
