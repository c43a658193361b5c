{{- define "hub.replicaNotes" -}}
{{- $kubectl := printf "kubectl -n %s" .Release.Namespace }}
{{- if .Values.restoreMode -}}
The hub is not running, because restoreMode is set. Jobs keep running. To restore it into an empty database:
  {{ $kubectl }} rollout status deployment/waterwheel-hub
{{- if (.Values.backup).existingClaim }}
  {{ $kubectl }} exec deployment/waterwheel-hub -c hub -- waterwheel-hub restore /var/backups/waterwheel --config /etc/waterwheel/hub.yaml
{{- else }}
  {{ $kubectl }} exec -i deployment/waterwheel-hub -c hub -- waterwheel-hub restore - --config /etc/waterwheel/hub.yaml < hub.backup
{{- end }}
Then upgrade the release with --reuse-values --set restoreMode=false, and run `waterwheel recover`.
{{- else if .Values.database.importClaim -}}
A Job moves the hub's store into the database. Jobs keep running, and agents and admins keep their certificates. Follow it:
  {{ $kubectl }} logs -f job/waterwheel-hub-import-{{ .Release.Revision }} --pod-running-timeout 5m
  {{ $kubectl }} rollout status deployment/waterwheel-hub
Then upgrade the release with --reuse-values --set database.importClaim=, and delete the claim {{ .Values.database.importClaim }}: it has a copy of the keys.
{{- else -}}
The hub of trust domain {{ .Values.trustDomain }} is installed in namespace {{ .Release.Namespace }}, on PostgreSQL. Replicas: {{ .Values.replicas | default 1 }}.

Check it:
  {{ $kubectl }} rollout status deployment/waterwheel-hub
  helm test {{ .Release.Name }} -n {{ .Release.Namespace }} --logs

Become its first admin, {{ .Values.adminName }}. The output of `context` contains a private key:
{{- if not .Values.adminAddress }}
  {{ $kubectl }} port-forward service/waterwheel-hub-admin 7444:{{ .Values.service.admin.port }} &
{{- end }}
  {{ $kubectl }} exec deployment/waterwheel-hub -c hub -- waterwheel-hub context --config /etc/waterwheel/hub.yaml --create --admin {{ .Values.adminName }} \
      {{ if not .Values.adminAddress }}--server localhost:7444 {{ end }}| waterwheel config import - --use

Add a cluster, here with the name eu-1. This prints the command that installs its agent:
  waterwheel cluster invite eu-1
Agents connect to {{ include "hub.agentsAddress" . }}.
{{- if not .Values.agentsAddress }}
This name works only in this cluster. For other clusters, set service.agents.type and agentsAddress first.
{{- end }}

Upgrades: pass all values again, or add --reset-then-reuse-values. Helm resets values that you do not repeat.

Keep a copy of the Secret {{ .Values.database.keysSecret }} in a safe place. The database and its backups are of no use without it.
{{- end }}
{{- end }}
