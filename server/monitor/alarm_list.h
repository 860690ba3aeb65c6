/* All alarms. A new one is a row here; enum, names on the wire and remedies follow from it, and
 * `tests/tidy/tidy.py --alarms` prints the table that docs/OPERATING.md must have.
 *
 * A row: code, name, when it ends, what it means (for the docs alone), the remedy. NODE and
 * INSTITUTION in a remedy become the names of the node concerned and of whose it is, STEPS in a
 * meaning the days of EXPIRY_STEPS. Two rows may share a name when one alarm asks for different
 * things at different times.
 *
 *   FIGURES  it is computed anew for each status, in server/service/status.c, and never raised
 *   CAUSE    whoever raised it clears it once the cause is gone; else the node starts anew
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
      "too few voters answer: nothing can be committed, nothing is lost",                          \
      "bring back the nodes that do not answer")                                                   \
    X(UNREACHABLE, "node-unreachable", FIGURES, "one node is silent",                              \
      "start concordatd on NODE (`systemctl start concordat-node`), or look at its log "           \
      "(`journalctl -u concordat-node`)")                                                          \
    X(ONE_WAY, "link-one-way", FIGURES,                                                            \
      "the node that is named reaches others, and they do not reach it: it counts as failed, for " \
      "it could not help when another one fails",                                                  \
      "open the port of NODE for the other nodes (`listen_peer`, firewall, router), and compare "  \
      "its address in `concordat node list`")                                                      \
    X(CATCHING_UP, "catching-up", FIGURES, "a node is far behind",                                 \
      "wait; look at its disk if it does not get closer")                                          \
    X(REPAIRING, "repairing", FIGURES,                                                             \
      "a node replaces its damaged state by a checkpoint of the others; it goes on voting",        \
      "wait, and examine the disk meanwhile (smartctl, dmesg)")                                    \
    X(INSTALLING, "installing", FIGURES, "a node fetches a checkpoint, so many bytes of all",      \
      "wait: until it is done this node does not vote")                                            \
    X(UNCONFIRMED, "installing", FIGURES,                                                          \
      "a node has fetched a checkpoint that is not confirmed yet",                                 \
      "start the other nodes: a majority of the voters has to confirm it")                         \
    X(CERTIFICATE, "certificate-expiring", QUIET,                                                  \
      "STEPS left of the certificate of the node that is named; afterwards clients refuse the "    \
      "node, and links between nodes go on",                                                       \
      "`concordat keygen node NODE --institution-dir keys/INSTITUTION --dir node --renew`, then "  \
      "`systemctl reload concordat-node` (or SIGHUP)")                                             \
    X(AUTHORITY, "authority-expiring", QUIET,                                                      \
      "STEPS left of the last authority (CA) that the ledger has for an institution; afterwards "  \
      "its clients are turned away, whatever their own certificates say, and links between nodes " \
      "go on",                                                                                     \
      "`concordat keygen authority --institution-dir keys/INSTITUTION --dir "                      \
      "keys/INSTITUTION-next`, then `concordat authority add keys/INSTITUTION-next/ca.crt --as "   \
      "INSTITUTION`, and renew the certificates of its nodes and clients by it; a ledger at "      \
      "level 1 is raised first (`concordat upgrade raise`)")                                       \
    X(BACKUP, "backup-old", CAUSE,                                                                 \
      "no backup of this node was proved for three days, as the directory `backups` says",         \
      "look at `systemctl status concordat-backup`, then `concordat backup` and `concordat "       \
      "backup verify`")                                                                            \
    X(DISK_LOW, "disk-low", FIGURES, "a node has less room than its `disk_low_mib`",               \
      "give its data directory more room")                                                         \
    X(DISK_SLOW, "disk-slow", FIGURES,                                                             \
      "for 10 s the log of a node has taken over 20 ms to sync, and over four times as long as "   \
      "those of the others: as leader it hands over, at most every ten minutes, and no leader "    \
      "chooses it; it clears by itself once syncs under load are faster",                          \
      "look for what else uses it, or replace it; as leader this node hands over")                 \
    X(DISKS_SHORT, "disks-short", FIGURES,                                                         \
      "too few voters have room: business requests (or all) are refused with `DISK_LOW`; reads "   \
      "and status go on",                                                                          \
      "give the data directories named under disk-low more room; it clears by itself")             \
    X(CLOCK, "clock-ahead", QUIET,                                                                 \
      "the clock of the node that is named is over 2 s ahead of the others' median; as leader it " \
      "stamps blocks by that median",                                                              \
      "synchronise the clock of NODE (chrony, ntpd)")                                              \
    X(CLOCK_BEHIND, "clock-behind", QUIET,                                                         \
      "the clock of the node that is named is over 2 s behind the others' median",                 \
      "synchronise the clock of NODE (chrony, ntpd)")                                              \
    X(CLOCKS_DIFFER, "clocks-differ", QUIET,                                                       \
      "the nodes' clocks are over 2 s apart, and too few agree to tell which of them is right",    \
      "compare the clocks of all nodes (chronyc tracking) and mend the wrong one")                 \
    X(TIME_AHEAD, "ledger-time-ahead", FIGURES,                                                    \
      "most clocks were ahead for a while, and so is the ledger's time, which only grows: until "  \
      "the clocks reach it, all records bear the same time, and terms and days of law go by it",   \
      "give all nodes a time source that is right, and more than one (chrony, ntpd); then wait: "  \
      "nothing sets the ledger's time back, so send what has to bear a true date when it is over") \
    X(DIVERGED, "digest-differs", MEMBER,                                                          \
      "the node that is named computed another ledger than this one; the text says after which "   \
      "block, and how many records each has; it stops by itself if a majority contradicts it",     \
      "if a majority of institutions agrees with this node: keep the other one's data directory "  \
      "and replace it (`concordat node replace`)")                                                 \
    X(VOID_BLOCK, "void-block", MEMBER,                                                            \
      "an entry was committed that is no block; every node passed over it, nothing was recorded; " \
      "the node that is named led then; status counts them",                                       \
      "stop that node and examine its software; what was sent to it is sent again")                \
    X(OUTDATED, "outdated", MEMBER,                                                                \
      "the node that is named runs a release that does not know the level which the ledger was "   \
      "raised to: it keeps its data and takes no part until it runs a later one",                  \
      "install the release on NODE that the others run (`concordat upgrade status`)")              \
    X(DISK, "other-disk", MEMBER,                                                                  \
      "the node that is named came back with another data directory: nobody listens to it, "       \
      "because it may have forgotten what it promised",                                            \
      "replace it: `concordat node replace`")                                                      \
    X(COPY, "disk-copied", QUIET,                                                                  \
      "the node that is named runs on a copy of its data directory: an old one was put back, or "  \
      "two processes have the same; nobody listens to the copy, and it stops once most of the "    \
      "others have told it so",                                                                    \
      "stop the copy; if the original is gone, replace the node (`concordat node replace`)")       \
    X(HEADS_STALE, "heads-stale", FIGURES,                                                         \
      "records came, and no checkpoint was cosigned by a majority of institutions for a while: "   \
      "their receipts wait; it clears by itself",                                                  \
      "bring back the nodes that do not answer, and look at the alarms about heads and keys of "   \
      "the others")                                                                                \
    X(HEAD_KEY, "head-key-unknown", FIGURES,                                                       \
      "`head_key` is not the key that the ledger has for this node: it signs no heads",            \
      "name the right file with `head_key:`, or register the new key with `concordat node update " \
      "--head-key`")                                                                               \
    X(HEAD_DIFFERS, "head-differs", MEMBER,                                                        \
      "the node that is named signed another root than this node; the position of the first "      \
      "record that differs is in the text; it stops by itself if a majority contradicts it",       \
      "stop that node, keep its data directory, and replace it (`concordat node replace`); both "  \
      "heads are in data/evidence")                                                                \
    X(TWO_HEADS, "two-heads", MEMBER,                                                              \
      "the node that is named signed two different heads of one size: its key counts no more, "    \
      "and business requests are refused with `LEDGER_FORKED`",                                    \
      "the institutions decide: `concordat node replace` or `concordat node remove`; until then "  \
      "business requests are refused; both heads are in data/evidence")                            \
    X(BLOCK_EARLY, "block-stamped-ahead", QUIET,                                                   \
      "a leader's block bears a time over 2 s ahead of the nodes' clocks",                         \
      "compare the clocks of both nodes (chronyc tracking) and mend the wrong one")                \
    X(PEER_GARBLES, "frames-malformed", QUIET,                                                     \
      "a node sends frames that no sound node sends; its link is cut each time",                   \
      "compare the versions of both nodes; if they are equal, stop that node and examine it")      \
    X(LOG_DAMAGED, "log-damaged", CAUSE,                                                           \
      "the scrub found damage in this node's log; the text names the file",                        \
      "examine the disk (smartctl, dmesg); the segment goes when the next checkpoint cuts the "    \
      "log behind it; until then the node would not start again: do not stop it, or replace it "   \
      "while the others are well")                                                                 \
    X(STATE_DAMAGED, "state-damaged", CAUSE, "the scrub found damage in this node's state",        \
      "examine the disk (smartctl, dmesg); the node replaces its state by itself, from a "         \
      "checkpoint of the others and its own log")                                                  \
    X(ERASURE_LATE, "erasure-late", CAUSE,                                                         \
      "an hour after this node learnt of an erasure the content is still on its disk",             \
      "bring back the nodes that do not answer, since a majority has to agree on a checkpoint; "   \
      "make room on the disk of NODE; its log says what failed")                                   \
    X(TIMER_REFUSED, "timer-refused", FIGURES,                                                     \
      "a timer of a contract was rejected or ended in a fault, so what it was to do is not done; " \
      "the ledger keeps it until it is fired again or given up",                                   \
      "`concordat timers --refused` says why; mend that (pay in, for instance), then `concordat "  \
      "timers retry CONTRACT POSITION --as OFFICER`, or give it up: `concordat timers abandon`")   \
    X(PEER_LIES, "log-contradicted", MEMBER, "a node contradicts what is committed",               \
      "stop that node and examine its disk")

#endif
