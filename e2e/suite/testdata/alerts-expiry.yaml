# For promtool: the alerts for credentials. 14 days are 1,209,600 seconds.
rule_files: [hub.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'waterwheel_hub_credential_seconds_to_expiry{kind="token", tenant="acme", name="ci"}', values: 1209600-60x30}
      - {series: 'waterwheel_hub_credential_seconds_to_expiry{kind="token", tenant="calm", name="ci"}', values: 1300000-60x30}
      - {series: 'waterwheel_hub_credential_seconds_to_expiry{kind="token", name="board"}', values: 60-60x30}
      - {series: 'waterwheel_hub_credential_seconds_to_expiry{kind="admin", name="ann"}', values: 1209600-60x30}
      - {series: 'waterwheel_hub_credential_seconds_to_expiry{kind="admin", name="bob"}', values: 1300000-60x30}
      - {series: 'waterwheel_hub_credential_seconds_to_expiry{kind="root"}', values: 7000000-60x30}
      - {series: 'waterwheel_hub_credential_seconds_to_expiry{kind="root", job="young"}', values: 8000000-60x30}
    alert_rule_test:
      - alertname: WaterwheelTokenExpires
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, kind: token, tenant: acme, name: ci}
            exp_annotations:
              summary: Token ci of acme expires soon; see waterwheel token list --tenant acme, then replace it with waterwheel token create, or revoke it
          - exp_labels: {severity: warning, kind: token, name: board}
            exp_annotations:
              summary: Token board of the hub has expired; see waterwheel token list, then replace it with waterwheel token create, or revoke it
      - alertname: WaterwheelAdminExpires
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, kind: admin, name: ann}
            exp_annotations:
              summary: The certificate of admin ann expires soon; run waterwheel admin create ann --out NEW-DIR, or revoke the admin
      - alertname: WaterwheelRootExpires
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, kind: root}
            exp_annotations:
              summary: A root certificate of the hub expires soon; waterwheel root status names the next step
