apiVersion: v1
kind: List
items:
- apiVersion: flink.apache.org/v1beta1
  kind: FlinkDeployment
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"flink.apache.org/v1beta1"}
    creationTimestamp: "2026-01-05T10:11:12Z"
    finalizers:
    - flinkdeployments.flink.apache.org/finalizer
    generation: 7
    name: warehouse
    namespace: dwh
    resourceVersion: "81234"
    uid: 6ad7a2f2-61a5-4f2c-9a3e-3a0a5d0b7a11
  spec:
    flinkConfiguration:
      execution.checkpointing.interval: 30s
      execution.checkpointing.mode: EXACTLY_ONCE
      fs.s3a.aws.credentials.provider: com.amazonaws.auth.WebIdentityTokenCredentialsProvider
      metrics.reporter.dd.apikey: ${DD_API_KEY}
      metrics.reporter.dd.factory.class: org.apache.flink.metrics.datadog.DatadogHttpReporterFactory
      s3.access-key: minio
      s3.secret-key: not-a-real-key
      s3.endpoint: http://minio.storage:9000
      s3.path.style.access: "true"
      state.backend.type: rocksdb
      state.checkpoints.dir: s3://warehouse/checkpoints
      state.savepoints.dir: s3://warehouse/savepoints
      taskmanager.memory.managed.fraction: "0.5"
      taskmanager.numberOfTaskSlots: "4"
    flinkVersion: v1_20
    image: registry.example.org/dwh/load@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    job:
      args:
      - --password=not-a-real-password
      - --warehouse
      - s3://warehouse/tables
      entryClass: org.example.dwh.Load
      jarURI: local:///opt/flink/usrlib/load.jar
      parallelism: 12
      state: suspended
      upgradeMode: savepoint
    jobManager:
      replicas: 1
      resource:
        cpu: 1
        memory: 2g
    serviceAccount: billing
    taskManager:
      resource:
        cpu: 2
        memory: 8Gi
  status:
    jobStatus:
      jobId: 1f4d7a0be0f1f6a9a1d0c9a3f2b8c7d6
      state: FINISHED
      upgradeSavepointPath: s3://warehouse/savepoints/savepoint-1f4d7a-5b0c9d8e7f6a
    lifecycleState: SUSPENDED
    reconciliationStatus:
      lastReconciledSpec: '{"spec":{"job":{"state":"suspended","upgradeMode":"savepoint"}}}'
