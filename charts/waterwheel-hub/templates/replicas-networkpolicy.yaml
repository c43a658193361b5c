{{- if and .Values.networkPolicy.enabled (.Values.database).secret }}
{{- $hub := printf "%s\napp.kubernetes.io/component: hub" (include "hub.selector" .) | fromYaml }}
# Adds to the hub's NetworkPolicy: replicas reach their database, and standbys forward to the leader.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "hub.name" . }}-replicas
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "hub.labels" . | nindent 4 }}
spec:
  podSelector: {matchLabels: {{ toJson $hub }}}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: 7443, protocol: TCP}, {port: 7444, protocol: TCP}]
      from: [{podSelector: {matchLabels: {{ toJson $hub }}}}]
  egress:
    # names
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        {{- if include "hub.openshift" . }}
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
        {{- end }}
    - ports: [{port: {{ .Values.database.port | default 5432 | int }}, protocol: TCP}]
      {{- with .Values.networkPolicy.databaseTo }}
      to: {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports: [{port: 7443, protocol: TCP}, {port: 7444, protocol: TCP}]
      to: [{podSelector: {matchLabels: {{ toJson $hub }}}}]
{{- end }}
