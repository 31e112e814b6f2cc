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
          summary: "Too few nodes are up: no reservation becomes final"
          description: >-
            Voters that are up and reach each other: {{ $value }}. Start the
            nodes that are down, and repair the network of those that are alone:
            perch_node_state names them. Nothing is lost.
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
          summary: "Transactions wait, but none becomes final"
          description: >-
            Enough nodes are up, but they do not agree on a new block. Compare
            their clocks, and check the network between them.
          handbook: run/docs/operating/troubleshooting.md#the-network-is-stalled

      - alert: PerchNodeStuck
        expr: >-
          max without (state) (perch_node_state{state=~"behind|mute|recovers"}) == 1
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} is up, but takes no part"
          description: >-
            It stays behind, does not sign, or still recovers. Run perch-node
            doctor there. Ask perch-observer --may-stop before you stop another node.
          handbook: run/docs/operating/troubleshooting.md#a-node-runs-but-does-not-vote

      - alert: PerchTimeAhead
        expr: perch_ledger_ahead_seconds > 0
        labels: {severity: page}
        annotations:
          summary: "The ledger's time is ahead: it refuses every transaction"
          description: >-
            The nodes' clocks were wrong when they made a block. The ledger is
            {{ $value | humanizeDuration }} ahead of the clock. Correct the clocks;
            then wait, or have the authority run perch-wallet set-time.
          handbook: run/docs/operating/recover.md#the-ledgers-time-is-ahead

      - alert: PerchReplayCacheFull
        expr: perch_replay_cache_full_ratio > 0
        labels: {severity: page}
        annotations:
          summary: "Somebody sends too many transactions"
          description: >-
            {{ $value | humanizePercentage }} of the ledger's replay cache
            is used. The logs of the nodes name the party. Ask it to send less,
            or suspend it with perch-wallet set-party.
          handbook: run/docs/operating/troubleshooting.md#a-party-floods-the-ledger

      - alert: PerchLimitNear
        expr: perch_limit_taken / perch_limit >= 0.8
        labels: {severity: page}
        annotations:
          summary: "The network is near its limit of {{ $labels.of }}"
          description: >-
            {{ $value | humanizePercentage }} of the limit is used. The authority can
            raise the limit: perch-wallet set-limits --{{ $labels.of }} N.
          handbook: run/docs/operating/configure.md#raise-the-networks-limits

      - alert: PerchNoSpareNode
        expr: perch_voters_up == perch_voters_needed and perch_voters > perch_voters_needed
        for: 15m
        labels: {severity: page}
        annotations:
          summary: "If one more node fails, no reservation becomes final"
          description: >-
            Only {{ $value }} voters are up. Start the nodes that are down:
            perch_node_state names them.
          handbook: run/docs/operating/troubleshooting.md#a-node-is-down

      - alert: PerchInvariantBroken
        expr: increase(perch_invariant_violations_total[1h]) > 0
        labels: {severity: page}
        annotations:
          summary: "A final block has broken an invariant: check the pad that it concerns"
          description: >-
            Clearances continue. The log of perch-web names the block, the
            reservation and its pad. The alert ends after an hour.
          handbook: run/docs/operating/recover.md#a-broken-invariant

      - alert: PerchContradiction
        expr: perch_contradictions_total > 0
        labels: {severity: page}
        annotations:
          summary: "Two nodes contradict each other: stop all landings"
          description: >-
            The log of perch-web names the nodes and the block. Restart perch-web
            after the fix: the alert then ends. If the nodes were just restored
            from a backup, only restart perch-web.
          handbook: run/docs/operating/troubleshooting.md#two-final-blocks-conflict

      - alert: PerchDoubleSigning
        expr: perch_node_double_signings > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.node }} signed two blocks of one height"
          description: >-
            Its key is used twice, or was stolen. Remove the node:
            perch-wallet set-node --role none. The alert then ends.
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
            A node refuses new transactions now, and any program stops when
            nothing is free. Free some space, or enlarge the disk.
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
            {{ $value | humanize }} bytes are free, and the estimate uses the growth
            of the last day. Enlarge the disk, or let a node keep fewer blocks.
          handbook: run/docs/operating/troubleshooting.md#the-disk-is-full

      - alert: PerchBlockDamaged
        expr: perch_node_damaged_height > 0
        labels: {severity: page}
        annotations:
          summary: "A block on the disk of {{ $labels.node }} is damaged"
          description: >-
            The node goes on, but its disk may be failing, and it cannot be
            backed up. Check the disk, and replace the file of the block.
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
          summary: "{{ $labels.node }} has made no backup for 36 hours"
          description: >-
            A restore loses everything after the last backup. On that machine,
            read journalctl -u perch-backup, and enable perch-backup.timer.
          handbook: run/docs/operating/troubleshooting.md#a-backup-is-old

      - alert: PerchUnwatched
        expr: >-
          absent(perch_voters)
          or perch_state_age_seconds > 60
          unless on (instance, job) perch_voters_up < perch_voters_needed
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Nobody watches the Perch network"
          description: >-
            perch-web does not run, or gets no blocks. Until it does, no other
            alert can fire. Start it, and read its log.
          handbook: run/docs/operating/troubleshooting.md#the-page-is-down

      - alert: PerchEvaluatorDown
        expr: perch_evaluator_current == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The evaluator {{ $labels.evaluator }} does not follow the ledger"
          description: >-
            It is down, frozen, behind or has an alarm. A port without another
            evaluator clears nothing. Read its log, and start it again.
          handbook: run/docs/operating/troubleshooting.md#an-evaluator-is-down

      - alert: PerchLandingWaits
        expr: perch_landing_wait_seconds > 60
        labels: {severity: page}
        annotations:
          summary: "An aircraft waits in the air for a clearance of {{ $labels.port }}"
          description: >-
            Call the port and the pilot. If the port's controller runs, its log
            says why it does not clear the aircraft.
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
            It is down, cut off, or reports a fault: perch_port_unready names
            the cause. Call the port, and read the controller's log.
          handbook: run/docs/operating/troubleshooting.md#a-controller-is-down

      - alert: PerchSecondController
        expr: perch_port_second_controller == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Two controllers run for {{ $labels.port }}"
          description: >-
            Only one of them clears aircraft, and it may be the wrong one. Stop
            the other one, or set it up as the port's standby.
          handbook: run/docs/operating/troubleshooting.md#a-port-has-two-controllers

      - alert: PerchStandbyGone
        expr: >-
          max_over_time(perch_port_standby[1d]) unless perch_port_standby
          unless on (instance, job, port) perch_port_unready
          and on (instance, job) perch_ports{readiness="ready"} > 0
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.port }} has no standby controller any more"
          description: >-
            The standby is down, or has taken over from a controller that is.
            Repair that computer. The alert ends after a day.
          handbook: run/docs/operating/troubleshooting.md#a-standby-has-gone

      - alert: PerchPageDown
        expr: up{job="perch"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The page on {{ $labels.instance }} does not answer"
          description: >-
            Its pilots cannot request a clearance. Send them to another perch-web,
            and start perch-web again.
          handbook: run/docs/operating/troubleshooting.md#the-page-is-down

      - alert: PerchAirwayDown
        expr: up{job="perch-airway"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The port service on {{ $labels.instance }} does not follow the ledger"
          description: >-
            perch-airway is down, frozen or cut off from the nodes. Read its
            log, and start it again.
          handbook: run/docs/operating/troubleshooting.md#the-port-service-is-down
