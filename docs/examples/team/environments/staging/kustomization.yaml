resources: [../../jobs]
nameSuffix: -staging
patches:
  - target: {group: waterwheel.dev, kind: Job}
    patch: |
      - {op: replace, path: /spec/cluster, value: dev-1}
      - {op: replace, path: /spec/env/0/value, value: staging}
