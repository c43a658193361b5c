# Everything said.
hub:
  address: "[2001:db8::7]:17443"
  trustDomain: example.org
  ca: |
    -----BEGIN CERTIFICATE-----
    bm90IGEgY2VydGlmaWNhdGU=
    -----END CERTIFICATE-----
join: {token: "one, time: token\"of the {test}"}
clusterName: eu-1
image: {repository: registry.example.org/ww/agent, digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef, pullPolicy: Always}
imagePullSecrets: [pull-a, {name: pull-b}]
replicas: 3
tenants:
  - name: default
    namespace: streams
    create: false
  - name: shop
    labels: {team: shop}
    annotations: {owner: shop@example.org}
    quota: {limits.memory: 32Gi, limits.cpu: 8, pods: "40"}
    stateStorage: {root: "s3://shop/state", credentialsSecret: shop-storage, pathStyle: false}
    settings: {table.exec.resource.default-parallelism: 2, state.backend.type: rocksdb}
    serviceAccountAnnotations: {eks.amazonaws.com/role-arn: "arn:aws:iam::1:role/shop"}
    imagePullSecrets: [{name: shop-pull}]
    networkPolicy:
      egress:
        - to: [{ipBlock: {cidr: 10.0.0.0/8}}]
          ports: [{port: 9092, protocol: TCP}]
      ingress:
        - from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
          ports: [{port: 9249, protocol: TCP}]
stateStorage:
  root: s3://fleet/state
  credentialsSecret: storage
  credentialsKeys: [AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN]
  endpoint: https://s3.example.org:9000
  pathStyle: true
  region: eu-1
flink:
  images: {"2.3": "registry.example.org/flink:2.3.0"}
  settings: {state.backend.type: hashmap, s3.upload.min.part.size: 100000000, s3.entropy.length: 2, execution.checkpointing.unaligned.enabled: true}
  lease: {duration: 120s, renewDeadline: 100s, retryPeriod: 10s}
  cpuLimitFactor: 2.5
  metricsNamespaces: [monitoring]
podTemplate:
  jobManager: {spec: {priorityClassName: high, nodeSelector: {pool: flink}}}
  taskManager:
    metadata: {annotations: {scrape: "yes"}}
    spec:
      tolerations: [{key: flink, operator: Exists}]
      containers: [{name: taskmanager, env: [{name: TZ, value: UTC}]}]
metrics: {enabled: true, serviceMonitor: {enabled: true, labels: {release: prometheus, app.kubernetes.io/part-of: platform}}, alerts: {enabled: true}}
networkPolicy:
  metricsFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  hubCIDRs: [2001:db8::7/128]
  apiServerCIDRs: [10.0.0.1/32]
  apiServerPorts: [6443]
  extraEgress: [{ports: [{port: 3128, protocol: TCP}]}]
env: [{name: HTTPS_PROXY, value: "http://proxy.example.org:3128"}]
serviceAccountAnnotations: {a: b}
podAnnotations: {c: d}
podLabels: {e: f, app.kubernetes.io/part-of: platform, app.kubernetes.io/component: theirs}
nodeSelector: {pool: system}
tolerations: [{key: system, operator: Exists}]
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: In, values: [linux]}]}]}}}
priorityClassName: system-cluster-critical
