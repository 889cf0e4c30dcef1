# For `promtool test rules`.
rule_files: [../../../../docs/monitoring/service-alerts.yml]
evaluation_interval: 1m
tests:
  # Rank 1 is slow, rank 2 throws, rank 3 is missing, and rank 4 gets no requests.
  - interval: 1m
    input_series:
      - {series: 'mesh_service_asks_seconds_count{instance="a",world="index",outcome="SUCCESS"}', values: '0+90x20'}
      - {series: 'mesh_service_asks_seconds_count{instance="a",world="index",outcome="PARTIAL"}', values: '0+10x20'}
      - {series: 'mesh_service_replies_seconds_count{instance="a",world="index",rank="0"}', values: '0+100x20'}
      - {series: 'mesh_service_replies_seconds_sum{instance="a",world="index",rank="0"}', values: '0+6x20'}
      - {series: 'mesh_service_failures_total{instance="a",world="index",rank="0",cause="TIMEOUT"}', values: '0+1x20'}
      - {series: 'mesh_service_replies_seconds_count{instance="a",world="index",rank="1"}', values: '0+100x20'}
      - {series: 'mesh_service_replies_seconds_sum{instance="a",world="index",rank="1"}', values: '0+50x20'}
      - {series: 'mesh_service_replies_seconds_count{instance="a",world="index",rank="2"}', values: '0+50x20'}
      - {series: 'mesh_service_replies_seconds_sum{instance="a",world="index",rank="2"}', values: '0+3x20'}
      - {series: 'mesh_service_failures_total{instance="a",world="index",rank="2",cause="EXCEPTION"}', values: '0+50x20'}
      - {series: 'mesh_service_restarts_total{instance="b",world="index",rank="2"}', values: '0+50x20'}
      - {series: 'mesh_service_shards{instance="a",world="index",health="DOWN"}', values: '1x20'}
      - {series: 'mesh_service_members{instance="a",world="index",rank="3",state="FAILING"}', values: '1x20'}
      - {series: 'mesh_service_messages_expired_total{instance="a",world="index",rank="3"}', values: '0+10x20'}
      - {series: 'mesh_service_replies_seconds_count{instance="a",world="index",rank="4"}', values: '0x20'}
      - {series: 'mesh_service_replies_seconds_sum{instance="a",world="index",rank="4"}', values: '0x20'}
    promql_expr_test:
      - expr: count by (alertname, rank) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="MeshServiceAsksFail"}', value: 1}
          - {labels: '{alertname="MeshServiceRankSlow", rank="1"}', value: 1}
          - {labels: '{alertname="MeshServiceRankFails", rank="2"}', value: 1}
          - {labels: '{alertname="MeshServiceMemberRestartsOften", rank="2"}', value: 1}
          - {labels: '{alertname="MeshServiceShardDown"}', value: 1}
          - {labels: '{alertname="MeshServiceMemberFails", rank="3"}', value: 1}
          - {labels: '{alertname="MeshServiceMessagesExpire", rank="3"}', value: 1}

  - name: a replica is missing, node b has not joined and misses all, and some clients cancel
    interval: 1m
    input_series:
      - {series: 'mesh_service_asks_seconds_count{instance="a",world="index",outcome="SUCCESS"}', values: '0+90x20'}
      - {series: 'mesh_service_asks_seconds_count{instance="a",world="index",outcome="CANCELLED"}', values: '0+10x20'}
      - {series: 'mesh_service_shards{instance="a",world="index",health="COMPLETE"}', values: '2x20'}
      - {series: 'mesh_service_shards{instance="a",world="index",health="UNDER_REPLICATED"}', values: '1x20'}
      - {series: 'mesh_service_shards{instance="a",world="index",health="DOWN"}', values: '0x20'}
      - {series: 'mesh_service_shards{instance="b",world="index",health="UNDER_REPLICATED"}', values: '0x20'}
      - {series: 'mesh_service_shards{instance="b",world="index",health="DOWN"}', values: '3x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{labels: '{alertname="MeshServiceUnderReplicated"}', value: 1}]

  - name: one of only two ranks is slow
    interval: 1m
    input_series:
      - {series: 'mesh_service_replies_seconds_count{world="index",rank="0"}', values: '0+100x20'}
      - {series: 'mesh_service_replies_seconds_sum{world="index",rank="0"}', values: '0+1x20'}
      - {series: 'mesh_service_replies_seconds_count{world="index",rank="1"}', values: '0+100x20'}
      - {series: 'mesh_service_replies_seconds_sum{world="index",rank="1"}', values: '0+150x20'}
    promql_expr_test:
      - expr: count by (rank) (ALERTS{alertstate="firing", alertname="MeshServiceRankSlow"})
        eval_time: 12m
        exp_samples: [{labels: '{rank="1"}', value: 1}]

  - name: a busy and healthy staging hides no alert of production, and its quick ranks cause none there
    interval: 1m
    input_series:
      - {series: 'mesh_service_asks_seconds_count{env="prod",pod="a",world="index",outcome="FAILURE"}', values: '0+1x20'}
      - {series: 'mesh_service_asks_seconds_count{env="staging",pod="b",world="index",outcome="SUCCESS"}', values: '0+1000x20'}
      - {series: 'mesh_service_failures_total{env="prod",pod="a",world="index",rank="0",cause="TIMEOUT"}', values: '0+1x20'}
      - {series: 'mesh_service_replies_seconds_count{env="prod",pod="a",world="index",rank="0"}', values: '0+1x20'}
      - {series: 'mesh_service_replies_seconds_sum{env="prod",pod="a",world="index",rank="0"}', values: '0+1x20'}
      - {series: 'mesh_service_replies_seconds_count{env="staging",pod="b",world="index",rank="0"}', values: '0+1000x20'}
      - {series: 'mesh_service_replies_seconds_sum{env="staging",pod="b",world="index",rank="0"}', values: '0+1x20'}
      - {series: 'mesh_service_shards{env="prod",pod="a",world="index",health="DOWN"}', values: '2x20'}
      - {series: 'mesh_service_shards{env="prod",pod="c",world="index",health="DOWN"}', values: '2x20'}
      - {series: 'mesh_service_shards{env="test",pod="d",world="index",health="UNDER_REPLICATED"}', values: '1x20'}
      - {series: 'mesh_service_shards{env="test",pod="d",world="index",health="DOWN"}', values: '0x20'}
      - {series: 'mesh_service_shards{env="staging",pod="b",world="index",health="DOWN"}', values: '0x20'}
    promql_expr_test:
      - expr: count by (alertname, env) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="MeshServiceAsksFail", env="prod"}', value: 1}
          - {labels: '{alertname="MeshServiceRankFails", env="prod"}', value: 1}
          - {labels: '{alertname="MeshServiceShardDown", env="prod"}', value: 1}
          - {labels: '{alertname="MeshServiceUnderReplicated", env="test"}', value: 1}
