# For `promtool test rules`. A world loses a rank, another starts too slowly, and the control plane stops. A second node
# reports the same, which causes no second alert.
rule_files: [../../../../docs/monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'mesh_control_plane_up{instance="a"}', values: '1x20 0x10'}
      - {series: 'mesh_control_plane_up{instance="b"}', values: '1x20 0x10'}
      - {series: 'mesh_world_unhealthy_seconds{instance="a",world="train"}', values: '0 60 120 0x20'}
      - {series: 'mesh_world_unhealthy_seconds{instance="b",world="train"}', values: '0 60 120 0x20'}
      - {series: 'mesh_world_ranks{instance="a",world="train",state="PENDING"}', values: '1x3 0x20'}
      - {series: 'mesh_world_ranks{instance="a",world="eval",state="PENDING"}', values: '2x20'}
      - {series: 'mesh_rank_restarts_total{instance="a",world="train"}', values: '0+1x15 15x20'}
      - {series: 'mesh_nodes_unresponsive{instance="a"}', values: '0 1 0 0 0 1x10'}
    promql_expr_test:
      - expr: count by (alertname, world) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{alertname="MeshWorldUnhealthy", world="train"}', value: 1}]
      - expr: count by (alertname, world) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="MeshRanksPending", world="eval"}', value: 1}
          - {labels: '{alertname="MeshRanksRestartOften", world="train"}', value: 1}
          - {labels: '{alertname="MeshNodesUnresponsive"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname="MeshControlPlaneDown"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshControlPlaneDown"}', value: 1}]
