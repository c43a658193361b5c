{{- if .Values.metrics.enabled }}
{{- with .Values.metrics.alerts }}
{{- if .enabled }}
{{- /* The label job is that of the scrape: the hub's Service. */}}
{{- $job := "{{ $labels.tenant }}/{{ $labels.job_name }}" }}
{{- $why := "see waterwheel why {{ $labels.job_name }} --tenant {{ $labels.tenant }}" }}
{{- $agent := "The agent of cluster {{ $labels.cluster }}" }}
{{- $describe := "see waterwheel describe cluster {{ $labels.cluster }}" }}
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
        - alert: WaterwheelJobOutputIsHarmed
          # The agent has watched the job for minutes before it reports a finding.
          expr: waterwheel_job_finding{harms_output="true"} == 1
          labels: {severity: warning}
          annotations:
            summary: {{ printf "Job %s loses rows or writes none, or soon will; %s" $job $why | quote }}
        - alert: WaterwheelJobSlotRests
          expr: waterwheel_job_finding{kind="SlotRests"} == 1
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: {{ printf "Job %s does not run, and PostgreSQL keeps its log for it; %s" $job $why | quote }}
        - alert: WaterwheelJobLeftSlot
          expr: waterwheel_job_finding{kind="SlotLeft"} == 1 or waterwheel_job_deleted_slots > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: {{ printf "Job %s has left a replication slot, which fills PostgreSQL's disk; %s" $job $why | quote }}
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
        - alert: WaterwheelJobsNotExported
          expr: waterwheel_jobs_not_exported > 0 or waterwheel_job_states_not_exported > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: Some jobs have no metrics, and so no alerts; raise metrics.maxJobs of the hub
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
        - alert: WaterwheelAgentCannotStart
          # The cause is no label, so that its change does not begin the wait again.
          expr: max without (cause) (waterwheel_cluster_agent_start_failed) == 1
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: {{ printf "%s cannot start; %s" $agent $describe | quote }}
        - alert: WaterwheelAgentRestarts
          # Each replica counts its own starts, and they take turns.
          expr: max_over_time(waterwheel_cluster_agent_recent_starts[15m]) > 3
          labels: {severity: warning}
          annotations:
            summary: {{ printf "%s starts again and again; %s" $agent $describe | quote }}
        - alert: WaterwheelAgentMemoryHigh
          # Memory falls for moments after a garbage collection.
          expr: max_over_time(waterwheel_cluster_agent_memory_bytes[2m]) / waterwheel_cluster_agent_memory_limit_bytes >= 0.8
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: {{ printf "%s uses {{ $value | humanizePercentage }} of its memory limit; %s" $agent $describe | quote }}
        - alert: WaterwheelAgentSamplesLate
          expr: avg_over_time(waterwheel_cluster_agent_sampler_lag_seconds[5m]) > 30
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: {{ printf "%s samples its jobs late, which delays findings and scaling; %s" $agent $describe | quote }}
        - alert: WaterwheelAgentRequestsFail
          expr: rate(waterwheel_cluster_agent_api_failures_total[10m]) / rate(waterwheel_cluster_agent_api_requests_total[10m]) > 0.05
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: {{ printf "%s fails in {{ $value | humanizePercentage }} of its requests to the API server; %s" $agent $describe | quote }}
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
        - alert: WaterwheelUnclearJobs
          expr: waterwheel_hub_unclear_jobs > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: {{ "The hub has lost changes, and a person must settle {{ $value }} of its jobs; see waterwheel recover" | quote }}
        - alert: WaterwheelAgentHandshakesFail
          # Strangers fail too, so it needs a cluster that is missing.
          expr: |-
            increase(waterwheel_hub_failed_handshakes_total{cause!="other"}[5m]) > 0
              and on (namespace, job) waterwheel_cluster_connected == 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: {{ `A cluster is not connected, and {{ if eq $labels.cause "hub_not_trusted" }}a caller refuses the hub's certificate{{ else }}the hub refuses a caller's certificate{{ end }}; run waterwheel-agent doctor in that cluster` | quote }}
        - alert: WaterwheelTokenExpires
          expr: waterwheel_hub_credential_seconds_to_expiry{kind="token"} < 14 * 86400
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: {{ `Token {{ $labels.name }} of {{ or $labels.tenant "the hub" }} {{ if gt $value 0.0 }}expires soon{{ else }}has expired{{ end }}; see waterwheel token list{{ with $labels.tenant }} --tenant {{ . }}{{ end }}, then replace it with waterwheel token create, or revoke it` | quote }}
        - alert: WaterwheelAdminExpires
          expr: waterwheel_hub_credential_seconds_to_expiry{kind="admin"} < 14 * 86400
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: {{ `The certificate of admin {{ $labels.name }} {{ if gt $value 0.0 }}expires soon{{ else }}has expired{{ end }}; run waterwheel admin create {{ $labels.name }} --out NEW-DIR, or revoke the admin` | quote }}
        - alert: WaterwheelRootExpires
          expr: waterwheel_hub_credential_seconds_to_expiry{kind="root"} < 90 * 86400
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: A root certificate of the hub expires soon; waterwheel root status names the next step
        {{- if not ($.Values.database).secret }}
        - alert: WaterwheelDiskAlmostFull
          expr: waterwheel_hub_store_free_bytes < waterwheel_hub_store_low_free_bytes
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: {{ "The hub's disk is almost full ({{ $value | humanize1024 }}B free); enlarge its volume before it refuses changes" | quote }}
        - alert: WaterwheelDiskFull
          # The disk can be full between two scrapes, as during a backup.
          expr: |-
            waterwheel_hub_store_free_bytes < waterwheel_hub_store_min_free_bytes
              or increase(waterwheel_hub_store_writes_refused_total[5m]) > 0
          labels: {severity: critical}
          annotations:
            summary: The hub refuses changes because its disk is full; enlarge its volume, or delete other files on it
        {{- else }}
        - alert: WaterwheelDatabaseDown
          # The cause is no label, so that its change does not begin the wait again.
          expr: waterwheel_hub_database_up == 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: {{ include "hub.databaseAlert" $ | quote }}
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

{{- define "hub.databaseAlert" -}}
{{ `A replica of the hub cannot use its database` -}}
{{ `{{ range printf "waterwheel_hub_database_error{instance=%q}" $labels.instance | query }}` -}}
{{ `{{ if eq .Labels.cause "read_only" }}, which is read-only: turn off default_transaction_read_only, or let the URL lead to the primary` -}}
{{ `{{ else if eq .Labels.cause "no_standby" }}, which waits for a synchronous standby: start the standby, or name another` -}}
{{ `{{ else if eq .Labels.cause "no_commit" }}, which does not commit: check its disk, locks and privileges` -}}
{{ `{{ else if eq .Labels.cause "empty" }}, which holds no hub: check the URL` -}}
{{ `{{ else }}, which it cannot reach: check the database and the network` -}}
{{ `{{ end }}{{ end }}; see the replica's log` -}}
{{- end }}
