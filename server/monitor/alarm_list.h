/* All alarms. A new one is a row here; enum, names on the wire and remedies follow from it, and
 * docs/man/reference.py and deploy/monitoring/make_rules.py generate the docs and the alerts.
 *
 * A row: code, name, when it ends, what it means (for the docs alone), the remedy. NODE and
 * INSTITUTION in a remedy become the names of the node concerned and of whose it is, STEPS in a
 * meaning the days of EXPIRY_STEPS. Two rows may share a name when one alarm asks for different
 * things at different times.
 *
 *   FIGURES  it is recomputed for each status, in server/service/status.c, and never raised
 *   CAUSE    whoever raised it clears it once the cause is gone; else the node restarts
 *   MEMBER   the same, or the node concerned has left the ledger's table
 *   QUIET    the same, or it was not raised again for ALARM_CLOCK_NS */
#ifndef SERVER_MONITOR_ALARM_LIST_H
#define SERVER_MONITOR_ALARM_LIST_H

/* Of what ends on a day that is known: an alarm about it is new when fewer days are left than a row
 * says, and weighs as much for monitors. 0: it has ended. */
#define EXPIRY_STEPS(X)                                                                            \
    X(180, INFO)                                                                                   \
    X(60, INFO)                                                                                    \
    X(30, WARNING)                                                                                 \
    X(14, WARNING)                                                                                 \
    X(7, CRITICAL)                                                                                 \
    X(0, CRITICAL)

#define ALARMS(X)                                                                                  \
    X(NO_QUORUM, "no-quorum", FIGURES,                                                             \
      "too few voters respond: nothing can be committed, but no data is lost",                     \
      "bring the unreachable nodes back online")                                                   \
    X(NO_ELECTION, "no-quorum", FIGURES,                                                           \
      "no leader can be elected, because voters with `log-incomplete` do not vote",                \
      "start the voters whose logs are intact; if they cannot form a majority, keep every data "   \
      "directory and run `concordat recovery plan` on them (disaster recovery)")                   \
    X(NO_ACKNOWLEDGEMENT, "no-quorum", FIGURES,                                                    \
      "enough voters respond, but too few of them can store new entries",                          \
      "start any stopped voter, and act on the other alarms")                                      \
    X(UNREACHABLE, "node-unreachable", FIGURES, "a node does not respond",                         \
      "start concordatd on NODE (`systemctl start concordat-node`), or check its log "             \
      "(`journalctl -u concordat-node`)")                                                          \
    X(ONE_WAY, "link-one-way", FIGURES,                                                            \
      "the named node can connect to others, but they cannot connect to it; it counts as failed "  \
      "because it could not help if another node failed",                                          \
      "open the port of NODE for the other nodes (`listen_peer`, firewall, router), and check "    \
      "its address in `concordat node list`")                                                      \
    X(LINK_DOWN, "link-down", FIGURES,                                                             \
      "two nodes are running but cannot reach each other; only one of them counts towards the "    \
      "failures that the ledger survives",                                                         \
      "check the firewalls and routes between the two nodes, in both directions")                  \
    X(DISK_STALLED, "disk-stalled", CAUSE,                                                         \
      "a write of the named node's log, state, signed tree head or snapshot does not return; it "  \
      "counts as failed and gives up leadership",                                                  \
      "check the storage of NODE (dmesg, iostat); it rejoins when the disk responds, otherwise "   \
      "replace it (`concordat node replace`)")                                                     \
    X(STALLED, "node-stalled", FIGURES,                                                            \
      "the named voter responds, but is behind and makes no progress; it counts as failed",        \
      "check the log and the storage of NODE, and its bandwidth to the leader")                    \
    X(CATCHING_UP, "catching-up", FIGURES, "a node has a large replication lag",                   \
      "wait; check its disk if the lag does not shrink")                                           \
    X(REPAIRING, "repairing", FIGURES,                                                             \
      "a node is replacing its damaged state with a snapshot from the others; it keeps voting",    \
      "wait, and examine the disk meanwhile (smartctl, dmesg)")                                    \
    X(INSTALLING, "installing", FIGURES,                                                           \
      "a node is downloading a snapshot; the alarm shows the progress in bytes",                   \
      "wait; the node does not vote until the snapshot is installed")                              \
    X(UNCONFIRMED, "installing", FIGURES,                                                          \
      "a node has downloaded a snapshot that is not confirmed yet",                                \
      "start the other nodes: a majority of the voters must confirm the snapshot")                 \
    X(CERTIFICATE, "certificate-expiring", QUIET,                                                  \
      "the named node's certificate has STEPS left; after it expires, clients refuse the node, "   \
      "but peer links keep working",                                                               \
      "`concordat-configure --renew`; or by hand `concordat node keygen NODE --institution-dir "   \
      "keys/INSTITUTION --dir node --renew`, then `systemctl reload concordat-node` (or SIGHUP)")  \
    X(AUTHORITY, "authority-expiring", QUIET,                                                      \
      "an institution's last registered CA has STEPS left; after it expires, the institution's "   \
      "clients are refused even with unexpired certificates, but peer links keep working",         \
      "`concordat ca keygen --institution-dir keys/INSTITUTION --dir "                             \
      "keys/INSTITUTION-next`, then `concordat ca add keys/INSTITUTION-next/ca.crt --as "          \
      "INSTITUTION`, and renew the certificates of its nodes and clients with the new CA; at "     \
      "feature level 1, raise the level first (`concordat upgrade raise`)")                        \
    X(ADDRESS, "address-unreachable", MEMBER,                                                      \
      "the named node does not answer at its peer address in the ledger; it is still reached at "  \
      "a fallback, or at its previous address until the other nodes restart",                      \
      "finish moving NODE, or correct the address before any node restarts: `concordat proposal "  \
      "new node update NODE --peer HOST:PORT`")                                                    \
    X(BACKUP, "backup-old", CAUSE,                                                                 \
      "the `backups` directory holds no verified backup with data of the last three days",         \
      "run `systemctl start concordat-backup`; if that fails, `journalctl -u concordat-backup` "   \
      "names the cause")                                                                           \
    X(DISK_LOW, "disk-low", FIGURES, "a node has less free disk space than its `disk_low_mib`",    \
      "free or add disk space for its data directory")                                             \
    X(WORK_NEEDS_SPACE, "work-needs-space", CAUSE,                                                 \
      "a rewrite of tables, a migration, a repair, a snapshot download or the party index waits "  \
      "for disk space; the alarm gives the amount, and the node keeps serving",                    \
      "free or add that much disk space on NODE, or move backups off its file system; the work "   \
      "then starts by itself")                                                                     \
    X(DISK_SLOW, "disk-slow", FIGURES,                                                             \
      "for 10 s, a node's log syncs have taken over 20 ms and over four times as long as the "     \
      "other nodes'; as leader it transfers leadership, at most every ten minutes, and it is not " \
      "chosen as a successor; the alarm clears when syncs under load are faster",                  \
      "find what else uses the disk, or replace it; as leader, the node transfers leadership")     \
    X(DISKS_SHORT, "disks-short", FIGURES,                                                         \
      "too few voters have enough disk space: business requests (or all requests) are refused "    \
      "with `DISK_LOW`; reads and status keep working",                                            \
      "pause contracts whose deadlines are passing (docs/how-to/operate/disk-space.md), then "     \
      "free or add disk space on the nodes with disk-low")                                         \
    X(CLOCK, "clock-ahead", QUIET,                                                                 \
      "the named node's clock is over 2 s ahead of the others' median",                            \
      "synchronise the clock of NODE (chrony, ntpd)")                                              \
    X(CLOCK_BEHIND, "clock-behind", QUIET,                                                         \
      "the named node's clock is over 2 s behind the others' median",                              \
      "synchronise the clock of NODE (chrony, ntpd)")                                              \
    X(CLOCKS_DIFFER, "clocks-differ", QUIET,                                                       \
      "the nodes' clocks are over 2 s apart, and too few agree to determine which is correct",     \
      "compare the clocks of all nodes (chronyc tracking) and fix the wrong one")                  \
    X(CLOCK_STEP_HELD, "clock-step-held", CAUSE,                                                   \
      "some institutions' clocks are ahead of ledger time, and another's contradicts them; "       \
      "ledger time runs on, but if no majority has kept it, as after a shutdown, nothing is "      \
      "recorded",                                                                                  \
      "compare `concordat clock show` with an independent clock and fix the wrong ones; if that "  \
      "has to wait, officers of a majority can run `concordat clock confirm TIME`")                \
    X(TIME_AHEAD, "ledger-time-ahead", FIGURES,                                                    \
      "all clocks were ahead for a while, so ledger time, which never decreases, is ahead too; "   \
      "until the clocks catch up, all records get the same timestamp, and deadlines and legal "    \
      "dates follow it",                                                                           \
      "give every node several correct time sources (chrony, ntpd), then wait: ledger time "       \
      "cannot be set back, so hold requests that need a correct date until the alarm clears")      \
    X(DIVERGED, "digest-differs", MEMBER,                                                          \
      "the named node's state has diverged from this node's; the alarm gives the block and both "  \
      "record counts; that node stops if a majority contradicts it",                               \
      "if a majority of institutions agrees with this node, keep the other node's data directory " \
      "and replace that node (`concordat node replace`)")                                          \
    X(VOID_BLOCK, "void-block", MEMBER,                                                            \
      "a committed log entry is not a valid block; every node skipped it and recorded nothing; "   \
      "the named node was the leader; status counts such entries",                                 \
      "stop that node and examine its software; resend its requests under the same request ids")   \
    X(OUTDATED, "outdated", MEMBER,                                                                \
      "the named node's release does not support the ledger's feature level; it keeps its data "   \
      "but does not participate until it is upgraded",                                             \
      "upgrade NODE to the release that the others run (`concordat upgrade status`)")              \
    X(DISK, "other-disk", MEMBER,                                                                  \
      "the named node came back with a different data directory; the others ignore it because it " \
      "may have lost its votes and acknowledged entries",                                          \
      "if its disk was not mounted, mount it and restart the node; otherwise replace it: "         \
      "`concordat node replace`")                                                                  \
    X(COPY, "disk-copied", QUIET,                                                                  \
      "the named node runs on a copy of its data directory (a restored old copy, or a clone); "    \
      "the others ignore the copy, and it stops once half of them have notified it",               \
      "stop the copy; if the original is gone, replace the node (`concordat node replace`)")       \
    X(HEADS_STALE, "heads-stale", FIGURES,                                                         \
      "a majority of institutions has not cosigned a tree head for recent records, so their "      \
      "receipts are delayed; the alarm clears automatically",                                      \
      "bring the unreachable nodes back online, and check the others for alarms about tree heads " \
      "and keys")                                                                                  \
    X(HEAD_KEY, "head-key-unknown", FIGURES,                                                       \
      "`head_key` is not the key registered for this node, so the node signs no tree heads",       \
      "set `head_key:` to the correct file, or register the new key with `concordat node update "  \
      "--head-key`")                                                                               \
    X(HEAD_DIFFERS, "head-differs", MEMBER,                                                        \
      "divergence: the named node signed a different Merkle root than this node; the alarm gives " \
      "the position of the first differing record; that node stops if a majority contradicts it",  \
      "stop that node, keep its data directory, and replace it (`concordat node replace`); both "  \
      "heads are in data/evidence")                                                                \
    X(TWO_HEADS, "two-heads", MEMBER,                                                              \
      "equivocation: the named node signed two different tree heads of the same size; its key is " \
      "no longer trusted, and business requests are refused with `LEDGER_FORKED`",                 \
      "the institutions decide: `concordat node replace` or `concordat node remove`; until then "  \
      "business requests are refused; both heads are in data/evidence")                            \
    X(BLOCK_EARLY, "block-stamped-ahead", QUIET,                                                   \
      "a leader's block has a timestamp over 2 s ahead of the nodes' clocks; beyond "              \
      "`block_ahead_max_s` it is not stored",                                                      \
      "compare the clocks (`concordat clock show`) and fix the wrong one; if all are right, "      \
      "examine NODE")                                                                              \
    X(LEADER_IGNORES, "leader-ignores", QUIET,                                                     \
      "the named node, as leader, has dropped or refused a party's valid requests for 30 s, "      \
      "without a reason that the reporting node can confirm",                                      \
      "`concordat node transfer`; if that fails or the alarm returns, set `refuse_peers` to the "  \
      "number of NODE on all other nodes and reload them (docs/how-to/operate/dishonest-node.md)") \
    X(PEER_REFUSED, "peer-refused", MEMBER,                                                        \
      "a node has cut off the named node, because of its setting `refuse_peers`, or for "          \
      "`auto_refuse_s` after a proven fault; the alarm says why and until when",                   \
      "keep NODE out with `refuse_peers` on all other nodes, and have it examined or replaced "    \
      "(docs/how-to/operate/dishonest-node.md)")                                                   \
    X(REFUSE_PEERS_INVALID, "refuse-peers-invalid", CAUSE,                                         \
      "the named node started with an entry in `refuse_peers` that is unknown, ambiguous or the "  \
      "node itself; it ignores that entry",                                                        \
      "correct `refuse_peers` on NODE, then `systemctl reload concordat-node`")                    \
    X(PEER_GARBLES, "frames-malformed", QUIET,                                                     \
      "a node sends malformed frames; its link is closed each time",                               \
      "compare the versions of both nodes; if they are equal, stop that node and examine it")      \
    X(LOG_DAMAGED, "log-damaged", CAUSE,                                                           \
      "a file of this node's log is corrupt or missing; the alarm names the file",                 \
      "examine the disk (smartctl, dmesg) and keep the node running until its next snapshot, "     \
      "after which compaction or a restart removes the damage; or replace it while the others "    \
      "are healthy")                                                                               \
    X(LOG_INCOMPLETE, "log-incomplete", CAUSE,                                                     \
      "the named node's disk has lost log entries that it had acknowledged; it counts as failed, " \
      "and neither votes nor campaigns until a leader has restored them",                          \
      "keep NODE running and start the other voters: it catches up by itself; then examine its "   \
      "disk (smartctl, dmesg) and its write cache")                                                \
    X(STATE_DAMAGED, "state-damaged", CAUSE, "the scrub found corruption in this node's state",    \
      "examine the disk (smartctl, dmesg); the node rebuilds its state automatically from "        \
      "another node's snapshot and its own log")                                                   \
    X(ERASURE_LATE, "erasure-late", CAUSE,                                                         \
      "erased content is still on this node's disk an hour after the node learned of the erasure", \
      "bring the unreachable nodes back online, since a majority must agree on a snapshot; free "  \
      "disk space on NODE; check its log for the cause")                                           \
    X(HISTORY_OVERDUE, "history-overdue", FIGURES,                                                 \
      "the oldest record has outlived the setting history_days by more than a year",               \
      "propose to prune it with `concordat history prune`, or vote a longer period")               \
    X(CAPACITY_LOW, "capacity-low", FIGURES,                                                       \
      "the ledger has used 80 % of a capacity limit, such as parties per institution or timers "   \
      "per contract; at the limit, further ones are rejected",                                     \
      "act as the alarm says before the limit is reached (docs/reference/limits.md)")              \
    X(TIMER_REFUSED, "timer-refused", FIGURES,                                                     \
      "a contract's timer was rejected or faulted, so its work was not done; the ledger keeps it " \
      "until it is retried or abandoned",                                                          \
      "`concordat timer list --refused` shows the cause; fund the account or, after a fault, "     \
      "deploy corrected rules for the timer's legal date; only then run `concordat timer retry "   \
      "CONTRACT POSITION --as OFFICER` "                                                           \
      "(docs/how-to/govern/stop-a-faulty-contract.md#retry-a-failed-timer)")                       \
    X(TIMERS_MULTIPLY, "timers-multiply", FIGURES,                                                 \
      "each timer of an event schedules several more of its kind, which will fill the disks",      \
      "pause the contract, correct it and cancel its timers "                                      \
      "(docs/how-to/govern/stop-a-faulty-contract.md)")                                            \
    X(CONTRACT_PAUSED, "contract-paused", FIGURES,                                                 \
      "the institutions have paused a contract: it accepts no request and fires no timer",         \
      "once it is corrected, a majority runs `concordat contract resume CONTRACT --grace ...`")    \
    X(PERSON_QUOTA, "person-quota", QUIET,                                                         \
      "the named node, as leader, refuses a party that has reached its daily quota",               \
      "ask the party's institution what it submits, and revoke its keys if that is abuse "         \
      "(`concordat key list`); or else raise `person_quota_mib` or list it in "                    \
      "`service_parties` on all nodes")                                                            \
    X(PEER_LIES, "log-contradicted", MEMBER, "a node contradicts the committed log",               \
      "stop that node and examine its disk")

#endif
