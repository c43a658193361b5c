{{- with (.Values.database).importClaim }}
# Moves the store into the database once the old pod has ended. If that was done before, it changes nothing.
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed.
  name: {{ include "hub.name" $ }}-import-{{ $.Release.Revision }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "hub.labels" $ | nindent 4 }}
spec:
  template:
    metadata:
      labels: {{- include "hub.podLabels" (dict "top" $ "component" "import") | nindent 8 }}
      {{- with $.Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      {{- include "hub.pod" $ | nindent 6 }}
      {{- with dig "nodeAffinity" "" ($.Values.affinity | default dict) }}
      affinity:
        nodeAffinity: {{- toYaml . | nindent 10 }}
      {{- end }}
      containers:
        {{- include "hub.step" (dict "top" $ "name" "import" "args" (list "database" "import" "--config=/etc/waterwheel/hub.yaml" "--wait=5m")) | nindent 8 }}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: {{ quote . }}}
        - name: config
          configMap: {name: {{ include "hub.name" $ }}, defaultMode: 0444}
        {{- include "hub.databaseVolumes" $ | nindent 8 }}
{{- end }}
