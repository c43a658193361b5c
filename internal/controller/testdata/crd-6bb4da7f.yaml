spec:
  group: waterwheel.dev
  scope: Namespaced
  names: {kind: Job, plural: jobs, singular: job, shortNames: [wwjob, wwjobs]}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: State, type: string, jsonPath: .status.state}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Drifted, type: string, jsonPath: '.status.conditions[?(@.type=="Drifted")].status'}
        - {name: Cluster, type: string, jsonPath: .status.cluster}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Image, type: string, jsonPath: .status.image, priority: 1}
        - {name: Message, type: string, jsonPath: .status.message}
      schema:
        openAPIV3Schema:
          type: object
          description: A Flink job that a Waterwheel hub runs.
          required: [spec]
          properties:
            spec:
              type: object
              description: The hub validates it. `waterwheel explain spec` describes its fields.
              x-kubernetes-preserve-unknown-fields: true
            status:
              type: object
              # Without it, health checks would take a new object for ready.
              default: {observedGeneration: -1}
              x-kubernetes-preserve-unknown-fields: true
              properties:
                observedGeneration: {type: integer, format: int64}
