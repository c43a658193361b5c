{{- /* The agent's file. Strict: a key that the agent does not know ends it, with the key's name. */ -}}
{{- define "agent.config" -}}
hub:
  address: {{ .Values.hub.address | quote }}
  {{- if .Values.hub.spiffeID }}
  spiffeID: {{ .Values.hub.spiffeID | quote }}
spiffe:
  socket: unix:///spiffe-workload-api/{{ (.Values.spiffe).socketName | default "spire-agent.sock" }}
  id: {{ (.Values.spiffe).id | default "" | quote }}
  {{- else }}
  trustDomain: {{ .Values.hub.trustDomain | quote }}
  {{- if .Values.hub.ca }}
  caFile: /etc/waterwheel/hub-ca.pem
  {{- else }}
  caPin: {{ .Values.hub.caPin | quote }}
  {{- end }}
  {{- end }}
dir: /var/lib/waterwheel
listen: 127.0.0.1:9464
health:
  listen: ":9465"
{{- if .Values.metrics.enabled }}
metrics:
  listen: ":9466"
  public: true
{{- end }}
log:
  level: {{ .Values.log.level }}
  format: {{ .Values.log.format }}
stateStorage:
  root: {{ .Values.stateStorage.root | quote }}
{{- with .Values.largestPod }}
capacity:
  largestProcess: {{ . | quote }}
{{- end }}
{{- $maven := .Values.maven | default dict }}
{{- if or $maven.mirror $maven.secret }}
maven:
  mirror: {{ required "maven.mirror is required with maven.secret" $maven.mirror | quote }}
  secret: {{ $maven.secret | default "" | quote }}
{{- end }}
{{- with omit (.Values.jobs | default dict) "allow" (ternary "window" "" (empty (.Values.jobs).window)) (ternary "" "weeklyCheck" (eq (toString (.Values.jobs).weeklyCheck) "false")) }}
jobs: {{- toYaml . | nindent 2 }}
{{- end }}
{{- if or (.Values.inspect).logs (.Values.inspect).flinkUI (.Values.inspect).rows }}
inspect: {{- toYaml .Values.inspect | nindent 2 }}
{{- end }}
runtime:
  kind: kubernetes
  kubernetes:
    namespace: {{ .Release.Namespace | quote }}
    secrets:
      identity: waterwheel-agent-identity
      keys: waterwheel-agent-keys
      join: waterwheel-agent-join
    records: waterwheel-agent-records
    election:
      lease: waterwheel-agent
      duration: {{ .Values.election.duration }}
      renewDeadline: {{ .Values.election.renewDeadline }}
      retryPeriod: {{ .Values.election.retryPeriod }}
    images:
      {{- range $version, $image := (include "agent.flinkImages" . | fromYaml) }}
      {{ $version | quote }}: {{ $image | quote }}
      {{- end }}
    imagePullPolicy: {{ .Values.flink.imagePullPolicy }}
    {{- if ne (toString (.Values.flink.cpuLimitFactor | default "auto")) "auto" }}
    cpuLimitFactor: {{ .Values.flink.cpuLimitFactor }}
    {{- end }}
    {{- if ne (int (.Values.flink.evictionGraceSeconds | default 300)) 300 }}
    evictionGraceSeconds: {{ int .Values.flink.evictionGraceSeconds }}
    {{- end }}
    {{- with .Values.flink.disk }}
    {{- if or .default .max .storageClass }}
    disk: {{ toJson . }}
    {{- end }}
    {{- end }}
    {{- if eq (.Values.flink.logFormat | default "text") "json" }}
    logFormat: json
    {{- end }}
    {{- if include "agent.openshift" . }}
    clusterUser: true
    {{- end }}
    serviceAccounts:
      jobManager: waterwheel-jobmanager
      taskManager: waterwheel-taskmanager
    lease:
      duration: {{ .Values.flink.lease.duration }}
      renewDeadline: {{ .Values.flink.lease.renewDeadline }}
      retryPeriod: {{ .Values.flink.lease.retryPeriod }}
    {{- if or .Values.podTemplate.jobManager .Values.podTemplate.taskManager }}
    podTemplate:
      {{- with .Values.podTemplate.jobManager }}
      jobManager: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.podTemplate.taskManager }}
      taskManager: {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- $jobs := .Values.jobs | default dict }}
    {{- if hasKey $jobs "allow" }}
    jobs:
      allow: {{ $jobs.allow | toJson }}
    {{- end }}
    {{- with .Values.flink.metricsNamespaces }}
    metricsNamespaces: {{- toYaml . | nindent 6 }}
    {{- end }}
    tenants:
      {{- range .Values.tenants }}
      {{- $storage := mergeOverwrite (deepCopy $.Values.stateStorage) (.stateStorage | default dict) }}
      {{- $settings := mergeOverwrite (deepCopy $.Values.flink.settings) (include "agent.storageSettings" $storage | fromYaml) (.settings | default dict) }}
      - name: {{ .name | quote }}
        namespace: {{ include "agent.tenantNamespace" . | quote }}
        {{- with $storage.root }}
        stateStorage:
          root: {{ . | quote }}
        {{- end }}
        {{- with $storage.credentialsSecret }}
        credentials:
          secret: {{ . | quote }}
          {{- with $storage.credentialsKeys }}
          keys: {{- toYaml . | nindent 12 }}
          {{- end }}
        {{- end }}
        {{- with .imagePullSecrets }}
        imagePullSecrets:
          {{- range . }}
          - {{ if kindIs "map" . }}{{ .name }}{{ else }}{{ . }}{{ end }}
          {{- end }}
        {{- end }}
        {{- with .serviceAccounts }}
        serviceAccounts:
          {{- range . }}
          - {name: {{ .name | quote }}, taskManager: {{ include "agent.taskManagerAccount" . | quote }}}
          {{- end }}
        {{- end }}
        {{- with $settings }}
        settings:
          {{- range $key, $value := . }}
          {{ $key | quote }}: {{ include "agent.scalar" $value | quote }}
          {{- end }}
        {{- end }}
      {{- else }} []
      {{- end }}
{{- end }}
