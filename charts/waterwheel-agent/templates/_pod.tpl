{{- /* What the pods of the agent's image have in common: the Deployment's, the test's, the removal's. Each goes to the nodes that the agent
was given; how its replicas stand to each other is the Deployment's alone. */ -}}
{{- define "agent.pod" -}}
serviceAccountName: waterwheel-agent
automountServiceAccountToken: true
enableServiceLinks: false
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ .name }}{{ else }}{{ . }}{{ end }}
  {{- end }}
{{- end }}
securityContext: {{- include "agent.podSecurity" . | nindent 2 }}
volumes: {{- include "agent.volumes" . | nindent 2 }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
tolerations: {{- include "agent.tolerations" . | nindent 2 }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- end }}

{{- /* A replica on a node that does not answer is replaced after one minute, and not after five, unless the values say otherwise. The
other replica has taken over by then, and a node that was only cut off for a moment keeps its replica. */ -}}
{{- define "agent.tolerations" -}}
{{- $all := .Values.tolerations | default list }}
{{- $key := "node.kubernetes.io/unreachable" }}
{{- $own := list (dict "key" $key "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 60) }}
{{- range $all }}
{{- if and (has (.key | default "") (list "" $key)) (has (.effect | default "") (list "" "NoExecute")) }}{{ $own = list }}{{ end }}
{{- end }}
{{- concat $all $own | toYaml }}
{{- end }}

{{- /* The affinity of a pod that is no replica. */ -}}
{{- define "agent.nodeAffinity" -}}
{{- with dig "nodeAffinity" "" (.Values.affinity | default dict) }}
affinity:
  nodeAffinity: {{- toYaml . | nindent 4 }}
{{- end }}
{{- end }}

{{- define "agent.container" -}}
image: {{ include "agent.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
command: [waterwheel-agent]
securityContext: {{- include "agent.containerSecurity" . | nindent 2 }}
{{- with .Values.env }}
env: {{- toYaml . | nindent 2 }}
{{- end }}
terminationMessagePolicy: FallbackToLogsOnError
resources: {{- toYaml .Values.resources | nindent 2 }}
volumeMounts:
  - {name: config, mountPath: /etc/waterwheel, readOnly: true}
  - {name: dir, mountPath: /var/lib/waterwheel}
  {{- if .Values.hub.spiffeID }}
  - {name: spiffe, mountPath: /spiffe-workload-api, readOnly: true}
  {{- end }}
{{- end }}

{{- /* The agent's file goes with each pod, in an annotation. In a ConfigMap it would be another one for replicas of the release before:
where an upgrade fails they are what goes on, and one that restarts would read what the new ones failed by. */ -}}
{{- define "agent.files" -}}
waterwheel.dev/config: |
  {{- include "agent.config" . | nindent 2 }}
{{- with .Values.hub.ca }}
waterwheel.dev/hub-ca: {{ . | quote }}
{{- end }}
{{- end }}

{{- define "agent.podAnnotations" -}}
{{ include "agent.files" . }}
{{- with .Values.podAnnotations }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "agent.volumes" -}}
- name: config
  downwardAPI:
    defaultMode: 0444
    items:
      - {path: agent.yaml, fieldRef: {fieldPath: "metadata.annotations['waterwheel.dev/config']"}}
      {{- if .Values.hub.ca }}
      - {path: hub-ca.pem, fieldRef: {fieldPath: "metadata.annotations['waterwheel.dev/hub-ca']"}}
      {{- end }}
# Only the count of the container's starts is kept here: the agent's records are objects of the cluster.
- name: dir
  emptyDir: {sizeLimit: 64Mi}
{{- if .Values.hub.spiffeID }}
- name: spiffe
  csi: {driver: {{ (.Values.spiffe).driver | default "csi.spiffe.io" | quote }}, readOnly: true}
{{- end }}
{{- end }}
