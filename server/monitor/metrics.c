#include "server/monitor/metrics.h"

#include <dirent.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/version.h"
#include "ledger/state/capacity.h"
#include "ledger/state/institutions.h"
#include "ledger/state/row_index.h"
#include "proto/service.h"
#include "server/monitor/clock_skew.h"
#include "server/monitor/prometheus.h"
#include "server/parts.h"
#include "server/service/status.h"
#include "server/services.h"

static const double NS = 1e9;
static const double US = 1e6;

/* ---- counting ---- */

void metrics_init(struct node *n)
{
    size_t count = 0;
    (void)services_methods(&count);
    n->metrics.methods = mem_new(count + 1, sizeof *n->metrics.methods);
    n->metrics.started_wall_ns = clock_wall_ns(&n->clock);
}

void metrics_done(struct node *n)
{
    free(n->metrics.methods);
    n->metrics.methods = NULL;
}

void metrics_call_ended(void *ctx, const struct grpc_method *method, enum grpc_status status,
                        uint64_t begun_ns)
{
    struct node *n = ctx;
    size_t count = 0;
    const struct grpc_method *methods = services_methods(&count);
    size_t place = method == NULL ? count : (size_t)(method - methods);
    require(place <= count);
    require((unsigned)status <= GRPC_STATUS_MAX);
    struct metrics_method *m = &n->metrics.methods[place];
    m->ended[status]++;
    if (method != NULL && method->kind == GRPC_UNARY) {
        uint64_t now_ns = clock_monotonic_ns(&n->clock);
        latency_count(&m->took, now_ns > begun_ns ? now_ns - begun_ns : 0);
    }
}

/* ---- what is shown ---- */

/* All that one scrape needs, computed once. */
struct view {
    struct node *n;
    struct buf *out;
    struct status_reply status;
    struct consensus_status raft;
    struct logstore_stats log;
};

static void gauge(struct view *v, const char *name, const char *help, double value)
{
    prometheus_family(v->out, name, "gauge", help);
    prometheus_sample(v->out, name, NULL, 0, value);
}

static void counter(struct view *v, const char *name, const char *help, double value)
{
    prometheus_family(v->out, name, "counter", help);
    prometheus_sample(v->out, name, NULL, 0, value);
}

/* Sizes in bytes, as the kernel counts them; 0: it does not say. */
static void read_memory(double *ret_virtual, double *ret_resident)
{
    const double page = (double)sysconf(_SC_PAGESIZE);
    char text[128] = "";
    char *end = text;
    FILE *f = fopen("/proc/self/statm", "r");
    if (f != NULL) {
        if (fgets(text, sizeof text, f) == NULL) {
            text[0] = '\0';
        }
        fclose(f);
    }
    *ret_virtual = (double)strtoull(text, &end, 10) * page;
    *ret_resident = (double)strtoull(end, NULL, 10) * page;
}

static double count_files(void)
{
    double count = -3; /* ".", ".." and the one that reads them */
    DIR *d = opendir("/proc/self/fd");
    if (d == NULL) {
        return 0;
    }
    while (readdir(d) != NULL) {
        count++;
    }
    closedir(d);
    return count;
}

/* As the exporters of other programs name them. */
static void show_process(struct view *v)
{
    struct rusage used;
    struct rlimit files;
    double size = 0;
    double resident = 0;
    read_memory(&size, &resident);
    require(getrusage(RUSAGE_SELF, &used) == 0);
    require(getrlimit(RLIMIT_NOFILE, &files) == 0);
    counter(v, "process_cpu_seconds_total", "User and system CPU time.",
            (double)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
                (double)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / US);
    gauge(v, "process_resident_memory_bytes", "Resident memory.", resident);
    gauge(v, "process_virtual_memory_bytes", "Virtual memory.", size);
    gauge(v, "process_open_fds", "Open file descriptors.", count_files());
    gauge(v, "process_max_fds", "Maximum number of open file descriptors.", (double)files.rlim_cur);
    gauge(v, "process_start_time_seconds", "Process start time, Unix time.",
          (double)v->n->metrics.started_wall_ns / NS);
}

static void show_identity(struct view *v)
{
    const struct node *n = v->n;
    const struct label build[] = {{"version", bytes_text(version_text())}};
    char ledger[65];
    for (size_t i = 0; i < 32; i++) {
        snprintf(ledger + 2 * i, 3, "%02x", v->status.ledger_id[i]);
    }
    const struct label self[] = {{"origin", v->status.origin},
                                 {"ledger", bytes_text(ledger)},
                                 {"institution", bytes_text(n->config.institution)},
                                 {"node", bytes_text(n->config.node)}};
    prometheus_family(v->out, "concordat_build_info", "gauge", "Running release.");
    prometheus_sample(v->out, "concordat_build_info", build, 1, 1);
    prometheus_family(v->out, "concordat_node_info", "gauge",
                      "Identity of this node and its ledger.");
    prometheus_sample(v->out, "concordat_node_info", self, sizeof self / sizeof *self, 1);
}

static void show_ledger(struct view *v)
{
    const struct node *n = v->n;
    const struct status_reply *s = &v->status;
    const struct heads *h = &n->heads;
    uint64_t now_ns = loop_now_ns(n->loop);
    uint64_t waits_ns = h->uncovered_ns == 0 ? 0 : now_ns - h->uncovered_ns;
    uint64_t waits = s->at.size > h->newest_size ? s->at.size - h->newest_size : 0;
    gauge(v, "concordat_ledger_height", "Blocks that this node has applied.", (double)s->at.height);
    gauge(v, "concordat_ledger_records", "Records that this node has applied.", (double)s->at.size);
    gauge(v, "concordat_ledger_time_seconds", "Time of the last block, Unix time.",
          (double)s->at.time_ns / NS);
    gauge(v, "concordat_ledger_void_blocks", "Committed log entries that are not valid blocks.",
          (double)s->void_blocks);
    gauge(v, "concordat_heads_waiting_records",
          "Records without a cosigned tree head, and so without a receipt.", (double)waits);
    gauge(v, "concordat_heads_waiting_seconds",
          "How long records have been waiting for a cosigned tree head.", (double)waits_ns / NS);
}

static void show_raft(struct view *v)
{
    const struct status_reply *s = &v->status;
    gauge(v, "concordat_raft_term", "Current Raft term.", (double)s->term);
    gauge(v, "concordat_raft_is_leader", "1 if this node is the leader.",
          v->n->role == CONSENSUS_LEADER);
    gauge(v, "concordat_raft_has_leader", "1 if this node knows the leader.", s->leader_id != 0);
    counter(v, "concordat_raft_leader_changes_total", "Leader changes seen by this node.",
            (double)v->n->metrics.leader_changes);
    gauge(v, "concordat_raft_commit_index", "Index of the last committed log entry.",
          (double)v->raft.commit);
    gauge(v, "concordat_raft_applied_index", "Index of the last applied log entry.",
          (double)v->raft.applied);
    gauge(v, "concordat_voters", "Voting nodes.", s->voters);
    gauge(v, "concordat_voters_reachable", "Voters connected to this node in both directions.",
          s->voters_reachable);
    gauge(v, "concordat_failures_survived", "Voters that can fail without loss of quorum.",
          s->failures_survived);
    gauge(v, "concordat_receipt_failures_survived",
          "Nodes that can fail while new requests still get receipts.",
          s->receipt_failures_survived);
}

static void show_machine(struct view *v)
{
    const struct node *n = v->n;
    const struct status_reply *s = &v->status;
    int64_t offset_ns = 0;
    prometheus_family(v->out, "concordat_log_sync_seconds", "histogram",
                      "Latency of syncing the log to disk.");
    prometheus_latency(v->out, "concordat_log_sync_seconds", NULL, 0, &v->log.syncs);
    counter(v, "concordat_log_written_bytes_total", "Bytes written to the log.",
            (double)v->log.bytes_written);
    gauge(v, "concordat_log_size_bytes", "Disk space used by the log.", (double)v->log.disk_bytes);
    gauge(v, "concordat_disk_free_bytes", "Free disk space for the data directory.",
          (double)n->disk_free_bytes);
    gauge(v, "concordat_loop_stall_seconds", "Longest event loop stall in the last minute.",
          (double)s->stall_us / US);
    gauge(v, "concordat_heartbeat_late_seconds", "Largest heartbeat delay in the last minute.",
          (double)s->heartbeat_late_us / US);
    if (clocks_offset(n, n->id, &offset_ns)) {
        gauge(v, "concordat_clock_offset_seconds",
              "This node's clock minus the median of all nodes' clocks.", (double)offset_ns / NS);
    }
    if (v->n->backups.proved.at_ns != 0) {
        gauge(v, "concordat_backup_proved_time_seconds",
              "When the newest verified backup was up to date, Unix time; requires `backups`.",
              (double)v->n->backups.proved.at_ns / NS);
    }
    gauge(v, "concordat_scrub_findings", "Corruptions found by the scrub since the node started.",
          (double)s->scrub_findings);
    gauge(v, "concordat_scrub_last_time_seconds", "When the last scrub ended, Unix time; 0: never.",
          (double)s->scrub_last_ns / NS);
}

/* "/concordat.v1.Ledger/Submit": the service and the method. */
static void split_path(const char *path, struct label ret[2])
{
    const char *slash = strrchr(path, '/');
    ret[0] = (struct label){"service", bytes_of(path + 1, (size_t)(slash - path) - 1)};
    ret[1] = (struct label){"method", bytes_text(slash + 1)};
}

/* Each method's series for successful calls exists from the start, so that rates can be computed.
 * Other results appear once they occur. */
static void show_calls(struct view *v)
{
    size_t count = 0;
    const struct grpc_method *methods = services_methods(&count);
    struct label labels[3];
    prometheus_family(v->out, "concordat_requests_total", "counter",
                      "Completed client calls, by gRPC status.");
    for (size_t i = 0; i <= count; i++) {
        split_path(i < count ? methods[i].path : "/unknown/unknown", labels);
        for (unsigned status = 0; status <= GRPC_STATUS_MAX; status++) {
            uint64_t ended = v->n->metrics.methods[i].ended[status];
            labels[2] = (struct label){"code", bytes_text(grpc_status_name(status))};
            if (ended > 0 || (status == GRPC_OK && i < count)) {
                prometheus_sample(v->out, "concordat_requests_total", labels, 3, (double)ended);
            }
        }
    }
    prometheus_family(v->out, "concordat_request_seconds", "histogram",
                      "Call latency from request headers to response, excluding streams.");
    for (size_t i = 0; i < count; i++) {
        const struct latency_buckets *took = &v->n->metrics.methods[i].took;
        split_path(methods[i].path, labels);
        if (took->sum_ns > 0) {
            prometheus_latency(v->out, "concordat_request_seconds", labels, 2, took);
        }
    }
}

static void show_requests(struct view *v)
{
    const struct node *n = v->n;
    struct grpc_server_stats server = grpc_server_stats_of(n->grpc);
    show_calls(v);
    prometheus_family(v->out, "concordat_refusals_total", "counter",
                      "Refused calls, by concordat-reason.");
#define REFUSED(name, number, status, retry)                                                       \
    {                                                                                              \
        const struct label reason = {"reason", bytes_text(number == 0 ? "other" : #name)};         \
        prometheus_sample(v->out, "concordat_refusals_total", &reason, 1,                          \
                          (double)n->metrics.refused[number]);                                     \
    }
    REASONS(REFUSED)
#undef REFUSED
    counter(v, "concordat_read_examined_total",
            "Rows and records examined for filtered lists and for watches.",
            (double)n->index.examined);
    gauge(v, "concordat_index_records", "Records in the party index; 0 until a read needs it.",
          (double)n->index.size);
    gauge(v, "concordat_row_index",
          "0: off; 1: being built, so lists scan; 2: a snapshot's, while it is rebuilt; 3: built.",
          row_index_phase(n->ledger));
    gauge(v, "concordat_requests_waiting", "Requests queued for a block.", (double)n->queue.count);
    gauge(v, "concordat_requests_unanswered", "Ledger requests in flight, including queued ones.",
          (double)n->inflight.count);
    gauge(v, "concordat_connections", "Open client connections.", (double)server.conns);
    gauge(v, "concordat_connections_max", "Limit on client connections (`clients_max`).",
          n->config.clients_max);
    gauge(v, "concordat_calls", "Client calls in flight, including streams.", (double)server.calls);
}

/* ---- the other nodes, as this one sees them ---- */

enum peer_figure {
    PEER_REACHABLE,
    PEER_CONTACT,
    PEER_LAG,
    PEER_CLOCK,
    PEER_DISK,
    PEER_SYNC,
    PEER_CERTIFICATE,
    PEER_SENT,
    PEER_RECEIVED,
    PEER_FIGURES,
};

static const struct {
    const char *name, *type, *help;
} PEER[PEER_FIGURES] = {
    [PEER_REACHABLE] = {"concordat_peer_reachable", "gauge",
                        "1 if this node and the peer can reach each other."},
    [PEER_CONTACT] = {"concordat_peer_last_contact_seconds", "gauge",
                      "Time since the last message from the peer."},
    [PEER_LAG] = {"concordat_peer_lag_blocks", "gauge", "Replication lag of the peer."},
    [PEER_CLOCK] = {"concordat_peer_clock_offset_seconds", "gauge",
                    "The peer's clock minus the median of all nodes' clocks."},
    [PEER_DISK] = {"concordat_peer_disk_free_bytes", "gauge",
                   "Free disk space reported by the peer, while connected."},
    [PEER_SYNC] = {"concordat_peer_log_sync_p99_seconds", "gauge",
                   "p99 log sync latency reported by the peer, while connected."},
    [PEER_CERTIFICATE] = {"concordat_peer_certificate_expiry_time_seconds", "gauge",
                          "When the peer's certificate expires, Unix time."},
    [PEER_SENT] = {"concordat_peer_sent_bytes_total", "counter", "Bytes sent to the peer."},
    [PEER_RECEIVED] = {"concordat_peer_received_bytes_total", "counter",
                       "Bytes received from the peer."},
};

/* Unknown values are NAN, which includes the last report of a silent node. */
static void read_peer(const struct view *v, const struct node_status *s, double ret[PEER_FIGURES])
{
    struct peer_status link = {.id = 0};
    int64_t offset_ns = 0;
    bool linked = !failed(peer_status(v->n->links, s->id, &link));
    bool told = s->connected && s->has_certificate;
    bool ends = linked && link.certificate_not_after_s != 0;
    bool clock = clocks_offset(v->n, s->id, &offset_ns);
    ret[PEER_REACHABLE] = s->connected;
    ret[PEER_CONTACT] = s->has_last_contact ? (double)s->last_contact_ms / 1e3 : NAN;
    ret[PEER_LAG] = s->has_certificate ? (double)s->lag : NAN;
    ret[PEER_CLOCK] = clock ? (double)offset_ns / NS : NAN;
    ret[PEER_DISK] = told ? (double)s->disk_free_bytes : NAN;
    ret[PEER_SYNC] = told ? (double)s->sync_p99_us / US : NAN;
    ret[PEER_CERTIFICATE] = ends ? (double)link.certificate_not_after_s : NAN;
    ret[PEER_SENT] = linked ? (double)link.sent_bytes : NAN;
    ret[PEER_RECEIVED] = linked ? (double)link.received_bytes : NAN;
}

static void show_peers(struct view *v)
{
    const struct status_reply *s = &v->status;
    double values[NODES_MAX][PEER_FIGURES];
    require(s->node_count <= NODES_MAX);
    for (size_t i = 0; i < s->node_count; i++) {
        read_peer(v, &s->nodes[i], values[i]);
    }
    for (size_t k = 0; k < PEER_FIGURES; k++) {
        prometheus_family(v->out, PEER[k].name, PEER[k].type, PEER[k].help);
        for (size_t i = 0; i < s->node_count; i++) {
            const struct label labels[] = {{"institution", s->nodes[i].institution},
                                           {"node", s->nodes[i].name}};
            if (!s->nodes[i].self && !isnan(values[i][k])) {
                prometheus_sample(v->out, PEER[k].name, labels, 2, values[i][k]);
            }
        }
    }
}

/* ---- certificates, alarms ---- */

static void show_certificates(struct view *v)
{
    static const char AUTHORITY[] = "concordat_authority_expiry_time_seconds";
    const struct node *n = v->n;
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(n->ledger, &count);
    gauge(v, "concordat_certificate_expiry_time_seconds",
          "When this node's certificate expires, Unix time.", (double)n->certificate_not_after_s);
    prometheus_family(v->out, AUTHORITY, "gauge",
                      "When an institution's last CA expires, Unix time.");
    for (size_t i = 0; i < count && i < INSTITUTIONS_MAX; i++) {
        const struct label institution = {"institution", all[i].name};
        if (n->authority_ends_s[i] != 0 && n->authority_ends_s[i] != INT64_MAX) {
            prometheus_sample(v->out, AUTHORITY, &institution, 1, (double)n->authority_ends_s[i]);
        }
    }
}

/* Whether this is the first alarm of its kind about its node. Several nodes may report it. */
static bool is_first(const struct status_reply *s, size_t at)
{
    const struct alarm_status *a = &s->alarms[at];
    for (size_t i = 0; i < at; i++) {
        const struct alarm_status *b = &s->alarms[i];
        if (bytes_equal(a->code, b->code) && bytes_equal(a->institution, b->institution) &&
            bytes_equal(a->node, b->node)) {
            return false;
        }
    }
    return true;
}

/* Every kind of alarm has a series without a node, so that an alert on it can be seen to work. Each
 * node that it concerns gets a series with the value 1. */
static void show_alarms(struct view *v)
{
    static const char NAME[] = "concordat_alarm";
    const struct status_reply *s = &v->status;
    prometheus_family(v->out, NAME, "gauge",
                      "1 if the alarm is raised for that node, as in `concordat status`.");
    for (enum alarm_code code = 0; code < ALARM_COUNT; code++) {
        struct label labels[] = {{"alarm", bytes_text(alarm_name(code))},
                                 {"institution", bytes_text("")},
                                 {"node", bytes_text("")}};
        bool general = false;
        if (alarm_of_name(alarm_name(code)) != code) {
            continue; /* two rows may share a name */
        }
        for (size_t i = 0; i < s->alarm_count; i++) {
            bool it = bytes_equal(s->alarms[i].code, labels[0].value);
            general = general || (it && s->alarms[i].node.size == 0);
            if (it && s->alarms[i].node.size > 0 && is_first(s, i)) {
                const struct label about[] = {labels[0],
                                              {"institution", s->alarms[i].institution},
                                              {"node", s->alarms[i].node}};
                prometheus_sample(v->out, NAME, about, 3, 1);
            }
        }
        prometheus_sample(v->out, NAME, labels, 3, general);
    }
}

/* Exports the step that each expiry alarm has reached, so that each step raises a new alert. */
static void show_steps(struct view *v)
{
    static const char NAME[] = "concordat_alarm_step_days";
    prometheus_family(v->out, NAME, "gauge",
                      "Threshold in days that an expiry alarm has reached; 0: expired.");
    for (size_t i = 0; i < ALARMS_RAISED_MAX; i++) {
        const struct raised *r = &v->n->raised[i];
        const struct ledger_node *row = r->since_ns == 0 ? NULL : node_row(v->n, r->node);
        if (row != NULL && r->step != ALARM_NO_STEP) {
            const struct label about[] = {{"alarm", bytes_text(alarm_name(r->code))},
                                          {"institution", row->institution},
                                          {"node", row->name}};
            prometheus_sample(v->out, NAME, about, 3, r->step);
        }
    }
}

static void capacity_samples(struct view *v, const char *name, const struct ledger_capacity *all,
                             bool limits)
{
    for (const struct ledger_capacity *c = all; c < all + CAPACITY_KINDS; c++) {
        const struct label resource = {"resource", bytes_text(c->name)};
        if (c->limit > 0) {
            prometheus_sample(v->out, name, &resource, 1, (double)(limits ? c->limit : c->used));
        }
    }
}

static void show_capacity(struct view *v)
{
    struct ledger_capacity all[CAPACITY_KINDS];
    ledger_capacities(v->n->ledger, all);
    prometheus_family(v->out, "concordat_capacity_used", "gauge",
                      "Use of a limited resource, by the ledger or its fullest institution or "
                      "contract.");
    capacity_samples(v, "concordat_capacity_used", all, false);
    prometheus_family(v->out, "concordat_capacity_limit", "gauge",
                      "Limit of a resource at the ledger's feature level.");
    capacity_samples(v, "concordat_capacity_limit", all, true);
}

void metrics_write(struct node *n, struct buf *out)
{
    struct arena a;
    struct view v = {.n = n, .out = out};
    arena_init(&a, 1 << 20);
    status_make(n, &a, &v.status);
    consensus_status(n->consensus, &v.raft);
    logstore_stats(n->log, &v.log);
    show_identity(&v);
    show_ledger(&v);
    show_capacity(&v);
    show_raft(&v);
    show_requests(&v);
    show_machine(&v);
    show_peers(&v);
    show_certificates(&v);
    show_alarms(&v);
    show_steps(&v);
    show_process(&v);
    arena_done(&a);
}
