# Alerts for Prometheus. Written by deploy/monitoring/make_rules.py from
# server/monitor/alarm_list.h: change that one. docs/OPERATING.md explains each alarm.
groups:
  - name: concordat-alarms
    rules:
      - alert: ConcordatNoQuorum
        expr: "min by (job, alarm) (concordat_alarm{alarm='no-quorum',node=''}) == 1"
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}no-quorum: too few voters answer: nothing can be committed, nothing is lost"
          remedy: "bring back the nodes that do not answer"
      - alert: ConcordatNodeUnreachable
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='node-unreachable'}) == 1"
        for: 15s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}node-unreachable: one node is silent"
          remedy: "start concordatd on {{ $labels.node }} (`systemctl start concordat-node`), or look at its log (`journalctl -u concordat-node`)"
      - alert: ConcordatLinkOneWay
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='link-one-way'}) == 1"
        for: 10s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}link-one-way: the node that is named reaches others, and they do not reach it: it counts as failed, for it could not help when another one fails"
          remedy: "open the port of {{ $labels.node }} for the other nodes (`listen_peer`, firewall, router), and compare its address in `concordat node list`"
      - alert: ConcordatCatchingUp
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='catching-up'}) == 1"
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}catching-up: a node is far behind"
          remedy: "wait; look at its disk if it does not get closer"
      - alert: ConcordatRepairing
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='repairing'}) == 1"
        for: 0s
        labels: {severity: info}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}repairing: a node replaces its damaged state by a checkpoint of the others; it goes on voting"
          remedy: "wait, and examine the disk meanwhile (smartctl, dmesg)"
      - alert: ConcordatInstalling
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='installing'}) == 1"
        for: 0s
        labels: {severity: info}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}installing: a node fetches a checkpoint, so many bytes of all; or: a node has fetched a checkpoint that is not confirmed yet"
          remedy: "wait: until it is done this node does not vote; or: start the other nodes: a majority of the voters has to confirm it"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 180"
        for: 0s
        labels: {severity: info, step: '180'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: under 180 days left of the certificate of the node that is named; afterwards clients refuse the node, and links between nodes go on"
          remedy: "`concordat keygen node {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node` (or SIGHUP)"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 60"
        for: 0s
        labels: {severity: info, step: '60'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: under 60 days left of the certificate of the node that is named; afterwards clients refuse the node, and links between nodes go on"
          remedy: "`concordat keygen node {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node` (or SIGHUP)"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 30"
        for: 0s
        labels: {severity: warning, step: '30'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: under 30 days left of the certificate of the node that is named; afterwards clients refuse the node, and links between nodes go on"
          remedy: "`concordat keygen node {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node` (or SIGHUP)"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 14"
        for: 0s
        labels: {severity: warning, step: '14'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: under 14 days left of the certificate of the node that is named; afterwards clients refuse the node, and links between nodes go on"
          remedy: "`concordat keygen node {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node` (or SIGHUP)"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 7"
        for: 0s
        labels: {severity: critical, step: '7'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: under 7 days left of the certificate of the node that is named; afterwards clients refuse the node, and links between nodes go on"
          remedy: "`concordat keygen node {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node` (or SIGHUP)"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 0"
        for: 0s
        labels: {severity: critical, step: '0'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: no time left of the certificate of the node that is named; afterwards clients refuse the node, and links between nodes go on"
          remedy: "`concordat keygen node {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node` (or SIGHUP)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 180"
        for: 0s
        labels: {severity: info, step: '180'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: under 180 days left of the last authority (CA) that the ledger has for an institution; afterwards its clients are turned away, whatever their own certificates say, and links between nodes go on"
          remedy: "`concordat keygen authority --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat authority add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients by it; a ledger at level 1 is raised first (`concordat upgrade raise`)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 60"
        for: 0s
        labels: {severity: info, step: '60'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: under 60 days left of the last authority (CA) that the ledger has for an institution; afterwards its clients are turned away, whatever their own certificates say, and links between nodes go on"
          remedy: "`concordat keygen authority --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat authority add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients by it; a ledger at level 1 is raised first (`concordat upgrade raise`)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 30"
        for: 0s
        labels: {severity: warning, step: '30'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: under 30 days left of the last authority (CA) that the ledger has for an institution; afterwards its clients are turned away, whatever their own certificates say, and links between nodes go on"
          remedy: "`concordat keygen authority --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat authority add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients by it; a ledger at level 1 is raised first (`concordat upgrade raise`)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 14"
        for: 0s
        labels: {severity: warning, step: '14'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: under 14 days left of the last authority (CA) that the ledger has for an institution; afterwards its clients are turned away, whatever their own certificates say, and links between nodes go on"
          remedy: "`concordat keygen authority --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat authority add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients by it; a ledger at level 1 is raised first (`concordat upgrade raise`)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 7"
        for: 0s
        labels: {severity: critical, step: '7'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: under 7 days left of the last authority (CA) that the ledger has for an institution; afterwards its clients are turned away, whatever their own certificates say, and links between nodes go on"
          remedy: "`concordat keygen authority --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat authority add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients by it; a ledger at level 1 is raised first (`concordat upgrade raise`)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 0"
        for: 0s
        labels: {severity: critical, step: '0'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: no time left of the last authority (CA) that the ledger has for an institution; afterwards its clients are turned away, whatever their own certificates say, and links between nodes go on"
          remedy: "`concordat keygen authority --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat authority add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients by it; a ledger at level 1 is raised first (`concordat upgrade raise`)"
      - alert: ConcordatBackupOld
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='backup-old'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}backup-old: no backup of this node was proved for three days, as the directory `backups` says"
          remedy: "look at `systemctl status concordat-backup`, then `concordat backup` and `concordat backup verify`"
      - alert: ConcordatDiskLow
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='disk-low'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}disk-low: a node has less room than its `disk_low_mib`"
          remedy: "give its data directory more room"
      - alert: ConcordatDiskSlow
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='disk-slow'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}disk-slow: for 10 s the log of a node has taken over 20 ms to sync, and over four times as long as those of the others: as leader it hands over, at most every ten minutes, and no leader chooses it; it clears by itself once syncs under load are faster"
          remedy: "look for what else uses it, or replace it; as leader this node hands over"
      - alert: ConcordatDisksShort
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='disks-short'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}disks-short: too few voters have room: business requests (or all) are refused with `DISK_LOW`; reads and status go on"
          remedy: "give the data directories named under disk-low more room; it clears by itself"
      - alert: ConcordatClockAhead
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='clock-ahead'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}clock-ahead: the clock of the node that is named is over 2 s ahead of the others' median; as leader it stamps blocks by that median"
          remedy: "synchronise the clock of {{ $labels.node }} (chrony, ntpd)"
      - alert: ConcordatClockBehind
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='clock-behind'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}clock-behind: the clock of the node that is named is over 2 s behind the others' median"
          remedy: "synchronise the clock of {{ $labels.node }} (chrony, ntpd)"
      - alert: ConcordatClocksDiffer
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='clocks-differ'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}clocks-differ: the nodes' clocks are over 2 s apart, and too few agree to tell which of them is right"
          remedy: "compare the clocks of all nodes (chronyc tracking) and mend the wrong one"
      - alert: ConcordatLedgerTimeAhead
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='ledger-time-ahead'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}ledger-time-ahead: most clocks were ahead for a while, and so is the ledger's time, which only grows: until the clocks reach it, all records bear the same time, and terms and days of law go by it"
          remedy: "give all nodes a time source that is right, and more than one (chrony, ntpd); then wait: nothing sets the ledger's time back, so send what has to bear a true date when it is over"
      - alert: ConcordatDigestDiffers
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='digest-differs'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}digest-differs: the node that is named computed another ledger than this one; the text says after which block, and how many records each has; it stops by itself if a majority contradicts it"
          remedy: "if a majority of institutions agrees with this node: keep the other one's data directory and replace it (`concordat node replace`)"
      - alert: ConcordatVoidBlock
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='void-block'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}void-block: an entry was committed that is no block; every node passed over it, nothing was recorded; the node that is named led then; status counts them"
          remedy: "stop that node and examine its software; what was sent to it is sent again"
      - alert: ConcordatOutdated
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='outdated'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}outdated: the node that is named runs a release that does not know the level which the ledger was raised to: it keeps its data and takes no part until it runs a later one"
          remedy: "install the release on {{ $labels.node }} that the others run (`concordat upgrade status`)"
      - alert: ConcordatOtherDisk
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='other-disk'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}other-disk: the node that is named came back with another data directory: nobody listens to it, because it may have forgotten what it promised"
          remedy: "replace it: `concordat node replace`"
      - alert: ConcordatDiskCopied
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='disk-copied'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}disk-copied: the node that is named runs on a copy of its data directory: an old one was put back, or two processes have the same; nobody listens to the copy, and it stops once most of the others have told it so"
          remedy: "stop the copy; if the original is gone, replace the node (`concordat node replace`)"
      - alert: ConcordatHeadsStale
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='heads-stale'}) == 1"
        for: 10s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}heads-stale: records came, and no checkpoint was cosigned by a majority of institutions for a while: their receipts wait; it clears by itself"
          remedy: "bring back the nodes that do not answer, and look at the alarms about heads and keys of the others"
      - alert: ConcordatHeadKeyUnknown
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='head-key-unknown'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}head-key-unknown: `head_key` is not the key that the ledger has for this node: it signs no heads"
          remedy: "name the right file with `head_key:`, or register the new key with `concordat node update --head-key`"
      - alert: ConcordatHeadDiffers
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='head-differs'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}head-differs: the node that is named signed another root than this node; the position of the first record that differs is in the text; it stops by itself if a majority contradicts it"
          remedy: "stop that node, keep its data directory, and replace it (`concordat node replace`); both heads are in data/evidence"
      - alert: ConcordatTwoHeads
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='two-heads'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}two-heads: the node that is named signed two different heads of one size: its key counts no more, and business requests are refused with `LEDGER_FORKED`"
          remedy: "the institutions decide: `concordat node replace` or `concordat node remove`; until then business requests are refused; both heads are in data/evidence"
      - alert: ConcordatBlockStampedAhead
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='block-stamped-ahead'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}block-stamped-ahead: a leader's block bears a time over 2 s ahead of the nodes' clocks"
          remedy: "compare the clocks of both nodes (chronyc tracking) and mend the wrong one"
      - alert: ConcordatFramesMalformed
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='frames-malformed'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}frames-malformed: a node sends frames that no sound node sends; its link is cut each time"
          remedy: "compare the versions of both nodes; if they are equal, stop that node and examine it"
      - alert: ConcordatLogDamaged
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='log-damaged'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}log-damaged: the scrub found damage in this node's log; the text names the file"
          remedy: "examine the disk (smartctl, dmesg); the segment goes when the next checkpoint cuts the log behind it; until then the node would not start again: do not stop it, or replace it while the others are well"
      - alert: ConcordatStateDamaged
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='state-damaged'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}state-damaged: the scrub found damage in this node's state"
          remedy: "examine the disk (smartctl, dmesg); the node replaces its state by itself, from a checkpoint of the others and its own log"
      - alert: ConcordatErasureLate
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='erasure-late'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}erasure-late: an hour after this node learnt of an erasure the content is still on its disk"
          remedy: "bring back the nodes that do not answer, since a majority has to agree on a checkpoint; make room on the disk of {{ $labels.node }}; its log says what failed"
      - alert: ConcordatTimerRefused
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='timer-refused'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}timer-refused: a timer of a contract was rejected or ended in a fault, so what it was to do is not done; the ledger keeps it until it is fired again or given up"
          remedy: "`concordat timers --refused` says why; mend that (pay in, for instance), then `concordat timers retry CONTRACT POSITION --as OFFICER`, or give it up: `concordat timers abandon`"
      - alert: ConcordatLogContradicted
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='log-contradicted'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}log-contradicted: a node contradicts what is committed"
          remedy: "stop that node and examine its disk"
  - name: concordat-figures
    rules:
      - alert: ConcordatNotScraped
        expr: "up{job='concordat'} == 0"
        for: 15s
        labels: {severity: warning}
        annotations:
          summary: "Prometheus gets no figures from {{ $labels.instance }}"
          remedy: "start concordatd there, or look at its log; if it runs, compare `metrics:` in its node.yaml with the target"
      - alert: ConcordatOneFailureLeft
        expr: "min by (job) (concordat_failures_survived) == 0 and on (job) min by (job) (concordat_raft_has_leader) == 1"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One more failure and nothing can be committed"
          remedy: "bring back the nodes that `concordat status` names"
      - alert: ConcordatCertificateExpired
        expr: "concordat_certificate_expiry_time_seconds < time()"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.instance }} has ended: its clients refuse it"
          remedy: "issue a new one with `concordat keygen node --renew` and send SIGHUP"
      - alert: ConcordatLeaderChanges
        expr: "increase(concordat_raft_leader_changes_total[15m]) > 5"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "Leadership changed over five times in a quarter of an hour, as {{ $labels.instance }} saw it"
          remedy: "look at concordat_heartbeat_late_seconds and concordat_loop_stall_seconds of all nodes: a machine that swaps or is shared, or a network that loses packets"
      - alert: ConcordatHeartbeatsLate
        expr: "concordat_heartbeat_late_seconds > 0.5"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Heartbeats of {{ $labels.instance }} come late by half an election timeout"
          remedy: "look for a machine that swaps or is shared"
      - alert: ConcordatSubmitSlow
        expr: "histogram_quantile(0.99, sum by (job, instance, le) (rate(concordat_request_seconds_bucket{method='Submit'}[5m]))) > 1"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One request in a hundred takes over a second at {{ $labels.instance }}"
          remedy: "look at concordat_log_sync_seconds and concordat_requests_waiting of the leader"
      - alert: ConcordatRefusals
        expr: "sum by (job, instance, reason) (rate(concordat_refusals_total{reason=~'BUSY|RATE_LIMITED|NO_LEADER|CATCHING_UP|LEDGER_FORKED|DISK_LOW'}[5m])) > 1"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses requests: {{ $labels.reason }}"
          remedy: "`concordat status` says what the ledger lacks; BUSY and RATE_LIMITED alone: spread the load over time or over more clients"
      - alert: ConcordatClientsFull
        expr: "concordat_connections > 0.9 * concordat_connections_max"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nearly all places for clients of {{ $labels.instance }} are taken"
          remedy: "raise `clients_max`, and the limit of open files (LimitNOFILE=)"
