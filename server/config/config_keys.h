/* All keys of a node's configuration. A new one is a row here and a field of `struct config`: the
 * reader, `concordatd --example-config`, the manual page concordat-node.yaml(5) and the table of
 * docs/reference/configuration.md follow from it (run docs/man/reference.py).
 *
 * A row: name, kind, whether it must be there, least and most of a number, value, meaning. The
 * value stands in the example; "": the default that config.c gives to the field. */
#ifndef SERVER_CONFIG_CONFIG_KEYS_H
#define SERVER_CONFIG_CONFIG_KEYS_H

#include "base/limits.h"

/* Paths and files are as the Debian package lays them out.
 * Below 100 ms of election timeout a busy machine elects for no reason; above a minute nobody
 * waits. 0 switches a disk's threshold off; a tebibyte is more than any node needs.
 * With checkpoints below 64 KiB a node does nothing else; tests use little more.
 * Slower than 1 MiB/s a chunk of a snapshot takes longer than a peer waits for it. */
#define CONFIG_KEYS(X)                                                                             \
    X(institution, TEXT, NEEDED, 0, 0, "ville",                                                    \
      "institution that runs this node, as named in the genesis")                                  \
    X(node, TEXT, NEEDED, 0, 0, "ville", "name of this node in the genesis or the node table")     \
    X(data, PATH, NEEDED, 0, 0, "/var/lib/concordat",                                              \
      "data directory, which holds `log/` and `state/`; created if missing")                       \
    X(genesis, PATH, NEEDED, 0, 0, "genesis.bin", "genesis file of the ledger")                    \
    X(genesis_signatures, PATH, NEEDED, 0, 0, "genesis.sig",                                       \
      "signatures of all founding institutions over the genesis")                                  \
    X(listen_client, TEXT, NEEDED, 0, 0, "0.0.0.0:7101",                                           \
      "host:port for clients and operators (gRPC over mutual TLS) and for Merkle tiles")           \
    X(listen_peer, TEXT, NEEDED, 0, 0, "0.0.0.0:7102", "host:port for the other nodes")            \
    X(metrics, TEXT, OPTIONAL, 0, 0, "127.0.0.1:9464",                                             \
      "host:port for metrics and health checks. It is plain HTTP, so use an address that only "    \
      "this machine or its Prometheus can reach. If the port is in use, the node logs that and "   \
      "runs without metrics; if left out, disabled")                                               \
    X(certificate, PATH, NEEDED, 0, 0, "node.crt",                                                 \
      "node certificate (PEM), issued by the institution's CA")                                    \
    X(private_key, PATH, NEEDED, 0, 0, "node.key",                                                 \
      "node key (PEM) with mode 0600, or 0440 if owned by root, as systemd (`LoadCredential=`) "   \
      "and Kubernetes provide it")                                                                 \
    X(head_key, PATH, OPTIONAL, 0, 0, "head.key",                                                  \
      "Ed25519 key (PEM, same modes as `private_key`) that signs the tree heads used in "          \
      "receipts; if left out, `head.key` next to `private_key`")                                   \
    X(bootstrap, PATH, OPTIONAL, 0, 0, "nodes.txt",                                                \
      "node table for a joining node (`concordat node list --bootstrap`); if left out, the table " \
      "in the genesis")                                                                            \
    X(peer_fallbacks, TEXT, OPTIONAL, 0, 0, "energie=10.0.0.2:7102",                               \
      "addresses to try when a node does not answer at its peer address in the ledger: "           \
      "NODE=HOST:PORT, separated by commas; if left out, none")                                    \
    X(refuse_peers, TEXT, OPTIONAL, 0, 0, "2",                                                     \
      "nodes that this node cuts off as faulty or dishonest: numbers or names from `concordat "    \
      "node list`, separated by commas; if left out, none")                                        \
    X(auto_refuse_s, U32, OPTIONAL, 0, 86400, "",                                                  \
      "seconds for which this node cuts off a node that stamped a block too far ahead, proposed "  \
      "a void block or signed two different tree heads, while the others form a quorum; 0 "        \
      "disables it")                                                                               \
    X(backups, PATH, OPTIONAL, 0, 0, "/var/lib/concordat-backup",                                  \
      "directory of this node's backups (`concordat backup new`). Status, metrics and an alarm "   \
      "report the age of the last verified backup; if left out, backups are not monitored")        \
    X(election_timeout_ms, U32, OPTIONAL, 100, 60000, "",                                          \
      "Raft election timeout; must be the same on all nodes. Failover takes a few heartbeats if "  \
      "the leader's process exits, and one to two election timeouts if its machine or network "    \
      "fails")                                                                                     \
    X(heartbeat_ms, U32, OPTIONAL, 10, 10000, "",                                                  \
      "Raft heartbeat interval; must be the same on all nodes and at most a third of "             \
      "`election_timeout_ms`. It should exceed the p99 of a disk sync plus a network round trip")  \
    X(block_ahead_max_s, U32, OPTIONAL, 0, 86400, "",                                              \
      "seconds by which a block may be ahead of ledger time for this node to store it; values "    \
      "below 10 count as 10, and 0 disables the check")                                            \
    X(workers, U32, OPTIONAL, 1, 64, "", "threads that verify signatures")                         \
    X(clients_max, U32, OPTIONAL, FILES_CLIENTS_MIN, 65536, "",                                    \
      "maximum number of client connections; each uses about 55 KiB of memory and one file "       \
      "descriptor")                                                                                \
    X(session_s, U32, OPTIONAL, 1, 86400, "", "lifetime of a person's session in seconds")         \
    X(person_quota_mib, U32, OPTIONAL, 0, 1 << 20, "",                                             \
      "MiB of requests that one person may have recorded in a day, with 256 rejected events for "  \
      "each MiB; it also refuses persons' requests to the contract `ledger`. Use one value on "    \
      "all nodes; 0 disables both")                                                                \
    X(service_parties, TEXT, OPTIONAL, 0, 0, "ville.box, energie.box",                             \
      "parties that are programs, such as each gateway's `public_party`, separated by commas. "    \
      "They have no quota, and only their failed sign-ins are logged; if left out, none")          \
    X(security_log_per_s, U32, OPTIONAL, 0, 10000, "",                                             \
      "lines per second of each kind in the security log; 0 disables it")                          \
    X(looks_days, U32, OPTIONAL, 0, 3660, "",                                                      \
      "access log retention in days; 0 disables logging and keeps existing entries")               \
    X(looks_mib, U32, OPTIONAL, 8, 16384, "",                                                      \
      "maximum size of the access log in MiB; above it, the oldest entries are deleted early")     \
    X(index_mib, U32, OPTIONAL, 0, 4096, "",                                                       \
      "memory for the party index in MiB; 0 disables it and the row index, so that reads scan")    \
    X(disk_low_mib, U32, OPTIONAL, 0, 1 << 20, "",                                                 \
      "free disk space in MiB below which this node, as leader, refuses business requests; 0 "     \
      "disables the check")                                                                        \
    X(disk_stop_mib, U32, OPTIONAL, 0, 1 << 20, "",                                                \
      "free disk space in MiB below which this node, as leader, refuses all requests; 0 disables " \
      "the check")                                                                                 \
    X(scrub_period_s, U32, OPTIONAL, 0, 366 * 86400, "",                                           \
      "seconds between scrubs, which verify all checksums of the log and the state; 0 disables "   \
      "scrubbing")                                                                                 \
    X(scrub_rate_mib, U32, OPTIONAL, 1, 4096, "", "read rate of a scrub in MiB per second")        \
    X(memory_mib, U32, OPTIONAL, MEMORY_MIB_MIN, 1 << 20, "512",                                   \
      "memory budget in MiB, which sizes caches and buffers, and of which compiled contracts get " \
      "an eighth; if left out, the limit of the "                                                  \
      "container or service, at most 512. With 256 and 1.2 million accounts a node uses 145 MiB, " \
      "and up to 250 more while a million accounts change within two million postings")            \
    X(checkpoint_bytes, U64, OPTIONAL, 64 << 10, UINT64_C(1) << 40, "",                            \
      "bytes of blocks between snapshots; must be the same on all nodes, or snapshots cannot be "  \
      "compared and the log is never compacted")                                                   \
    X(log_tail_bytes, U64, OPTIONAL, 0, UINT64_C(1) << 40, "",                                     \
      "bytes of log retained before a snapshot, for slow or restarting followers")                 \
    X(log_segment_bytes, U64, OPTIONAL, 1 << 20, LOG_SEGMENT_BYTES_MAX, "16777216",                \
      "size of a log segment file; if left out, 64 MiB at feature level 1 and 16 MiB at higher "   \
      "levels, where segments are compressed")                                                     \
    X(snapshot_rate, U64, OPTIONAL, 1 << 20, UINT64_C(1) << 40, "",                                \
      "total rate, in bytes per second, at which this node sends snapshots to lagging nodes")      \
    X(log_level, LEVEL, OPTIONAL, 0, 0, "info", "debug, info, warn or error")

#endif
