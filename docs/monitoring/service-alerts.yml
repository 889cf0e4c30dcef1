# Alerts for Prometheus on the metrics of services. Every node reports its own requests, so the rules add up the nodes.
# They drop only the labels of a node, so each deployment has its own alerts, whichever labels tell it from the others.
groups:
  - name: rankmesh-services
    rules:
      - alert: MeshServiceAsksFail
        expr: >-
          sum without (instance, pod, node, outcome) (rate(mesh_service_asks_seconds_count{outcome=~"PARTIAL|FAILURE"}[5m]))
          / sum without (instance, pod, node, outcome) (rate(mesh_service_asks_seconds_count[5m])) > 0.01
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the asks to service {{ $labels.world }} fail or are partial."
          description: >-
            mesh_service_failures_total shows the ranks and the causes. The span of a failed ask has the text of its error.

      - alert: MeshServiceRankFails
        expr: >-
          sum without (instance, pod, node, cause) (rate(mesh_service_failures_total[5m]))
          / (sum without (instance, pod, node, cause) (rate(mesh_service_failures_total[5m])) + sum without (instance, pod, node) (rate(mesh_service_replies_seconds_count[5m])))
          > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Rank {{ $labels.rank }} of service {{ $labels.world }} fails {{ $value | humanizePercentage }} of its requests.
          description: >-
            Other replicas may hide that from callers. If they fail too, the cause is in the data of the shard, or in its requests.
            Otherwise read the log of the rank's node. `mesh world show` gives the shard and the node of each rank.

      - alert: MeshServiceRankSlow
        expr: >-
          sum without (instance, pod, node) (rate(mesh_service_replies_seconds_sum[5m])) / sum without (instance, pod, node) (rate(mesh_service_replies_seconds_count[5m]))
          > 0.05 > ignoring (rank) group_left 5 * min without (rank) (
          sum without (instance, pod, node) (rate(mesh_service_replies_seconds_sum[5m])) / (sum without (instance, pod, node) (rate(mesh_service_replies_seconds_count[5m])) > 0))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Rank {{ $labels.rank }} of service {{ $labels.world }} takes {{ $value | humanizeDuration }} to reply, five times as long as the quickest.
          description: >-
            Its spans show whether requests wait in its mailbox, or take long to handle. If all ranks of one node are slow, check that node.
            If all replicas of one shard are busy, give it more with `mesh service scale --shard`.

      - alert: MeshServiceShardDown
        # A node that has not joined yet misses all members, so all nodes must agree.
        expr: min without (instance, pod, node, health) (mesh_service_shards{health="DOWN"}) > 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: Service {{ $labels.world }} has had shards without any serving replica for 3 minutes.
          description: >-
            `mesh world show` says whether they are loading, can't start, lack room or wait for a lost node.

      - alert: MeshServiceUnderReplicated
        expr: >-
          min without (instance, pod, node) (sum without (health) (mesh_service_shards{health!="COMPLETE"})) > 0
          unless min without (instance, pod, node, health) (mesh_service_shards{health="DOWN"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Service {{ $labels.world }} has run {{ $value }} shards with too few replicas for 10 minutes.
          description: >-
            Reads are still answered, but another crash may take a shard down. `mesh world show` says what the missing replicas wait for,
            and whether `mesh service scale` has overridden the declared number. Replicas that were just added count as missing while they load.

      - alert: MeshServiceMemberFails
        expr: max without (instance, pod, node, state) (mesh_service_members{state="FAILING"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The member on rank {{ $labels.rank }} of service {{ $labels.world }} hangs or keeps failing.
          description: >-
            `mesh world show` names the handler or the error. Restart a rank that hangs with `mesh rank restart`.

      - alert: MeshServiceMemberRestartsOften
        expr: sum without (instance, pod, node) (increase(mesh_service_restarts_total[15m])) > 5
        labels:
          severity: warning
        annotations:
          summary: Rank {{ $labels.rank }} of service {{ $labels.world }} was restarted {{ $value | humanize }} times within 15 minutes.
          description: >-
            Its member throws or stops, and loses its stash each time. The instance whose mesh_service_restarts_total
            grows has the exceptions in its log.

      - alert: MeshServiceMessagesExpire
        expr: sum without (instance, pod, node) (rate(mesh_service_messages_expired_total[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Messages to rank {{ $labels.rank }} of service {{ $labels.world }} wait too long, and are dropped.
          description: >-
            The member is overloaded, blocked or missing. mesh_service_messages_waiting shows its backlog, and which nodes send it.
