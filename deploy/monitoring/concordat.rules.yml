# Alerts for Prometheus. Written by deploy/monitoring/make_rules.py from
# server/monitor/alarm_list.h: do not edit. See docs/reference/alarms.md.
groups:
  - name: concordat-alarms
    rules:
      - alert: ConcordatNoQuorum
        expr: "min by (job, alarm) (concordat_alarm{alarm='no-quorum',node=''}) == 1"
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}no-quorum: too few voters respond: nothing can be committed, but no data is lost; or: no leader can be elected, because voters with `log-incomplete` do not vote; or: enough voters respond, but too few of them can store new entries"
          remedy: "bring the unreachable nodes back online; or: start the voters whose logs are intact; if they cannot form a majority, keep every data directory and run `concordat recovery plan` on them (disaster recovery); or: start any stopped voter, and act on the other alarms"
      - alert: ConcordatNodeUnreachable
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='node-unreachable'}) == 1"
        for: 15s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}node-unreachable: a node does not respond"
          remedy: "start concordatd on {{ $labels.node }} (`systemctl start concordat-node{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}`), or check its log (`journalctl -u concordat-node{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}`)"
      - alert: ConcordatLinkOneWay
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='link-one-way'}) == 1"
        for: 10s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}link-one-way: the named node can connect to others, but they cannot connect to it; it counts as failed because it could not help if another node failed"
          remedy: "open the port of {{ $labels.node }} for the other nodes (`listen_peer`, firewall, router), and check its address in `concordat node list`"
      - alert: ConcordatLinkDown
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='link-down'}) == 1"
        for: 15s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}link-down: two nodes are running but cannot reach each other; only one of them counts towards the failures that the ledger survives"
          remedy: "check the firewalls and routes between the two nodes, in both directions"
      - alert: ConcordatDiskStalled
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='disk-stalled'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}disk-stalled: a write of the named node's log, state, signed tree head or snapshot does not return; it counts as failed and gives up leadership"
          remedy: "check the storage of {{ $labels.node }} (dmesg, iostat); it rejoins when the disk responds, otherwise replace it (`concordat node replace`)"
      - alert: ConcordatNodeStalled
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='node-stalled'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}node-stalled: the named voter responds, but is behind and makes no progress; it counts as failed"
          remedy: "check the log and the storage of {{ $labels.node }}, and its bandwidth to the leader"
      - alert: ConcordatCatchingUp
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='catching-up'}) == 1"
        for: 5m
        labels: {severity: info}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}catching-up: a node has a large replication lag"
          remedy: "wait; check its disk if the lag does not shrink"
      - alert: ConcordatRepairing
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='repairing'}) == 1"
        for: 0s
        labels: {severity: info}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}repairing: a node is replacing its damaged state with a snapshot from the others; it keeps voting"
          remedy: "wait, and examine the disk meanwhile (smartctl, dmesg)"
      - alert: ConcordatInstalling
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='installing'}) == 1"
        for: 0s
        labels: {severity: info}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}installing: a node is downloading a snapshot; the alarm shows the progress in bytes; or: a node has downloaded a snapshot that is not confirmed yet"
          remedy: "wait; the node does not vote until the snapshot is installed; or: start the other nodes: a majority of the voters must confirm the snapshot"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 180"
        for: 0s
        labels: {severity: info, step: '180'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: the named node's certificate has under 180 days left; after it expires, clients refuse the node, but peer links keep working"
          remedy: "`concordat-configure{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \" \" }} --renew`; or by hand `concordat node keygen {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}` (or SIGHUP)"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 60"
        for: 0s
        labels: {severity: info, step: '60'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: the named node's certificate has under 60 days left; after it expires, clients refuse the node, but peer links keep working"
          remedy: "`concordat-configure{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \" \" }} --renew`; or by hand `concordat node keygen {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}` (or SIGHUP)"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 30"
        for: 0s
        labels: {severity: warning, step: '30'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: the named node's certificate has under 30 days left; after it expires, clients refuse the node, but peer links keep working"
          remedy: "`concordat-configure{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \" \" }} --renew`; or by hand `concordat node keygen {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}` (or SIGHUP)"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 14"
        for: 0s
        labels: {severity: warning, step: '14'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: the named node's certificate has under 14 days left; after it expires, clients refuse the node, but peer links keep working"
          remedy: "`concordat-configure{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \" \" }} --renew`; or by hand `concordat node keygen {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}` (or SIGHUP)"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 7"
        for: 0s
        labels: {severity: critical, step: '7'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: the named node's certificate has under 7 days left; after it expires, clients refuse the node, but peer links keep working"
          remedy: "`concordat-configure{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \" \" }} --renew`; or by hand `concordat node keygen {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}` (or SIGHUP)"
      - alert: ConcordatCertificateExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='certificate-expiring'}) == 0"
        for: 0s
        labels: {severity: critical, step: '0'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}certificate-expiring: the named node's certificate has no time left; after it expires, clients refuse the node, but peer links keep working"
          remedy: "`concordat-configure{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \" \" }} --renew`; or by hand `concordat node keygen {{ $labels.node }} --institution-dir keys/{{ $labels.institution }} --dir node --renew`, then `systemctl reload concordat-node{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}` (or SIGHUP)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 180"
        for: 0s
        labels: {severity: info, step: '180'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: an institution's last registered CA has under 180 days left; after it expires, the institution's clients are refused even with unexpired certificates, but peer links keep working"
          remedy: "`concordat ca keygen --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat ca add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients with the new CA; at feature level 1, raise the level first (`concordat upgrade raise`)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 60"
        for: 0s
        labels: {severity: info, step: '60'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: an institution's last registered CA has under 60 days left; after it expires, the institution's clients are refused even with unexpired certificates, but peer links keep working"
          remedy: "`concordat ca keygen --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat ca add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients with the new CA; at feature level 1, raise the level first (`concordat upgrade raise`)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 30"
        for: 0s
        labels: {severity: warning, step: '30'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: an institution's last registered CA has under 30 days left; after it expires, the institution's clients are refused even with unexpired certificates, but peer links keep working"
          remedy: "`concordat ca keygen --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat ca add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients with the new CA; at feature level 1, raise the level first (`concordat upgrade raise`)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 14"
        for: 0s
        labels: {severity: warning, step: '14'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: an institution's last registered CA has under 14 days left; after it expires, the institution's clients are refused even with unexpired certificates, but peer links keep working"
          remedy: "`concordat ca keygen --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat ca add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients with the new CA; at feature level 1, raise the level first (`concordat upgrade raise`)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 7"
        for: 0s
        labels: {severity: critical, step: '7'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: an institution's last registered CA has under 7 days left; after it expires, the institution's clients are refused even with unexpired certificates, but peer links keep working"
          remedy: "`concordat ca keygen --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat ca add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients with the new CA; at feature level 1, raise the level first (`concordat upgrade raise`)"
      - alert: ConcordatAuthorityExpiring
        expr: "min by (job, alarm, institution, node) (concordat_alarm_step_days{alarm='authority-expiring'}) == 0"
        for: 0s
        labels: {severity: critical, step: '0'}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}authority-expiring: an institution's last registered CA has no time left; after it expires, the institution's clients are refused even with unexpired certificates, but peer links keep working"
          remedy: "`concordat ca keygen --institution-dir keys/{{ $labels.institution }} --dir keys/{{ $labels.institution }}-next`, then `concordat ca add keys/{{ $labels.institution }}-next/ca.crt --as {{ $labels.institution }}`, and renew the certificates of its nodes and clients with the new CA; at feature level 1, raise the level first (`concordat upgrade raise`)"
      - alert: ConcordatAddressUnreachable
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='address-unreachable'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}address-unreachable: the named node does not answer at its peer address in the ledger; it is still reached at a fallback, or at its previous address until the other nodes restart"
          remedy: "finish moving {{ $labels.node }}, or correct the address before any node restarts: `concordat proposal new node update {{ $labels.node }} --peer HOST:PORT`"
      - alert: ConcordatBackupOld
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='backup-old'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}backup-old: the `backups` directory holds no verified backup with data of the last three days"
          remedy: "run `systemctl start concordat-backup{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}`; if that fails, `journalctl -u concordat-backup{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}` names the cause"
      - alert: ConcordatDiskLow
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='disk-low'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}disk-low: a node has less free disk space than its `disk_low_mib`"
          remedy: "free or add disk space for its data directory"
      - alert: ConcordatWorkNeedsSpace
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='work-needs-space'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}work-needs-space: a rewrite of tables, a migration, a repair, a snapshot download or the party index waits for disk space; the alarm gives the amount, and the node keeps serving"
          remedy: "free or add that much disk space on {{ $labels.node }}, or move backups off its file system; the work then starts by itself"
      - alert: ConcordatDiskSlow
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='disk-slow'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}disk-slow: for 10 s, a node's log syncs have taken over 20 ms and over four times as long as the other nodes'; as leader it transfers leadership, at most every ten minutes, and it is not chosen as a successor; the alarm clears when syncs under load are faster"
          remedy: "find what else uses the disk, or replace it; as leader, the node transfers leadership"
      - alert: ConcordatDisksShort
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='disks-short'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}disks-short: too few voters have enough disk space: business requests (or all requests) are refused with `DISK_LOW`; reads and status keep working"
          remedy: "pause contracts whose deadlines are passing (docs/how-to/operate/disk-space.md), then free or add disk space on the nodes with disk-low"
      - alert: ConcordatClockAhead
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='clock-ahead'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}clock-ahead: the named node's clock is over 2 s ahead of the others' median"
          remedy: "synchronise the clock of {{ $labels.node }} (chrony, ntpd)"
      - alert: ConcordatClockBehind
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='clock-behind'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}clock-behind: the named node's clock is over 2 s behind the others' median"
          remedy: "synchronise the clock of {{ $labels.node }} (chrony, ntpd)"
      - alert: ConcordatClocksDiffer
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='clocks-differ'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}clocks-differ: the nodes' clocks are over 2 s apart, and too few agree to determine which is correct"
          remedy: "compare the clocks of all nodes (chronyc tracking) and fix the wrong one"
      - alert: ConcordatClockStepHeld
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='clock-step-held'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}clock-step-held: some institutions' clocks are ahead of ledger time, and another's contradicts them; ledger time runs on, but if no majority has kept it, as after a shutdown, nothing is recorded"
          remedy: "compare `concordat clock show` with an independent clock and fix the wrong ones; if that has to wait, officers of a majority can run `concordat clock confirm TIME`"
      - alert: ConcordatLedgerTimeAhead
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='ledger-time-ahead'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}ledger-time-ahead: all clocks were ahead for a while, so ledger time, which never decreases, is ahead too; until the clocks catch up, all records get the same timestamp, and deadlines and legal dates follow it"
          remedy: "give every node several correct time sources (chrony, ntpd), then wait: ledger time cannot be set back, so hold requests that need a correct date until the alarm clears"
      - alert: ConcordatDigestDiffers
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='digest-differs'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}digest-differs: the named node's state has diverged from this node's; the alarm gives the block and both record counts; that node stops if a majority contradicts it"
          remedy: "if a majority of institutions agrees with this node, keep the other node's data directory and replace that node (`concordat node replace`)"
      - alert: ConcordatVoidBlock
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='void-block'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}void-block: a committed log entry is not a valid block; every node skipped it and recorded nothing; the named node was the leader; status counts such entries"
          remedy: "stop that node and examine its software; resend its requests under the same request ids"
      - alert: ConcordatOutdated
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='outdated'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}outdated: the named node's release does not support the ledger's feature level; it keeps its data but does not participate until it is upgraded"
          remedy: "upgrade {{ $labels.node }} to the release that the others run (`concordat upgrade status`)"
      - alert: ConcordatOtherDisk
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='other-disk'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}other-disk: the named node came back with a different data directory; the others ignore it because it may have lost its votes and acknowledged entries"
          remedy: "if its disk was not mounted, mount it and restart the node; otherwise replace it: `concordat node replace`"
      - alert: ConcordatDiskCopied
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='disk-copied'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}disk-copied: the named node runs on a copy of its data directory (a restored old copy, or a clone); the others ignore the copy, and it stops once half of them have notified it"
          remedy: "stop the copy; if the original is gone, replace the node (`concordat node replace`)"
      - alert: ConcordatHeadsStale
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='heads-stale'}) == 1"
        for: 10s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}heads-stale: a majority of institutions has not cosigned a tree head for recent records, so their receipts are delayed; the alarm clears automatically"
          remedy: "bring the unreachable nodes back online, and check the others for alarms about tree heads and keys"
      - alert: ConcordatHeadKeyUnknown
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='head-key-unknown'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}head-key-unknown: `head_key` is not the key registered for this node, so the node signs no tree heads"
          remedy: "set `head_key:` to the correct file, or register the new key with `concordat node update --head-key`"
      - alert: ConcordatHeadDiffers
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='head-differs'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}head-differs: divergence: the named node signed a different Merkle root than this node; the alarm gives the position of the first differing record; that node stops if a majority contradicts it"
          remedy: "stop that node, keep its data directory, and replace it (`concordat node replace`); both heads are in data/evidence"
      - alert: ConcordatTwoHeads
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='two-heads'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}two-heads: equivocation: the named node signed two different tree heads of the same size; its key is no longer trusted, and business requests are refused with `LEDGER_FORKED`"
          remedy: "the institutions decide: `concordat node replace` or `concordat node remove`; until then business requests are refused; both heads are in data/evidence"
      - alert: ConcordatBlockStampedAhead
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='block-stamped-ahead'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}block-stamped-ahead: a leader's block has a timestamp over 2 s ahead of the nodes' clocks; beyond `block_ahead_max_s` it is not stored"
          remedy: "compare the clocks (`concordat clock show`) and fix the wrong one; if all are right, examine {{ $labels.node }}"
      - alert: ConcordatLeaderIgnores
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='leader-ignores'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}leader-ignores: the named node, as leader, has dropped or refused a party's valid requests for 30 s, without a reason that the reporting node can confirm"
          remedy: "`concordat node transfer`; if that fails or the alarm returns, set `refuse_peers` to the number of {{ $labels.node }} on all other nodes and reload them (docs/how-to/operate/dishonest-node.md)"
      - alert: ConcordatPeerRefused
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='peer-refused'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}peer-refused: a node has cut off the named node, because of its setting `refuse_peers`, or for `auto_refuse_s` after a proven fault; the alarm says why and until when"
          remedy: "keep {{ $labels.node }} out with `refuse_peers` on all other nodes, and have it examined or replaced (docs/how-to/operate/dishonest-node.md)"
      - alert: ConcordatRefusePeersInvalid
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='refuse-peers-invalid'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}refuse-peers-invalid: the named node started with an entry in `refuse_peers` that is unknown, ambiguous or the node itself; it ignores that entry"
          remedy: "correct `refuse_peers` on {{ $labels.node }}, then `systemctl reload concordat-node{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}`"
      - alert: ConcordatFramesMalformed
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='frames-malformed'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}frames-malformed: a node sends malformed frames; its link is closed each time"
          remedy: "compare the versions of both nodes; if they are equal, stop that node and examine it"
      - alert: ConcordatLogDamaged
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='log-damaged'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}log-damaged: a file of this node's log is corrupt or missing; the alarm names the file"
          remedy: "examine the disk (smartctl, dmesg) and keep the node running until its next snapshot, after which compaction or a restart removes the damage; or replace it while the others are healthy"
      - alert: ConcordatLogIncomplete
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='log-incomplete'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}log-incomplete: the named node's disk has lost log entries that it had acknowledged; it counts as failed, and neither votes nor campaigns until a leader has restored them"
          remedy: "keep {{ $labels.node }} running and start the other voters: it catches up by itself; then examine its disk (smartctl, dmesg) and its write cache"
      - alert: ConcordatStateDamaged
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='state-damaged'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}state-damaged: the scrub found corruption in this node's state"
          remedy: "examine the disk (smartctl, dmesg); the node rebuilds its state automatically from another node's snapshot and its own log"
      - alert: ConcordatErasureLate
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='erasure-late'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}erasure-late: erased content is still on this node's disk an hour after the node learned of the erasure"
          remedy: "bring the unreachable nodes back online, since a majority must agree on a snapshot; free disk space on {{ $labels.node }}; check its log for the cause"
      - alert: ConcordatHistoryOverdue
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='history-overdue'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}history-overdue: the oldest record has outlived the setting history_days by more than a year"
          remedy: "propose to prune it with `concordat history prune`, or vote a longer period"
      - alert: ConcordatCapacityLow
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='capacity-low'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}capacity-low: the ledger has used 80 % of a capacity limit, such as parties per institution or timers per contract; at the limit, further ones are rejected"
          remedy: "act as the alarm says before the limit is reached (docs/reference/limits.md)"
      - alert: ConcordatTimerRefused
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='timer-refused'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}timer-refused: a contract's timer was rejected or faulted, so its work was not done; the ledger keeps it until it is retried or abandoned"
          remedy: "`concordat timer list --refused` shows the cause; fund the account or, after a fault, deploy corrected rules for the timer's legal date; only then run `concordat timer retry CONTRACT POSITION --as OFFICER` (docs/how-to/govern/stop-a-faulty-contract.md#retry-a-failed-timer)"
      - alert: ConcordatTimersMultiply
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='timers-multiply'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}timers-multiply: each timer of an event schedules several more of its kind, which will fill the disks"
          remedy: "pause the contract, correct it and cancel its timers (docs/how-to/govern/stop-a-faulty-contract.md)"
      - alert: ConcordatContractPaused
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='contract-paused'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}contract-paused: the institutions have paused a contract: it accepts no request and fires no timer"
          remedy: "once it is corrected, a majority runs `concordat contract resume CONTRACT --grace ...`"
      - alert: ConcordatPersonQuota
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='person-quota'}) == 1"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}person-quota: the named node, as leader, refuses a party that has reached its daily quota"
          remedy: "ask the party's institution what it submits, and revoke its keys if that is abuse (`concordat key list`); or else raise `person_quota_mib` or list it in `service_parties` on all nodes"
      - alert: ConcordatLogContradicted
        expr: "max by (job, alarm, institution, node) (concordat_alarm{alarm='log-contradicted'}) == 1"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "{{ with $labels.node }}{{ . }}: {{ end }}log-contradicted: a node contradicts the committed log"
          remedy: "stop that node and examine its disk"
  - name: concordat-figures
    rules:
      - alert: ConcordatNotScraped
        expr: "up{job=~'concordat(@.+)?'} == 0"
        for: 15s
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}"
          remedy: "start concordatd there, or check its log; if it runs, compare `metrics:` in its node.yaml with the target"
      - alert: ConcordatOneFailureLeft
        expr: "min by (job) (concordat_failures_survived) == 0 and on (job) min by (job) (concordat_raft_has_leader) == 1"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One more failure and nothing can be committed"
          remedy: "bring back the nodes that `concordat status` names"
      - alert: ConcordatReceiptsAtRisk
        expr: "min by (job) (concordat_receipt_failures_survived) == 0 and on (job) min by (job) (concordat_failures_survived) > 0"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One more failure and requests get no receipts, although they still commit"
          remedy: "run a node for each institution; `concordat status` shows how many sign"
      - alert: ConcordatCertificateExpired
        expr: "concordat_certificate_expiry_time_seconds < time()"
        for: 0s
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.instance }} has expired: its clients refuse it"
          remedy: "issue a new one with `concordat node keygen --renew` and send SIGHUP"
      - alert: ConcordatLeaderChanges
        expr: "increase(concordat_raft_leader_changes_total[15m]) > 5"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "Leadership changed over five times in 15 minutes, as seen by {{ $labels.instance }}"
          remedy: "check concordat_heartbeat_late_seconds and concordat_loop_stall_seconds of all nodes: a machine that swaps or is shared, or a network that loses packets"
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
          remedy: "check concordat_log_sync_seconds and concordat_requests_waiting of the leader"
      - alert: ConcordatRefusals
        expr: "sum by (job, instance, reason) (rate(concordat_refusals_total{reason=~'BUSY|RATE_LIMITED|NO_LEADER|CATCHING_UP|LEDGER_FORKED|DISK_LOW'}[5m])) > 1"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses requests: {{ $labels.reason }}"
          remedy: "`concordat status` shows the cause; for BUSY and RATE_LIMITED alone: spread the load over time or over more clients"
      - alert: ConcordatClientsFull
        expr: "concordat_connections > 0.9 * concordat_connections_max"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nearly all connection slots of {{ $labels.instance }} are in use"
          remedy: "raise `clients_max`, and the limit of open files (LimitNOFILE=)"
      - alert: ConcordatGatewayDown
        expr: "up{job=~'concordat-gateway(@.+)?'} == 0"
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The gateway {{ $labels.instance }} does not answer"
          remedy: "run `systemctl start concordat-gateway{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}` there, then `concordat doctor{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \" --instance \" }}`"
      - alert: ConcordatGatewayCredential
        expr: "concordat_gateway_credential_problems > 0"
        for: 0s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.setting }} of {{ $labels.instance }} fails, or expires within 30 days"
          remedy: "`concordat doctor{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \" --instance \" }}` names the file and the remedy"
      - alert: ConcordatGatewayErrors
        expr: "sum by (job, instance) (rate(concordat_gateway_responses_total{class='5xx'}[5m])) > 0.05 * sum by (job, instance) (rate(concordat_gateway_responses_total[5m]))"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Over 5% of the calls to {{ $labels.instance }} fail"
          remedy: "run `concordat doctor{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \" --instance \" }}` there"
      - alert: ConcordatGatewayStreamsFull
        expr: "concordat_gateway_streams > 0.9 * concordat_gateway_streams_max"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nearly all streams of {{ $labels.instance }} are in use"
          remedy: "raise `streams_max`"
      - alert: ConcordatGatewayBackupOld
        expr: "time() - concordat_gateway_backup_time_seconds > 3600"
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The people lists and documents of {{ $labels.instance }} have no recent backup"
          remedy: "see `journalctl -u concordat-directory-backup{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \"@\" }}`"
      - alert: ConcordatMail
        expr: "concordat_gateway_mail_problem > 0"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.code }}: the mail service of {{ $labels.instance }} is not sending everything"
          remedy: "`concordat doctor{{ reReplaceAll \"^[^@]*$\" \"\" $labels.job | reReplaceAll \".*@\" \" --instance \" }}` there shows the queue, and names the remedy"
