{{- if .Values.metrics.enabled }}
{{- with .Values.metrics.alerts }}
{{- if .enabled }}
{{- /* The label job is that of the scrape: the hub's Service. */}}
{{- $job := "{{ $labels.tenant }}/{{ $labels.job_name }}" }}
{{- $why := "see waterwheel why {{ $labels.job_name }} --tenant {{ $labels.tenant }}" }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "hub.name" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- toYaml (mergeOverwrite (include "hub.labels" $ | fromYaml) (.labels | default dict)) | nindent 4 }}
spec:
  groups:
    - name: waterwheel
      rules:
        - alert: WaterwheelJobDown
          # A job in a crash loop runs for moments.
          expr: avg_over_time(waterwheel_job_down[2m]) > 0.5
          for: 10m
          labels: {severity: critical}
          annotations:
            summary: {{ printf "Job %s should run and does not; %s" $job $why | quote }}
        - alert: WaterwheelJobStalled
          expr: waterwheel_job_stalled == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: {{ printf "Job %s is stalled; %s" $job $why | quote }}
        - alert: WaterwheelJobFallsBehind
          # For a slow job, the count of a Kafka source can fall while the backlog grows.
          expr: |-
            waterwheel_job_lag_records > 0 and deriv(waterwheel_job_lag_records[15m]) > 0
              or max_over_time(waterwheel_job_lag_seconds[2m]) > 60 and deriv(waterwheel_job_lag_seconds[15m]) > 0
          for: 30m
          labels: {severity: warning}
          annotations:
            summary: {{ printf "Job %s reads more slowly than its input grows" $job | quote }}
        - alert: WaterwheelJobExceedsMaxLag
          expr: max_over_time(waterwheel_job_lag_seconds[2m]) > waterwheel_job_max_lag_seconds
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: {{ printf "Job %s is further behind than its maxLag; %s" $job $why | quote }}
        - alert: WaterwheelJobRestarts
          # Flink counts from 0 in each run, and does not count the failure that ends a run.
          expr: |-
            increase(waterwheel_job_restarts[30m]) > 3
              or changes(waterwheel_job_last_failure_timestamp_seconds[30m]) > 3
          labels: {severity: warning}
          annotations:
            summary: {{ printf "Job %s restarts again and again; %s" $job $why | quote }}
        - alert: WaterwheelJobHeapFull
          expr: waterwheel_job_heap_ratio > 0.95
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: {{ printf "A TaskManager of job %s has almost no heap left" $job | quote }}
        - alert: WaterwheelJobStopped
          # It stays on while the agent tries the job again.
          expr: max_over_time(waterwheel_job_stopped[15m]) == 1
          labels: {severity: warning, outcome: Stopped}
          annotations:
            summary: {{ printf "An agent stopped job %s, which no setting can help ({{ $labels.rule }}); %s" $job $why | quote }}
        - alert: WaterwheelClusterLost
          expr: waterwheel_cluster_connected == 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: {{ "The agent of cluster {{ $labels.cluster }} is not connected to the hub; see waterwheel get clusters" | quote }}
        - alert: WaterwheelNoAgents
          expr: waterwheel_hub_sessions == 0
          for: 15m
          labels: {severity: critical}
          annotations:
            summary: No agent is connected to the hub
        - alert: WaterwheelLostChanges
          expr: time() - (waterwheel_hub_lost_changes_timestamp_seconds > 0) < 3600 or waterwheel_hub_unconfirmed_clusters > 0
          labels: {severity: critical}
          annotations:
            summary: The hub was restored or has lost changes; see waterwheel recover
        {{- if ($.Values.database).secret }}
        - alert: WaterwheelNoLeader
          expr: max by (namespace) (waterwheel_hub_leader) == 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: No replica of the hub leads, so nothing can be changed; see its database and its log
        {{- end }}
        {{- if ($.Values.backup).existingClaim }}
        - alert: WaterwheelBackupOverdue
          expr: time() - waterwheel_hub_backup_timestamp_seconds > waterwheel_hub_backup_interval_seconds
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: The hub cannot write its scheduled backup; see its log
        {{- end }}
{{- end }}
{{- end }}
{{- end }}
