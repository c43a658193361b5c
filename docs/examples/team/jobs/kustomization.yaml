resources: [revenue.yaml, customers.yaml, nightly.yaml]
