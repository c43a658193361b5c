{{- /* The part "webhooks" of the hub's file; nothing if no address is allowed. */ -}}
{{- define "hub.webhooksConfig" -}}
{{- if (.Values.webhooks).allow }}
{{- $out := omit .Values.webhooks "caConfigMap" }}
{{- if .Values.webhooks.caConfigMap }}{{ $_ := set $out "caFile" "/etc/waterwheel-webhooks/ca.crt" }}{{ end }}
{{ toYaml (dict "webhooks" $out) }}
{{- end }}
{{- end }}

{{- define "hub.webhooksMount" -}}
{{- if (.Values.webhooks).caConfigMap -}}
- {name: webhooks, mountPath: /etc/waterwheel-webhooks, readOnly: true}
{{- end }}
{{- end }}

{{- define "hub.webhooksVolume" -}}
{{- with (.Values.webhooks).caConfigMap -}}
- {name: webhooks, configMap: {name: {{ quote . }}, defaultMode: 0444}}
{{- end }}
{{- end }}

{{- /* The ports that deliveries go to, with spaces. */ -}}
{{- define "hub.webhooksPorts" -}}
{{- $urls := .Values.webhooks.allow }}
{{- with .Values.webhooks.proxy }}{{ $urls = list . }}{{ end }}
{{- $ports := list }}
{{- range $urls }}
{{- $ports = append $ports (regexFind ":[0-9]+$" (trimSuffix "/" .) | trimPrefix ":" | default (ternary "443" "80" (hasPrefix "https:" .))) }}
{{- end }}
{{- $ports | uniq | join " " }}
{{- end }}

{{- define "hub.webhooksFaults" }}
{{- $w := .Values.webhooks | default dict }}
{{- $host := "([a-zA-Z0-9_-]+\\.)*[a-zA-Z][a-zA-Z0-9-]*|[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[0-9a-fA-F:.]+\\]" }}
{{- range $i, $origin := $w.allow }}
{{- if not (regexMatch (printf "^https?://(\\*|(\\*\\.)?%s)(:[1-9][0-9]{0,4})?/?$" $host) $origin) }}
webhooks.allow[{{ $i }}]: must have only scheme, host and port, such as https://hooks.slack.com or https://*.example.org:8443
{{- end }}
{{- end }}
{{- range $i, $network := $w.privateNetworks }}
{{- if not (regexMatch "^([0-9]{1,3}(\\.[0-9]{1,3}){3}|[0-9a-fA-F]*:[0-9a-fA-F:]+)/[0-9]{1,3}$" $network) }}
webhooks.privateNetworks[{{ $i }}]: {{ quote $network }}: must be a network such as 10.2.0.0/16
{{- end }}
{{- end }}
{{- if not (regexMatch (printf "^(https?://(%s)(:[1-9][0-9]{0,4})?/?)?$" $host) ($w.proxy | default "")) }}
webhooks.proxy: must be a URL without a password, such as http://proxy.example.org:3128
{{- end }}
{{- if and (not $w.allow) (or $w.privateNetworks $w.proxy $w.caConfigMap) }}
webhooks.allow: is required for the other values of webhooks
{{- end }}
{{- end }}
