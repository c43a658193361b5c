{{- if and .Values.metrics.enabled (.Values.metrics.alerts).enabled }}
{{- $cause := `{{ range printf "waterwheel_agent_session_error{namespace=%q,job=%q}" $labels.namespace $labels.job | query }} ({{ .Labels.cause }}){{ end }}` }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "agent.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- toYaml (mergeOverwrite (include "agent.labels" . | fromYaml) (.Values.metrics.alerts.labels | default dict)) | nindent 4 }}
spec:
  groups:
    - name: waterwheel-agent
      rules:
        - alert: WaterwheelAgentNotConnected
          # Only the active replica connects.
          expr: max by (namespace, job) (waterwheel_agent_session_state{state="connected"}) == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: {{ printf "The agent is not connected to the hub%s; jobs keep running. Run waterwheel-agent doctor in its pod" $cause | quote }}
{{- end }}
