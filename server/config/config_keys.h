/* All keys of a node's configuration. A new one is a row here and a field of `struct config`: the
 * reader, `concordatd --example-config`, the manual page concordat-node.yaml(5) and the table of
 * docs/OPERATING.md follow from it (the test `cli_manual` says which line the page lacks).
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
    X(institution, TEXT, NEEDED, 0, 0, "ville", "who runs this node, as in the genesis")           \
    X(node, TEXT, NEEDED, 0, 0, "ville", "its name, as in the genesis or the node table")          \
    X(data, PATH, NEEDED, 0, 0, "/var/lib/concordat",                                              \
      "directory of `log/` and `state/`; made if absent")                                          \
    X(genesis, PATH, NEEDED, 0, 0, "genesis.bin", "the founding document")                         \
    X(genesis_signatures, PATH, NEEDED, 0, 0, "genesis.sig",                                       \
      "the signatures of all founding institutions under it")                                      \
    X(listen_client, TEXT, NEEDED, 0, 0, "0.0.0.0:7101",                                           \
      "host:port for clients and operators (gRPC over mutual TLS), and for the pages of the tree") \
    X(listen_peer, TEXT, NEEDED, 0, 0, "0.0.0.0:7102", "host:port for the other nodes")            \
    X(metrics, TEXT, OPTIONAL, 0, 0, "127.0.0.1:9464",                                             \
      "host:port for monitoring: HTTP without TLS, so an address that only this machine or its "   \
      "Prometheus reaches. If it is taken the node says so in its log and runs without; if left "  \
      "out, there is none")                                                                        \
    X(certificate, PATH, NEEDED, 0, 0, "node.crt", "PEM, issued by the institution's authority")   \
    X(private_key, PATH, NEEDED, 0, 0, "node.key",                                                 \
      "PEM, with mode 0600, or 0440 if it is root's, as systemd (`LoadCredential=`) and "          \
      "Kubernetes hand it over")                                                                   \
    X(head_key, PATH, OPTIONAL, 0, 0, "head.key",                                                  \
      "PEM, Ed25519, with the same modes: signs heads of the tree, from which receipts are made; " \
      "if left out, `head.key` beside `private_key`")                                              \
    X(bootstrap, PATH, OPTIONAL, 0, 0, "nodes.txt",                                                \
      "the node table for a node that joins (`concordat node list --bootstrap`); if left out, "    \
      "that of the genesis")                                                                       \
    X(backups, PATH, OPTIONAL, 0, 0, "/var/lib/concordat-backup",                                  \
      "directory of this node's backups (`concordat backup`): status, metrics and an alarm tell "  \
      "how old the last one is that was proved; if left out, nothing of them")                     \
    X(election_timeout_ms, U32, OPTIONAL, 100, 60000, "",                                          \
      "the same on all nodes. A leader whose process ends is replaced within some heartbeats "     \
      "(its connections close), one whose machine or network is gone after one to two election "   \
      "timeouts")                                                                                  \
    X(heartbeat_ms, U32, OPTIONAL, 10, 10000, "",                                                  \
      "the same on all nodes, and at most a third of `election_timeout_ms`; it should exceed the " \
      "p99 of a disk sync and two ways through the network")                                       \
    X(workers, U32, OPTIONAL, 1, 64, "", "threads that verify signatures")                         \
    X(clients_max, U32, OPTIONAL, FILES_CLIENTS_MIN, 65536, "",                                    \
      "connections of clients at once: some 55 KiB of memory and one open file each")              \
    X(session_s, U32, OPTIONAL, 1, 86400, "", "seconds for which a person's session counts")       \
    X(looks_days, U32, OPTIONAL, 0, 3660, "",                                                      \
      "days for which notes of who looked at whose data are kept; 0: none are made or removed")    \
    X(looks_mib, U32, OPTIONAL, 8, 16384, "",                                                      \
      "MiB of disk for these notes; beyond that the oldest go before their time")                  \
    X(disk_low_mib, U32, OPTIONAL, 0, 1 << 20, "",                                                 \
      "free space under which this node, as leader, takes no business requests; 0: never")         \
    X(disk_stop_mib, U32, OPTIONAL, 0, 1 << 20, "",                                                \
      "free space under which it takes no requests at all; 0: never")                              \
    X(scrub_period_s, U32, OPTIONAL, 0, 366 * 86400, "",                                           \
      "seconds between two scrubs: log and state are read again with all checksums; 0: never")     \
    X(scrub_rate_mib, U32, OPTIONAL, 1, 4096, "", "MiB that a scrub reads a second")               \
    X(memory_mib, U32, OPTIONAL, MEMORY_MIB_MIN, 1 << 20, "512",                                   \
      "MiB that the node may take: caches and buffers are cut to fit; if left out, what its "      \
      "container or service allows, at most 512. With 256 and 1.2 million accounts it takes 145, " \
      "and up to 250 more while a million accounts change within two million postings")            \
    X(checkpoint_bytes, U64, OPTIONAL, 64 << 10, UINT64_C(1) << 40, "",                            \
      "bytes of blocks between two checkpoints; the same on all nodes, else no two of them can "   \
      "be compared and no log is cut")                                                             \
    X(log_tail_bytes, U64, OPTIONAL, 0, UINT64_C(1) << 40, "",                                     \
      "log kept behind a checkpoint, for followers that are slow or restart")                      \
    X(log_segment_bytes, U64, OPTIONAL, 1 << 20, LOG_SEGMENT_BYTES_MAX, "16777216",                \
      "size of the log's files; if left out, 64 MiB at level 1, and above it 16, since they are "  \
      "compressed")                                                                                \
    X(snapshot_rate, U64, OPTIONAL, 1 << 20, UINT64_C(1) << 40, "",                                \
      "bytes a second that this node sends to nodes that are too far behind, to all of them "      \
      "together")                                                                                  \
    X(log_level, LEVEL, OPTIONAL, 0, 0, "info", "debug, info, warn or error")

#endif
