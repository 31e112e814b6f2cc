# alerts.yml -- alerts for Prometheus, from the metrics of perch-web.
#
# Each one is worth being woken up for.
# run/docs/operating/troubleshooting.md says more about each.
groups:
  - name: perch
    rules:
      - alert: PerchStopped
        expr: perch_voters_up < perch_voters_needed
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "Too few nodes are up for a quorum: no transaction can become final"
          description: >-
            Only {{ $value }} voters are up and connected to each other. Start
            the nodes that are down, and repair the network connections of the
            nodes in the state alone. The metric perch_node_state shows the
            state of each node. No data is lost.
          handbook: run/docs/operating/troubleshooting.md#too-few-voters-are-up

      # With `pow`, a block needs a while to become final: use more than ten
      # times pow/interval here.
      - alert: PerchStuck
        expr: >-
          perch_stalled_seconds > 120
          unless on (instance, job) perch_voters_up < perch_voters_needed
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The network is stalled: transactions are pending, but none becomes final"
          description: >-
            Enough nodes are up, but they do not agree on a new block. Compare
            the clocks of the nodes, and check the network connections between
            them.
          handbook: run/docs/operating/troubleshooting.md#the-network-is-stalled

      - alert: PerchNodeStuck
        expr: >-
          max without (state) (perch_node_state{state=~"behind|mute|recovers"}) == 1
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "The node {{ $labels.node }} is running, but does not take part in consensus"
          description: >-
            The node lags behind the others, does not sign blocks, or is still
            recovering. Run perch-node doctor on its machine. Before you stop
            any other node, check with perch-observer --may-stop that the
            network can continue without that node.
          handbook: run/docs/operating/troubleshooting.md#a-node-runs-but-does-not-vote

      - alert: PerchTimeAhead
        expr: perch_ledger_ahead_seconds > 0
        labels: {severity: page}
        annotations:
          summary: "The ledger's time is ahead of the clock, so every transaction is refused"
          description: >-
            The nodes created a block while their clocks were wrong, and the
            ledger's time is now {{ $value | humanizeDuration }} ahead. Correct
            the clocks. Then either wait until the real time has caught up, or
            ask the authority to run perch-wallet set-time.
          handbook: run/docs/operating/recover.md#the-ledgers-time-is-ahead

      - alert: PerchReplayCacheFull
        expr: perch_replay_cache_full_ratio > 0
        labels: {severity: page}
        annotations:
          summary: "A party is sending too many transactions"
          description: >-
            The ledger's replay cache, which records recent transactions, is
            {{ $value | humanizePercentage }} full. The logs of the nodes
            identify the party. Ask the party to send fewer transactions, or ask
            the authority to suspend it with perch-wallet set-party.
          handbook: run/docs/operating/troubleshooting.md#a-party-floods-the-ledger

      - alert: PerchLimitNear
        expr: perch_limit_taken / perch_limit >= 0.8
        labels: {severity: page}
        annotations:
          summary: "The network is close to its maximum number of {{ $labels.of }}"
          description: >-
            {{ $value | humanizePercentage }} of the limit is in use. The
            authority can raise the limit with perch-wallet set-limits
            --{{ $labels.of }} N.
          handbook: run/docs/operating/configure.md#raise-the-networks-limits

      - alert: PerchNoSpareNode
        expr: perch_voters_up == perch_voters_needed and perch_voters > perch_voters_needed
        for: 15m
        labels: {severity: page}
        annotations:
          summary: "If one more node fails, no transaction can become final"
          description: >-
            Only {{ $value }} voters are up, which is the minimum for a quorum.
            Start the nodes that are down. The metric perch_node_state shows the
            state of each node.
          handbook: run/docs/operating/troubleshooting.md#a-node-is-down

      - alert: PerchInvariantBroken
        expr: increase(perch_invariant_violations_total[1h]) > 0
        labels: {severity: page}
        annotations:
          summary: "A final block violates an invariant of the ledger: check the affected pad"
          description: >-
            Ports continue to clear aircraft. The log of perch-web identifies
            the block, the reservation and the pad. The alert resolves after an
            hour.
          handbook: run/docs/operating/recover.md#a-broken-invariant

      - alert: PerchContradiction
        expr: perch_contradictions_total > 0
        labels: {severity: page}
        annotations:
          summary: "Two nodes have conflicting final blocks: stop all landings"
          description: >-
            The log of perch-web identifies the nodes and the block. When you
            have fixed the conflict, restart perch-web to resolve the alert. If
            the nodes were just restored from a backup, restarting perch-web is
            the only action needed.
          handbook: run/docs/operating/troubleshooting.md#two-final-blocks-conflict

      - alert: PerchDoubleSigning
        expr: perch_node_double_signings > 0
        labels: {severity: page}
        annotations:
          summary: "The node {{ $labels.node }} has signed two different blocks at the same height"
          description: >-
            Two machines are using the node's key, or the key was stolen. Ask
            the authority to remove the node with perch-wallet set-node --role
            none. The alert then resolves.
          handbook: run/docs/operating/troubleshooting.md#a-node-has-signed-two-blocks

      - alert: PerchDiskFull
        expr: >-
          perch_node_disk_full == 1 or perch_evaluator_disk_full == 1
          or node_filesystem_avail_bytes{job=~"perch-.+", fstype=~"ext4|xfs|btrfs|zfs|f2fs|nfs4?"}
          < node_filesystem_size_bytes / 10
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ or $labels.node $labels.evaluator $labels.instance }} is nearly full"
          description: >-
            If the disk belongs to a node, that node now refuses new
            transactions. Any Perch program exits when its disk is completely
            full. Free some space, or enlarge the disk.
          handbook: run/docs/operating/troubleshooting.md#the-disk-is-full

      # The nodes' disks fill at the same rate, so PerchDiskFull can come for
      # all of them at once.
      - alert: PerchDiskFilling
        expr: >-
          perch_node_disk_free_bytes
          < 30 * (perch_node_disk_free_bytes offset 1d - perch_node_disk_free_bytes)
          or perch_evaluator_disk_free_bytes
          < 30 * (perch_evaluator_disk_free_bytes offset 1d - perch_evaluator_disk_free_bytes)
        for: 6h
        labels: {severity: page}
        annotations:
          summary: "The disk of {{ or $labels.node $labels.evaluator }} will be full within 30 days"
          description: >-
            {{ $value | humanize }} bytes are free. The estimate is based on the
            growth during the last day. Enlarge the disk or, on a node, reduce
            the number of blocks that the node keeps.
          handbook: run/docs/operating/troubleshooting.md#the-disk-is-full

      - alert: PerchBlockDamaged
        expr: perch_node_damaged_height > 0
        labels: {severity: page}
        annotations:
          summary: "A block on the disk of {{ $labels.node }} is corrupt"
          description: >-
            The node keeps running, but it cannot be backed up, and its disk may
            be failing. Check the disk, and replace the file that contains the
            block.
          handbook: run/docs/operating/recover.md#an-old-block-is-damaged

      - alert: PerchBackupOld
        expr: >-
          perch_node_backup_age_seconds > 36 * 3600
          or (perch_node_uptime_seconds > 36 * 3600
          or perch_node_uptime_seconds
          and last_over_time(perch_node_uptime_seconds[1d] offset 36h))
          unless perch_node_backup_age_seconds
        labels: {severity: page}
        annotations:
          summary: "The node {{ $labels.node }} has not been backed up for 36 hours"
          description: >-
            A restore would lose all transactions since the last backup. On the
            node's machine, read the backup's log with journalctl -u
            perch-backup, and make sure that perch-backup.timer is enabled.
          handbook: run/docs/operating/troubleshooting.md#a-backup-is-old

      - alert: PerchUnwatched
        expr: >-
          absent(perch_voters)
          or perch_state_age_seconds > 60
          unless on (instance, job) perch_voters_up < perch_voters_needed
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The Perch network is not being monitored"
          description: >-
            perch-web, which exports the metrics, is not running or receives no
            blocks. Until this is fixed, the alerts that depend on its metrics
            cannot fire. Start perch-web, and read its log.
          handbook: run/docs/operating/troubleshooting.md#the-page-is-down

      - alert: PerchEvaluatorDown
        expr: perch_evaluator_current == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The evaluator {{ $labels.evaluator }} is down or out of date"
          description: >-
            The evaluator is not running, does not respond, lags behind the
            ledger, or has raised an alarm. A port that has no other evaluator
            cannot clear any aircraft. Read the evaluator's log, and restart the
            evaluator.
          handbook: run/docs/operating/troubleshooting.md#an-evaluator-is-down

      - alert: PerchLandingWaits
        expr: perch_landing_wait_seconds > 60
        labels: {severity: page}
        annotations:
          summary: "An aircraft in the air is waiting for a landing clearance at {{ $labels.port }}"
          description: >-
            Call the port and the pilot. If the port's controller is running,
            its log shows why it has not cleared the aircraft.
          handbook: run/docs/operating/troubleshooting.md#an-aircraft-waits-for-its-landing-clearance

      # The part after `or` is for a controller that has never sent the nodes a
      # heartbeat.
      - alert: PerchControllerDown
        expr: >-
          max without (cause) (perch_port_unready)
          or up{job="perch-controller"} unless on (instance, job)
          time() - node_textfile_mtime_seconds{file=~".*perch-controller.prom"} < 90
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "The controller of {{ or $labels.port $labels.instance }} cannot clear any aircraft"
          description: >-
            The controller is down, cannot reach the nodes, or reports a fault.
            The metric perch_port_unready gives the cause. Call the port, and
            read the controller's log.
          handbook: run/docs/operating/troubleshooting.md#a-controller-is-down

      - alert: PerchSecondController
        expr: perch_port_second_controller == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Two controllers are running for the port {{ $labels.port }}"
          description: >-
            Only one of the controllers clears aircraft, and it may not be the
            one that is connected to the pads. Stop the extra controller, or
            configure it as the port's standby.
          handbook: run/docs/operating/troubleshooting.md#a-port-has-two-controllers

      - alert: PerchStandbyGone
        expr: >-
          max_over_time(perch_port_standby[1d]) unless perch_port_standby
          unless on (instance, job, port) perch_port_unready
          and on (instance, job) perch_ports{readiness="ready"} > 0
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "The port {{ $labels.port }} no longer has a standby controller"
          description: >-
            Either the standby is down, or it has taken over because the active
            controller is down. Repair the computer that is down. Otherwise the
            alert resolves after a day.
          handbook: run/docs/operating/troubleshooting.md#a-standby-has-gone

      - alert: PerchPageDown
        expr: up{job="perch"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "perch-web on {{ $labels.instance }} does not respond"
          description: >-
            Pilots who use this server's web pages cannot request a clearance.
            Direct them to another perch-web server, and restart this one.
          handbook: run/docs/operating/troubleshooting.md#the-page-is-down

      - alert: PerchAirwayDown
        expr: up{job="perch-airway"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "perch-airway on {{ $labels.instance }} is down or out of date"
          description: >-
            The airway service is not running, does not respond, or cannot reach
            the nodes. Read its log, and restart it.
          handbook: run/docs/operating/troubleshooting.md#the-port-service-is-down
