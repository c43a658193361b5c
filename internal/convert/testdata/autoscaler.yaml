apiVersion: flink.apache.org/v1beta1
kind: FlinkDeployment
metadata:
  name: scaled
spec:
  image: autoscaled-job
  flinkVersion: v1_20
  flinkConfiguration:
    job.autoscaler.enabled: "true"
    job.autoscaler.stabilization.interval: 1m
    job.autoscaler.metrics.window: 3m
    job.autoscaler.scale-down.interval: 30 min
    kubernetes.operator.job.autoscaler.target.utilization: "0.6"
    job.autoscaler.vertex.max-parallelism: "24"
    pipeline.max-parallelism: "720"
    taskmanager.numberOfTaskSlots: "4"
    state.savepoints.dir: s3://flink/scaled/savepoints
    state.checkpoints.dir: s3://flink/scaled/checkpoints
    high-availability.type: kubernetes
    high-availability.storageDir: s3://flink/scaled/ha
    execution.checkpointing.interval: 1 min
    jobmanager.scheduler: adaptive
  serviceAccount: flink
  jobManager: {resource: {memory: "2048m", cpu: 0.5}}
  taskManager: {resource: {memory: "2048m", cpu: 1}}
  job:
    jarURI: local:///opt/flink/usrlib/autoscaling.jar
    entryClass: org.example.AutoscalingExample
    args: ["10"]
    parallelism: 1
    upgradeMode: last-state
