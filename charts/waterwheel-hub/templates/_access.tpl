{{- /* The part "access" of the hub's file; nothing if all is default. */ -}}
{{- define "hub.accessConfig" -}}
{{- $a := .Values.access | default dict }}
{{- $out := dict }}
{{- with $a.publicAddress | default (and ($a.ingress).host (printf "%s:443" ($a.ingress).host)) }}{{ $_ := set $out "publicAddress" . }}{{ end }}
{{- if $a.tlsSecret }}{{ $out = merge $out (dict "certFile" "/etc/waterwheel-public/tls.crt" "keyFile" "/etc/waterwheel-public/tls.key") }}{{ end }}
{{- if or ($a.rateLimit).tenant ($a.rateLimit).hub ($a.rateLimit).tenantTime }}
{{- $_ := set $out "rateLimit" (dict "tenant" (int $a.rateLimit.tenant) "hub" (int $a.rateLimit.hub)) }}
{{- with $a.rateLimit.tenantTime }}{{ $_ := set $out.rateLimit "tenantTime" (int .) }}{{ end }}
{{- end }}
{{- if ($a.oidc).issuer }}
{{- $oidc := omit $a.oidc "caConfigMap" "existingSecret" "commandLine" "userInfo" }}
{{- if $a.oidc.existingSecret }}{{ $_ := set $oidc "clientSecretFile" "/etc/waterwheel-client/client-secret" }}{{ end }}
{{- if ($a.oidc.commandLine).clientId }}{{ $_ := set $oidc "commandLine" $a.oidc.commandLine }}{{ end }}
{{- if $a.oidc.userInfo }}{{ $_ := set $oidc "userInfo" true }}{{ end }}
{{- if $a.oidc.caConfigMap }}{{ $_ := set $oidc "caFile" "/etc/waterwheel-provider/ca.crt" }}{{ end }}
{{- $_ := set $out "oidc" $oidc }}
{{- end }}
{{- with $out }}
{{ toYaml (dict "access" .) }}
{{- end }}
{{- end }}

{{- define "hub.accessMounts" -}}
{{- if (.Values.access).tlsSecret }}
- {name: public, mountPath: /etc/waterwheel-public, readOnly: true}
{{- end }}
{{- if ((.Values.access).oidc).caConfigMap }}
- {name: provider, mountPath: /etc/waterwheel-provider, readOnly: true}
{{- end }}
{{- if ((.Values.access).oidc).existingSecret }}
- {name: client, mountPath: /etc/waterwheel-client, readOnly: true}
{{- end }}
{{- end }}

{{- define "hub.accessVolumes" -}}
{{- with (.Values.access).tlsSecret }}
- name: public
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- with ((.Values.access).oidc).caConfigMap }}
- name: provider
  configMap: {name: {{ quote . }}, defaultMode: 0444}
{{- end }}
{{- with ((.Values.access).oidc).existingSecret }}
- name: client
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- end }}

{{- define "hub.accessFaults" }}
{{- $a := .Values.access | default dict }}
{{- if not (regexMatch "^((\\[[0-9a-fA-F:.]+\\]|[^][:/@\\s]+):[0-9]{1,5})?$" ($a.publicAddress | default "")) }}
access.publicAddress: {{ quote $a.publicAddress }}: must be host:port, such as api.example.org:443
{{- end }}
{{- if not (regexMatch "^([a-z0-9]([a-z0-9.-]*[a-z0-9])?)?$" (($a.ingress).host | default "")) }}
access.ingress.host: {{ quote $a.ingress.host }}: must be a DNS name without a port, such as api.example.org
{{- end }}
{{- with $a.oidc }}
{{- if and .issuer (not (regexMatch "^https://[^/@\\s]+(/\\S*)?$" .issuer)) }}
access.oidc.issuer: {{ quote .issuer }}: must be an https URL
{{- else if and (not .issuer) (or .clientId .roles .caConfigMap) }}
access.oidc.issuer: is required for the other values of access.oidc
{{- end }}
{{- if and .issuer (not .clientId) }}
access.oidc.clientId: is required: the id of a client at the provider
{{- end }}
{{- if and (or .existingSecret (.commandLine).clientSecret) (not (.commandLine).clientId) }}
access.oidc.commandLine.clientId: is required with a secret: the id of a second client, for waterwheel login
{{- end }}
{{- range $i, $r := .roles }}
{{- if eq (empty $r.group) (empty $r.user) }}
access.oidc.roles[{{ $i }}]: set either group or user
{{- end }}
{{- if eq (empty $r.tenant) (empty $r.hub) }}
access.oidc.roles[{{ $i }}]: set either tenant, or hub: true for all tenants
{{- end }}
{{- end }}
{{- end }}
{{- end }}
