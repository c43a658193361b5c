resources: [../../jobs]
patches:
  - target: {group: waterwheel.dev, kind: Job}
    patch: |
      - {op: replace, path: /spec/cluster, value: dev-2}
      - {op: replace, path: /spec/env/0/value, value: production}
