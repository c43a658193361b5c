{{- /* What a hub on PostgreSQL has beyond one with a volume. */ -}}

{{- define "hub.databaseMounts" -}}
- {name: database, mountPath: /etc/waterwheel-database, readOnly: true}
- {name: scratch, mountPath: /tmp}
{{- end }}

{{- define "hub.databaseVolumes" -}}
- name: database
  secret: {secretName: {{ quote .Values.database.secret }}, defaultMode: 0440}
# For the copy that becomes a backup.
- name: scratch
  emptyDir: {}
{{- end }}

{{- /* A container that runs one command of waterwheel-hub. */ -}}
{{- define "hub.step" -}}
- name: {{ .name }}
  image: {{ include "hub.image" .top | quote }}
  imagePullPolicy: {{ .top.Values.image.pullPolicy }}
  command: [waterwheel-hub]
  args: {{ toJson .args }}
  securityContext: {{- include "hub.containerSecurity" .top | nindent 4 }}
  terminationMessagePolicy: FallbackToLogsOnError
  resources: {{- toYaml .top.Values.resources | nindent 4 }}
  volumeMounts:
    - {name: data, mountPath: /var/lib/waterwheel}
    {{- if eq .name "keys" }}
    - {name: keys, mountPath: /etc/waterwheel-keys, readOnly: true}
    {{- else }}
    - {name: config, mountPath: /etc/waterwheel, readOnly: true}
    {{- include "hub.databaseMounts" .top | nindent 4 }}
    {{- end }}
{{- end }}

{{- define "hub.replicaPod" -}}
topologySpreadConstraints:
  {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
  - maxSkew: 1
    topologyKey: {{ . }}
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        {{- include "hub.selector" $ | nindent 8 }}
        app.kubernetes.io/component: hub
  {{- end }}
initContainers:
  {{- include "hub.step" (dict "top" . "name" "keys" "args" (list "keys" "import" "/etc/waterwheel-keys/hub.keys" "--dir=/var/lib/waterwheel")) | nindent 2 }}
  {{- /* A new hub must not take the place of the one that is imported or restored. */}}
  {{- if not (or .Values.restoreMode .Values.database.importClaim) }}
  {{- include "hub.step" (dict "top" . "name" "init" "args" (list "database" "init" "--config=/etc/waterwheel/hub.yaml")) | nindent 2 }}
  {{- end }}
{{- end }}

{{- define "hub.databaseFaults" }}
{{- $d := .Values.database | default dict }}
{{- $name := include "hub.name" . }}
{{- if not $d.secret }}
{{- if gt (int .Values.replicas) 1 }}
replicas: {{ .Values.replicas }}: needs database.secret; a hub with a volume is one pod
{{- end }}
{{- range $key := list "keysSecret" "importClaim" }}
{{- if index $d $key }}
database.{{ $key }}: needs database.secret
{{- end }}
{{- end }}
{{- if and (not .Values.restoreMode) (lookup "apps/v1" "Deployment" .Release.Namespace $name) }}
database.secret: this hub runs on PostgreSQL, and would start from a volume without its data. Helm resets values that an upgrade does not repeat: pass all values with -f, or add --reset-then-reuse-values. To leave PostgreSQL, restore a backup with restoreMode=true
{{- end }}
{{- else }}
{{- if not $d.keysSecret }}
database.keysSecret: is required with database.secret: the name of a Secret whose key hub.keys has the output of `waterwheel-hub keys create`, or of `keys export` for a hub that exists
{{- end }}
{{- $lease := $d.lease | default "3s" }}
{{- if not (regexMatch "^([0-9]+(\\.[0-9]+)?(ms|s|m))+$" $lease) }}
database.lease: {{ quote $lease }}: must be a duration such as 3s
{{- else if or (lt (include "hub.later" $lease) (include "hub.later" "1s")) (gt (include "hub.later" $lease) (include "hub.later" "1m")) }}
database.lease: {{ $lease }}: must be 1s to 1m
{{- end }}
{{- if and $d.importClaim .Values.restoreMode }}
database.importClaim: cannot be combined with restoreMode; choose one
{{- end }}
{{- if and (not $d.importClaim) (not .Values.restoreMode) (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
database.importClaim: is required, because this hub has its data in a volume: set it to {{ .Values.persistence.existingClaim | default "data-waterwheel-hub-0" }}
{{- end }}
{{- end }}
{{- end }}
