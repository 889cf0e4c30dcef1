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

  - name: a healthy deployment hides no other, whichever label tells them apart, and each has one alert for all its pods
    interval: 1m
    input_series:
      - {series: 'mesh_control_plane_up{job="mesh",env="staging",instance="a"}', values: '1x20'}
      - {series: 'mesh_control_plane_up{job="mesh",env="down",instance="b",pod="b",node="b"}', values: '0x20'}
      - {series: 'mesh_control_plane_up{job="mesh",env="down",instance="c",pod="c",node="c"}', values: '0x20'}
      - {series: 'mesh_control_plane_up{job="mesh",env="silent",instance="d"}', values: '1 1 stale'}
      - {series: 'mesh_control_plane_up{job="mesh",env="gone",instance="e"}', values: '1 1 stale'}
      - {series: 'mesh_control_plane_up{job="mesh",namespace="updated",instance="f",pod_template_hash="1"}', values: '1 1 stale'}
      - {series: 'mesh_control_plane_up{job="mesh",namespace="updated",instance="g",pod_template_hash="2"}', values: '_ _ 1x18'}
      - {series: 'mesh_control_plane_up{job="mesh",namespace="updated",instance="h",pod_template_hash="3"}', values: '_ _ 0x18'}
    promql_expr_test:
      - expr: count by (env, namespace) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{env="down"}', value: 1}
          - {labels: '{env="silent"}', value: 1}
          - {labels: '{env="gone"}', value: 1}

  - name: a sole deployment that can't be scraped has one alert
    interval: 1m
    input_series:
      - {series: 'mesh_control_plane_up{job="mesh",instance="a"}', values: '1 1 stale'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: [{labels: '{}', value: 1}]}

  - name: a mesh that was never scraped has an alert
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: [{labels: '{}', value: 1}]}
