# Alerts for Prometheus. Every control plane node reports the whole mesh, so the rules take the maximum over the nodes.
# They drop only the labels of a node, so each deployment has its own alerts, whichever labels tell it from the others.
groups:
  - name: rankmesh
    rules:
      - alert: MeshControlPlaneDown
        # The nodes say so, or all nodes of a mesh have gone silent within the last day, or no mesh has reported at all.
        # Kubernetes gives each revision of a pod another hash, which makes no other deployment.
        expr: >-
          max without (instance, pod, node, pod_template_hash, controller_revision_hash) (mesh_control_plane_up) < 1
          or group without (instance, pod, node, pod_template_hash, controller_revision_hash) (last_over_time(mesh_control_plane_up[1d]))
          unless group without (instance, pod, node, pod_template_hash, controller_revision_hash) (mesh_control_plane_up)
          or on () absent(mesh_control_plane_up)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The control plane of the mesh is not responding.
          description: >-
            Hosts and ranks keep running for 10 minutes (mesh.tolerated-outage). Restart a majority of the control plane
            nodes with their stores within that time. If they are running, check the network between them, and their logs.

      - alert: MeshWorldUnhealthy
        expr: max without (instance, pod, node) (mesh_world_unhealthy_seconds) > 60
        labels:
          severity: critical
        annotations:
          summary: World {{ $labels.world }} has been unhealthy for {{ $value | humanizeDuration }}.
          description: >-
            Ranks have failed and have not recovered. `mesh world show {{ $labels.world }}` starts with the rank that failed first and
            why, and shows when the world will be evicted. Fix the cause, then restart the rank with `mesh rank restart`. If its host is
            the cause, use `mesh rank move`.

      - alert: MeshRanksRestartOften
        expr: max without (instance, pod, node) (increase(mesh_rank_restarts_total[15m])) > 5
        labels:
          severity: warning
        annotations:
          summary: Ranks of world {{ $labels.world }} were restarted {{ $value | humanize }} times within 15 minutes.
          description: >-
            The world recovers, but the cause persists, and restarts are limited. `mesh world show {{ $labels.world }}` shows the
            failure that it recovered from. If the same rank fails on every host, the cause is in its program or data. If all ranks of
            one host fail, drain it with `mesh host drain`.

      - alert: MeshRanksPending
        expr: max without (instance, pod, node, state) (mesh_world_ranks{state="PENDING"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} ranks of world {{ $labels.world }} have been pending for 10 minutes."
          description: >-
            `mesh world show {{ $labels.world }}` shows what they are waiting for. If they are waiting for a host, start another `mesh host`,
            or stop a world that is not needed. If they are starting, read their output with `mesh logs {{ $labels.world }}`.
            If members of a service are loading, read the log of their node.

      - alert: MeshNodesUnresponsive
        expr: max without (instance, pod, node) (mesh_nodes_unresponsive) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} hosts or procs of the mesh are unresponsive."
          description: >-
            They are running but do not reply to requests. `mesh links` lists them. Check whether their machines are overloaded or out of
            memory. If a rank gets CPU time but does not reply, `mesh stacks` shows what it is doing. Restart it with
            `mesh rank restart`.
