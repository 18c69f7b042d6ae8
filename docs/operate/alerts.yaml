# Prometheus rules for a zab cluster. monitor.md explains them.
groups:
  - name: zab
    rules:
      - alert: ZabNodeNotReady
        expr: zab_health{check="ready"} == 0
        for: 1m
      - alert: ZabNoFailureTolerated
        expr: zab_health{check="safe_to_restart"} == 0 and ignoring(check) zab_health{check="ready"} == 1
        for: 5m
      - alert: ZabLeadershipUnstable
        expr: increase(zab_elections_total{cause="failure"}[15m]) > 5 and ignoring(cause) zab_observer == 0
      - alert: ZabVoterChangeStuck
        expr: zab_voters_changing == 1
        for: 2m
      - alert: ZabEvenNumberOfVoters
        expr: max by(zab_cluster) (zab_voters and zab_observer == 0) % 2 == 0
        for: 1h
      - alert: ZabObserverLagging
        expr: zab_observers_lag > 10000
        for: 5m
      - alert: ZabProposalsFailing
        expr: sum without(outcome) (rate(zab_proposals_total{outcome!="applied"}[1m])) > 0
        for: 5m
      - alert: ZabSlowFsync
        expr: histogram_quantile(0.99, rate(zab_fsync_latency_seconds_bucket[5m])) > 0.1
        for: 10m
      - alert: ZabStateMachineLagging
        expr: zab_apply_lag > 10000
        for: 5m
      - alert: ZabDiskFillingUp
        expr: zab_disk_low == 1 or predict_linear(zab_disk_usable_bytes[6h], 86400) < 0
        for: 15m
      - alert: ZabSnapshotsFailing
        expr: increase(zab_snapshots_seconds_count{outcome="failed"}[30m]) > 0
      - alert: ZabFullCopyBlocked
        expr: zab_copy_blocked == 1
        for: 10m
      - alert: ZabBackupsFailing
        expr: increase(zab_backups_seconds_count{outcome="failed"}[30m]) > 0
      - alert: ZabBackupMissing
        expr: >
          count by(zab_cluster) (zab_voters)
          unless on(zab_cluster) max_over_time(zab_backup_last_success_seconds[26h]) > time() - 26 * 3600
          unless on(zab_cluster) zab_backup_overdue_seconds == 0
        for: 1h
      - alert: ZabBackupOverdue
        expr: zab_backup_overdue_seconds > 0
        for: 1h
      - alert: ZabCertificateExpiring
        expr: zab_tls_certificate_expiry_seconds - time() < 7 * 86400 or zab_tls_reload_failed == 1
        for: 10m
      - alert: ZabRecipesMemoryFillingUp
        expr: >
          (zab_recipes_memory_used_bytes - (zab_recipes_memory_evictable_bytes >= 0) or zab_recipes_memory_used_bytes)
          / zab_recipes_memory_limit_bytes > 0.8
        for: 1m
      - alert: ZabQuotaFillingUp
        expr: max by(zab_cluster) (zab_recipes_quota_usage) > 0.8
        for: 1m
      - alert: ZabStoreFillingUp
        expr: zab_kv_memory_used_bytes / zab_kv_memory_limit_bytes > 0.8
        for: 1m
      - alert: ZabHttpCertificateExpiring
        expr: zab_http_certificate_expiry_seconds - time() < 7 * 86400 or zab_http_reload_failed == 1
        for: 10m
      - alert: ZabClientCertificateExpiring
        expr: zab_clients_certificate_expiry_seconds - time() < 7 * 86400 or zab_clients_reload_failed == 1
        for: 10m
      - alert: ZabClientPortFillingUp
        expr: zab_clients_connections / zab_clients_connections_limit > 0.4
        for: 10m
      - alert: ZabZookeeperTreeNearlyFull
        expr: max by(zab_cluster) (zab_zookeeper_tree_bytes / zab_zookeeper_tree_limit_bytes) > 0.8
      - alert: ZabZookeeperCertificateExpiring
        expr: zab_zookeeper_certificate_expiry_seconds - time() < 7 * 86400
        for: 10m
      - alert: ZabReplicasDiffer
        expr: max by(zab_cluster) (zab_replicas_differences) > 0
      # Run "zab finish-upgrade" once no node or service needs the earlier release.
      - alert: ZabUpgradeHeld
        expr: max by(zab_cluster) (zab_upgrade_held) == 1
        for: 1h
      - alert: ZabDeadLetters
        expr: max by(zab_cluster, name, queue) (zab_queue_depth{state="dead"}) > 0
      - alert: ZabQueueBacklog
        expr: max by(zab_cluster, queue) (zab_queue_oldest_age) > 900
        for: 5m
      - alert: ZabQueueFull
        expr: max by(zab_cluster, queue) (zab_queue_full) == 1
        for: 1m
      # A busy service always has a few messages in flight. Its buffer is stuck if it never shrinks, or stays large.
      - alert: ZabTemplateBufferStuck
        expr: (zab_template_pending > 0 and resets(zab_template_pending[2m]) == 0) or zab_template_pending > 1000
        for: 5m
      - alert: ZabTemplateMessagesDropped
        expr: increase(zab_template_dropped_total[30m]) > 0
      - alert: ZabJobFailing
        expr: max by(zab_cluster, name) (zab_jobs_last_failed) == 1
        for: 15m
      - alert: ZabJobWithoutRunner
        expr: max by(zab_cluster, name) (zab_jobs_runners) == 0
        for: 15m
