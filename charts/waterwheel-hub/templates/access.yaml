{{- $a := .Values.access | default dict }}
{{- if ($a.ingress).host }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: waterwheel-hub-admin
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "hub.labels" . | nindent 4 }}
  {{- with $a.ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $a.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $a.ingress.host }}]
      {{- with $a.ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ quote $a.ingress.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: waterwheel-hub-admin, port: {name: admin}}}
{{- end }}
{{- if and .Values.networkPolicy.enabled ($a.oidc).issuer }}
---
# The hub reads the keys of its OpenID Connect provider.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: waterwheel-hub-provider
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "hub.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "hub.selector" . | nindent 6 }}
      app.kubernetes.io/component: hub
  policyTypes: [Egress]
  egress:
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        {{- if include "hub.openshift" . }}
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
        {{- end }}
    {{- with .Values.networkPolicy.providerTo }}
    - to: {{- toYaml . | nindent 8 }}
    {{- else }}
    - ports: [{port: {{ regexFind "[0-9]+$" (regexFind ":[0-9]+$" (urlParse $a.oidc.issuer).host) | default 443 }}, protocol: TCP}]
    {{- end }}
{{- end }}
