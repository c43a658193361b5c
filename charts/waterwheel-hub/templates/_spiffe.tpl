{{- /* The SPIFFE Workload API: in the hub's file, as a volume, and as its mount. Each is empty without spiffe.enabled. */ -}}
{{- define "hub.spiffeConfig" -}}
{{- if (.Values.spiffe).enabled -}}
spiffe:
  socket: unix:///spiffe-workload-api/{{ .Values.spiffe.socketName | default "spire-agent.sock" }}
  id: {{ .Values.spiffe.id | default "" | quote }}
{{- end }}
{{- end }}

{{- define "hub.spiffeVolume" -}}
{{- if (.Values.spiffe).enabled -}}
- {name: spiffe, csi: {driver: {{ .Values.spiffe.driver | default "csi.spiffe.io" | quote }}, readOnly: true}}
{{- end }}
{{- end }}

{{- define "hub.spiffeMount" -}}
{{- if (.Values.spiffe).enabled -}}
- {name: spiffe, mountPath: /spiffe-workload-api, readOnly: true}
{{- end }}
{{- end }}
