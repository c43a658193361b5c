# `waterwheel cluster invite NAME` prints these values.
hub:
  # Required. host:port of the hub's port for agents.
  address: ""
  # Required. The hub's trust domain.
  trustDomain: ""
  # `sha256:…` of the hub's root certificate. Required, or ca.
  caPin: ""
  # The hub's root certificates in PEM, instead of the pin.
  ca: ""
  # The hub's SPIFFE ID. If set, the agent takes its SVID from a SPIFFE Workload API, and needs no trustDomain, root or token.
  spiffeID: ""

# The Workload API, only with hub.spiffeID.
spiffe:
  # The SPIFFE ID to use if the pod gets several. Empty: the first.
  id: ""
  # The CSI driver that mounts the Workload API.
  driver: csi.spiffe.io
  # File name of the socket in the driver's volume.
  socketName: spire-agent.sock

join:
  # One-time token, only for the first installation. You can also create the Secret waterwheel-agent-join (key: token) yourself.
  token: ""

# The cluster's name at the hub, only for the notes.
clusterName: ""

image:
  repository: ghcr.io/waterwheel-io/waterwheel-agent
  # Default: the chart's appVersion.
  tag: ""
  # sha256:…, used instead of the tag.
  digest: ""
  pullPolicy: IfNotPresent
# For the agent's image: Secrets in the agent's namespace, [regcred] or [{name: regcred}].
imagePullSecrets: []

# One is active, the others are on standby.
replicas: 2

# Tenants whose jobs run here, and their namespaces. The agent has permissions only in these and its own.
tenants:
  - name: default
    namespace: waterwheel-default
    # Optional for each tenant:
    #   namespace: …                     default: the tenant's name
    #   create: true                     false: the namespace exists
    #   labels, annotations: {}          of the namespace
    #   quota: {limits.memory: 32Gi, limits.cpu: "8", pods: "40"}    default: none; jobs may fill the cluster
    #   stateStorage: {root: …, …}       overrides stateStorage below, key by key
    #   settings: {}                     Flink options, override flink.settings
    #   serviceAccountAnnotations: {}    for jobs' accounts: the cloud's identity for storage
    #   serviceAccounts: []              that jobs may name in spec.serviceAccount: [{name: billing, annotations: {…}}];
    #                                    with create: false the account exists
    #   imagePullSecrets: []             for Flink's images: Secrets in the tenant's namespace
    #   networkPolicy: {egress: [], ingress: []}    Kubernetes rules; without egress rules, pods may connect anywhere but to
    #                                               the cloud's metadata address; {metadata: true} allows that too

# Storage of checkpoints and savepoints for jobs without spec.stateStorage.
stateStorage:
  # For example s3://bucket/prefix. Empty: each job with state must set its own. Changes apply to new runs.
  root: ""
  # Secret with the storage's keys in each tenant's namespace, for the pods of jobs. Empty: the cloud identifies pods by account.
  credentialsSecret: ""
  # Keys of the Secret, also the names of the environment variables.
  credentialsKeys: [AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY]
  # URL of an S3-compatible server; empty: AWS.
  endpoint: ""
  pathStyle: false
  # The S3 bucket's region. Set it on AWS: without it, Flink first asks us-east-1, which a private network or GovCloud cannot reach.
  region: ""

maven:
  # Maven repository for connectors and for jars that jobs name by coordinates. Empty: Maven Central. Changes apply to new runs.
  mirror: ""
  # Secret with the mirror's username and password in each tenant's namespace. Jobs can read it.
  secret: ""

# Memory of the largest pod that a node can take, such as 30Gi. The hub places no job here that needs a larger one. Empty: not known.
largestPod: ""

flink:
  # Image for each Flink version, such as {"2.2": flink:2.2.1-java21}. Empty: the tested patch of each supported version, such as flink:2.3.0-java17.
  images: {}
  imagePullPolicy: IfNotPresent
  # CPU limit of a process, as a multiple of its request. auto: the request, but at least two cores, unless a quota or a LimitRange
  # of the namespace bounds CPU limits.
  cpuLimitFactor: auto
  # Lets the agent lower the CPU that quiet jobs reserve. auto: with crd.create, since the admin of a namespace cannot grant that.
  resizePods: auto
  # For how long an evicted pod of a job may work on: 30 to 1800. On spot nodes, set it to their notice. Changes apply to new runs.
  evictionGraceSeconds: 300
  # Local disks of TaskManagers. Changes apply to new runs.
  disk:
    # For jobs without spec.taskManager.disk. Empty: up to 10Gi, not reserved. Set it on GKE Autopilot, which then gives only 1Gi.
    default: ""
    # The largest disk that a job or its healing may ask for. Empty: any.
    max: ""
    # Each disk is a volume of this class, deleted with its pod. Empty: ephemeral storage of the node.
    storageClass: ""
  # Format of Flink's logs: text or json. Changes apply to new runs.
  logFormat: text
  # Namespaces whose pods may read Flink's metrics. Empty: all.
  metricsNamespaces: []
  # Flink options for all jobs; a job's own options override them.
  settings: {}
  # Leader election of JobManagers. Short: fast recovery of a lost JobManager. Long: jobs survive longer API server outages.
  lease:
    duration: 15s
    renewDeadline: 10s
    retryPeriod: 2s

# Limits of what manifests may name. They are no sandbox for programs: see docs/operations/policy.md.
jobs:
  # What manifests of jobs may set. secrets and configMaps: those in the tenant's namespace, as variables and files.
  # podTemplate: node selectors, tolerations, volumes and confined containers; your podTemplate below wins.
  # sealed: secrets from `waterwheel secret set`, which the agent opens into a Secret of the run.
  allow: [env, secrets, configMaps, javaOptions, logLevels, podTemplate, sealed]
  # Images that jobs may name, also for sidecars, besides flink.images: registries, repositories, tags or digests. "*": all.
  images: ["*"]
  # Where jobs may load code from, besides their image: https://HOST/PATH, s3://BUCKET/PATH, maven:GROUP[:ARTIFACT[:VERSION]],
  # connectors, pypi, uploads (jars that come through the hub). "*": from anywhere.
  jars: ["*"]
  # Where jobs may keep, read and export state, besides their tenant's directory in stateStorage.root: s3://BUCKET/PATH. "*": anywhere.
  stateRoots: ["*"]
  # What the hub gets of a failure. masked: its text without credentials, which can still quote a record. class: only its kind.
  # none: no text that a job can choose, also outside of failures; see values-confined.yaml.
  failureTexts: masked
  # When rollouts and scaling down may begin, such as "Sat,Sun 02:00-06:00 Europe/Berlin". Edits and repairs never wait. Empty: always.
  window: ""
  # If jobs can fail over to this cluster, the hub runs `waterwheel cluster check` here once a week, inside the window.
  weeklyCheck: true

# What operators of a tenant may read of its jobs through the hub. Secrets are masked, data is not: see docs/logs.md.
inspect:
  # `waterwheel logs`. It lets the agent get pods/log in the tenants' namespaces.
  logs: false
  # `waterwheel ui`: Flink's web UI, read-only.
  flinkUI: false
  # `waterwheel try`: rows of all tables that the tenant's jobs can read.
  rows: false

# Pod templates for jobs, merged by container name (jobmanager, taskmanager): nodeSelector, tolerations, volumes, sidecars.
podTemplate:
  jobManager: {}
  taskManager: {}

# true: `helm uninstall` stops all jobs, without savepoints, and deletes their objects. Set it with an upgrade before you uninstall.
removeJobsOnUninstall: false

# Helm detects OpenShift; set true for `helm template`.
openshift: false

crd:
  # false if another installation in this cluster created it.
  create: true
  # Keep it at an uninstall. Deleting it deletes the FlinkJobs of all agents in the cluster.
  keep: true

# Leader election of the agent's replicas.
election:
  duration: 45s
  renewDeadline: 35s
  retryPeriod: 10s

log:
  level: info
  format: json

metrics:
  # Serve /metrics to other pods, without TLS.
  enabled: false
  serviceMonitor:
    enabled: false
    interval: 30s
    labels: {}
  # A PrometheusRule with an alert for an agent that is not connected.
  alerts:
    enabled: false
    labels: {}

resources:
  # For 10 jobs. Add 3m and 1Mi for each further job.
  requests: {cpu: 50m, memory: 128Mi}
  limits: {memory: 512Mi}

podDisruptionBudget:
  enabled: true

networkPolicy:
  enabled: true
  # Peers that may read metrics. Empty: all.
  metricsFrom: []
  # CIDR blocks of hub and API server. Empty: any address, at their ports. For the API server that also holds for jobs with egress rules.
  hubCIDRs: []
  apiServerCIDRs: []
  # Ports behind the API server's Service: see `kubectl -n default get endpointslices kubernetes`. minikube: 8443, MicroK8s: 16443.
  apiServerPorts: [443, 6443]
  # More rules, for example for an HTTP proxy, or for port 7443 of a hub in this cluster.
  extraEgress: []

# For example HTTPS_PROXY, used only for the connection to the hub.
env: []

serviceAccountAnnotations: {}
# For all pods of the chart, including hooks.
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
