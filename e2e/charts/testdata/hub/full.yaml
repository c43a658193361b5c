# Everything said.
trustDomain: example.org
agentsAddress: hub.example.org:443
adminAddress: admin.example.org:7444
extraNames: [hub-2.example.org, 192.0.2.7]
certificateLife: 2m
adminName: root
image: {repository: registry.example.org/ww/hub, tag: 1.2.3, pullPolicy: Never}
imagePullSecrets: [{name: pull}]
persistence: {size: 10Gi, storageClass: fast, annotations: {a: b}}
service:
  agents: {type: LoadBalancer, port: 443, annotations: {lb: tcp}, loadBalancerClass: service.k8s.aws/nlb, ipFamilyPolicy: PreferDualStack, ipFamilies: [IPv6, IPv4], loadBalancerSourceRanges: [192.0.2.0/24], externalTrafficPolicy: Local}
  admin: {type: NodePort, nodePort: 30444}
metrics: {enabled: true, serviceMonitor: {enabled: true, labels: {release: prometheus, app.kubernetes.io/part-of: platform}}, dashboard: {enabled: true}, alerts: {enabled: true}}
tracing:
  endpoint: https://collector.example.org:4318/otlp
  env: [{name: OTEL_EXPORTER_OTLP_HEADERS, valueFrom: {secretKeyRef: {name: otlp, key: headers}}}]
podDisruptionBudget: {enabled: true}
networkPolicy:
  tracesTo: [{ipBlock: {cidr: 198.51.100.0/24}}]
  agentsFrom: [{ipBlock: {cidr: 192.0.2.0/24}}]
  adminFrom: [{namespaceSelector: {}}]
  metricsFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
serviceAccountAnnotations: {a: b}
podAnnotations: {c: d}
podLabels: {e: f, app.kubernetes.io/part-of: platform, app.kubernetes.io/component: theirs}
nodeSelector: {pool: system}
tolerations: [{key: system, operator: Exists}]
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: In, values: [linux]}]}]}}}
priorityClassName: system-cluster-critical
backup: {existingClaim: backups, every: 30m, keep: 48}
