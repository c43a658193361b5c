{{- if and .Values.networkPolicy.enabled (.Values.webhooks).allow }}
# Adds to the hub's NetworkPolicy: it reaches the receivers of webhooks, or their proxy.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "hub.name" . }}-webhooks
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "hub.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "hub.selector" . | nindent 6 }}
      app.kubernetes.io/component: hub
  policyTypes: [Egress]
  egress:
    # names
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        {{- if include "hub.openshift" . }}
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
        {{- end }}
    {{- with .Values.networkPolicy.webhooksTo }}
    - to: {{- toYaml . | nindent 8 }}
    {{- else }}
    - ports:
        {{- range splitList " " (include "hub.webhooksPorts" .) }}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
    {{- end }}
{{- end }}
