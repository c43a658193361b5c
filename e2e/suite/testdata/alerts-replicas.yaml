# For promtool: a database that is away for a moment pages nobody, and a change of the cause does not begin the wait again.
rule_files: [replicas.yaml]
evaluation_interval: 30s
tests:
  - interval: 30s
    input_series:
      - {series: 'waterwheel_hub_database_up{instance="down"}', values: 1x7 0x2}
      - {series: 'waterwheel_hub_database_error{instance="down", cause="unreachable"}', values: _x8 1 1 stale}
      - {series: 'waterwheel_hub_database_error{instance="down", cause="read_only"}', values: _x10 1}
      - {series: 'waterwheel_hub_database_up{instance="blinks"}', values: 1x9 0}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="WaterwheelDatabaseDown", instance="down"}', value: 1}
