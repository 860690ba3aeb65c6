/* concordat status: one screen about the nodes and the ledger, from any node that answers. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/hex.h"
#include "base/instance.h"
#include "base/lab.h"
#include "base/limits.h"
#include "cli/commands/cluster/status.h"
#include "cli/commands/cluster/status_installation.h"
#include "cli/commands/cluster/status_ledgers.h"
#include "cli/common/profile_options.h"
#include "cli/common/show.h"
#include "cli/doctor/alarm_groups.h"
#include "cli/doctor/gateway_survey.h"
#include "cli/doctor/instances.h"
#include "cli/doctor/verdict.h"
#include "clients/core/addresses.h"
#include "clients/core/client.h"
#include "clients/core/diagnosis.h"

enum { STATUS_WELL = 0, STATUS_DEGRADED = 1, STATUS_NO_QUORUM = 2, STATUS_ARENA = 16 << 20 };
#define STATUS_DEADLINE_NS (UINT64_C(4) * NS_PER_S)

static const struct option OPTIONS[] = {
    {"all", NULL, "show all ledgers of this server, or of this folder", false},
    {"node", "NAME", "query only this node; default: the first that responds", false},
    {"strict", NULL, "let the installation's verdict set the exit code", false},
    {"cluster-only", NULL, "ask no gateway, and give no verdict on the installation", false},
    {"history", NULL, "also show earlier elections, records and latencies", false},
    {NULL, NULL, NULL, false},
};

const char *status_role(enum node_role role)
{
    switch (role) {
    case NODE_ROLE_LEADER:
        return "leader";
    case NODE_ROLE_VOTER:
        return "voter";
    case NODE_ROLE_STANDBY:
        return "standby";
    case NODE_ROLE_CATCHING_UP:
        return "catching up";
    case NODE_ROLE_UNKNOWN:
        break;
    }
    return "unknown";
}

const char *status_health_name(enum health health)
{
    switch (health) {
    case HEALTH_GOOD:
        return "good";
    case HEALTH_DEGRADED:
        return "degraded";
    case HEALTH_NO_QUORUM:
        return "no quorum";
    case HEALTH_UNSPECIFIED:
        break;
    }
    return "unknown";
}

static int health_code(enum health health)
{
    switch (health) {
    case HEALTH_GOOD:
        return STATUS_WELL;
    case HEALTH_DEGRADED:
        return STATUS_DEGRADED;
    case HEALTH_NO_QUORUM:
    case HEALTH_UNSPECIFIED:
        break;
    }
    return STATUS_NO_QUORUM;
}

/* ---- JSON ---- */

static json_t *node_json(const struct node_status *n)
{
    json_t *j = json_pack(
        "{s:I,s:o,s:o,s:s,s:b,s:b,s:o,s:o,s:I,s:I,s:I,s:o,s:I,s:I}", "id", (json_int_t)n->id,
        "institution", show_text(n->institution), "name", show_text(n->name), "role",
        status_role(n->role), "self", n->self, "connected", n->connected, "peer_address",
        show_text(n->peer_address), "client_address", show_text(n->client_address), "term",
        (json_int_t)n->term, "height", (json_int_t)n->height, "lag", (json_int_t)n->lag,
        "software_version", show_text(n->software_version), "disk_free_bytes",
        (json_int_t)n->disk_free_bytes, "sync_p99_us", (json_int_t)n->sync_p99_us);
    json_object_set_new(j, "cosigned_size", json_integer((json_int_t)n->cosigned_size));
    json_object_set_new(j, "cosigned_ns", json_integer((json_int_t)n->cosigned_ns));
    json_object_set_new(j, "level_known",
                        n->level_known == 0 ? json_null() : json_integer(n->level_known));
    json_object_set_new(j, "building_row_index", json_boolean(n->building_row_index));
    json_object_set_new(j, "last_contact_ms",
                        n->has_last_contact ? json_integer((json_int_t)n->last_contact_ms)
                                            : json_null());
    json_object_set_new(j, "certificate_days_left",
                        n->has_certificate ? json_integer(n->certificate_days_left) : json_null());
    return j;
}

/* null: the node's release does not report it. */
static json_t *receipts_json(const struct status_reply *r)
{
    return r->cosigners_needed == 0
               ? json_null()
               : json_pack("{s:i,s:i,s:i,s:i}", "institutions", (int)r->institutions, "needed",
                           (int)r->cosigners_needed, "cosigners", (int)r->cosigners,
                           "failures_survived", (int)r->receipt_failures_survived);
}

/* The institutions that run a node, and so hold the data. */
static json_t *hosts_json(const struct status_reply *r)
{
    json_t *hosts = json_array();
    for (size_t i = 0; i < r->node_count; i++) {
        size_t first = 0;
        while (!bytes_equal(r->nodes[first].institution, r->nodes[i].institution)) {
            first++;
        }
        if (first == i) {
            json_array_append_new(hosts, show_text(r->nodes[i].institution));
        }
    }
    return hosts;
}

static bool is_voter(const struct node_status *n)
{
    return n->role == NODE_ROLE_LEADER || n->role == NODE_ROLE_VOTER;
}

/* The institution that runs more than half of the voters; empty: none does. */
static struct bytes most_voters(const struct status_reply *r)
{
    for (size_t i = 0; i < r->node_count; i++) {
        uint32_t voters = 0;
        for (size_t k = 0; k < r->node_count; k++) {
            voters += is_voter(&r->nodes[k]) &&
                      bytes_equal(r->nodes[k].institution, r->nodes[i].institution);
        }
        if (2 * voters > r->voters) {
            return r->nodes[i].institution;
        }
    }
    return bytes_text("");
}

static json_t *status_json(const struct status_reply *r)
{
    json_t *nodes = json_array();
    json_t *alarms = json_array();
    for (size_t i = 0; i < r->node_count; i++) {
        json_array_append_new(nodes, node_json(&r->nodes[i]));
    }
    for (size_t i = 0; i < r->alarm_count; i++) {
        const struct alarm_status *a = &r->alarms[i];
        json_array_append_new(alarms,
                              json_pack("{s:o,s:o,s:o,s:o,s:o,s:o}", "code", show_text(a->code),
                                        "text", show_text(a->text), "remedy", show_text(a->remedy),
                                        "institution", show_text(a->institution), "node",
                                        show_text(a->node), "since", show_time_json(a->since_ns)));
    }
    json_t *j = show_at(&r->at);
    json_t *rest = json_pack(
        "{s:s,s:o,s:o,s:o,s:i,s:i,s:i,s:i,s:I,s:I}", "health", status_health_name(r->health),
        "ledger_id", show_hex(bytes_of(r->ledger_id, 32)), "origin", show_text(r->origin), "zone",
        show_text(r->zone), "voters", (int)r->voters, "quorum", (int)r->quorum, "voters_reachable",
        (int)r->voters_reachable, "failures_survived", (int)r->failures_survived, "leader_id",
        (json_int_t)r->leader_id, "term", (json_int_t)r->term);
    json_object_update(j, rest);
    json_decref(rest);
    json_object_set_new(j, "receipts", receipts_json(r));
    json_object_set_new(j, "hosts", hosts_json(r));
    json_object_set_new(j, "most_voters",
                        most_voters(r).size == 0 ? json_null() : show_text(most_voters(r)));
    json_object_set_new(j, "nodes", nodes);
    json_object_set_new(j, "alarms", alarms);
    json_object_set_new(j, "pending", show_pending(r->pending, r->pending_count));
    json_object_set_new(j, "clock", show_time_json(r->clock_ns));
    json_object_set_new(j, "uptime_ms", json_integer((json_int_t)r->uptime_ms));
    json_object_set_new(j, "draining", json_boolean(r->draining));
    json_object_set_new(j, "epoch", json_integer(r->epoch == 0 ? 1 : (json_int_t)r->epoch));
    json_object_set_new(j, "epoch_size", json_integer((json_int_t)r->epoch_size));
    json_object_set_new(j, "level", json_integer(r->level == 0 ? 1 : r->level));
    json_object_set_new(j, "draft", json_boolean(r->draft));
    json_object_set_new(j, "closed_books", json_boolean(r->closed_books));
    json_object_set_new(j, "strict_reads", json_boolean(r->strict_reads));
    json_object_set_new(j, "void_blocks", json_integer((json_int_t)r->void_blocks));
    json_object_set_new(j, "backup",
                        r->backup_proved_ns == 0
                            ? json_null()
                            : json_pack("{s:o,s:I}", "proved", show_time_json(r->backup_proved_ns),
                                        "records", (json_int_t)r->backup_records));
    json_object_set_new(
        j, "scrub",
        json_pack("{s:o,s:I,s:I,s:b}", "last",
                  r->scrub_last_ns == 0 ? json_null() : show_time_json(r->scrub_last_ns), "bytes",
                  (json_int_t)r->scrub_bytes, "findings", (json_int_t)r->scrub_findings, "running",
                  (int)r->scrub_running));
    json_object_set_new(j, "pace",
                        json_pack("{s:I,s:I,s:I,s:I}", "stall_us", (json_int_t)r->stall_us,
                                  "stall_worst_us", (json_int_t)r->stall_worst_us,
                                  "heartbeat_late_us", (json_int_t)r->heartbeat_late_us,
                                  "heartbeat_late_worst_us",
                                  (json_int_t)r->heartbeat_late_worst_us));
    return j;
}

/* ---- a table ---- */

static const char *contact(const struct node_status *n, char text[32])
{
    if (n->self) {
        return "answers";
    }
    if (!n->has_last_contact) {
        return "none";
    }
    if (n->last_contact_ms < 10000) {
        snprintf(text, 32, "%llu ms", (unsigned long long)n->last_contact_ms);
    } else {
        snprintf(text, 32, "%llu s", (unsigned long long)(n->last_contact_ms / 1000));
    }
    return text;
}

static void print_node(const struct node_status *n)
{
    char seen[32];
    char cert[32] = "-";
    char disk[32] = "-";
    char sync[32] = "-";
    if (n->has_certificate) {
        snprintf(cert, sizeof cert, "%lld d", (long long)n->certificate_days_left);
    }
    if (n->disk_free_bytes > 0) {
        snprintf(disk, sizeof disk, "%llu GiB", (unsigned long long)(n->disk_free_bytes >> 30));
    }
    if (n->sync_p99_us > 0) {
        snprintf(sync, sizeof sync, "%llu.%llu ms", (unsigned long long)(n->sync_p99_us / 1000),
                 (unsigned long long)(n->sync_p99_us % 1000 / 100));
    }
    printf("%-14.*s %-14.*s %-12s %5llu %8llu %6llu %8llu  %-9s %8s %9s %7s  %.*s\n",
           (int)n->institution.size, (const char *)n->institution.data, (int)n->name.size,
           (const char *)n->name.data, status_role(n->role), (unsigned long long)n->term,
           (unsigned long long)n->height, (unsigned long long)n->lag,
           (unsigned long long)n->cosigned_size, contact(n, seen), disk, sync, cert,
           (int)n->software_version.size, (const char *)n->software_version.data);
}

/* Only if some member is none. */
static void print_hosts(const struct status_reply *r)
{
    json_t *hosts = hosts_json(r);
    if (json_array_size(hosts) < r->institutions) {
        for (size_t i = 0; i < json_array_size(hosts); i++) {
            printf("%s%s", i == 0 ? "hosts      " : ", ",
                   json_string_value(json_array_get(hosts, i)));
        }
        printf(": only these of the %u institutions hold the data\n", r->institutions);
    }
    json_decref(hosts);
}

static void print_index_builds(const struct status_reply *r)
{
    for (size_t i = 0; i < r->node_count; i++) {
        const struct node_status *n = &r->nodes[i];
        if (n->building_row_index) {
            printf("index      %.*s is building its row index; until then its lists are slow\n",
                   (int)n->name.size, (const char *)n->name.data);
        }
    }
}

static void print_margins(const struct status_reply *r)
{
    const struct bytes alone = most_voters(r);
    print_hosts(r);
    if (alone.size > 0) {
        printf("WARNING    %.*s runs most voters, and can commit what no other institution has "
               "stored;\n           add a voter of another institution\n",
               (int)alone.size, (const char *)alone.data);
    }
    printf("quorum     %u of %u voters answer, %u needed; survives %u more failure%s\n",
           r->voters_reachable, r->voters, r->quorum, r->failures_survived,
           r->failures_survived == 1 ? "" : "s");
    if (r->cosigners_needed > 0) {
        printf("receipts   %u of %u institutions sign, %u needed; ", r->cosigners, r->institutions,
               r->cosigners_needed);
        if (r->cosigners < r->cosigners_needed || r->health == HEALTH_NO_QUORUM) {
            puts("new requests get none");
        } else if (r->receipt_failures_survived == 0) {
            puts("the next failure can stop them");
        } else {
            printf("%u more node%s may fail\n", r->receipt_failures_survived,
                   r->receipt_failures_survived == 1 ? "" : "s");
        }
    }
    putchar('\n');
}

static void print_alarm(const char *prefix, const struct alarm_status *a)
{
    printf("%s%.*s: %.*s\n", prefix, (int)a->code.size, (const char *)a->code.data,
           (int)a->text.size, (const char *)a->text.data);
}

static void print_finding(const struct status_reply *r, size_t head)
{
    const struct bytes remedy = r->alarms[head].remedy;
    print_alarm("! ", &r->alarms[head]);
    for (size_t i = 0; i < r->alarm_count; i++) {
        if (i != head && alarm_group_head(r, i) == head) {
            print_alarm("    with ", &r->alarms[i]);
        }
    }
    printf("    remedy: %.*s\n", (int)remedy.size, (const char *)remedy.data);
}

static void print_status(const struct status_reply *r)
{
    char time[SHOW_TIME_SIZE];
    char digest[65];
    show_time(r->at.time_ns, time);
    hex_encode(bytes_of(r->at.digest, 32), digest);
    printf("ledger     %.*s, %s\n", (int)r->origin.size, (const char *)r->origin.data,
           status_health_name(r->health));
    printf("state      height %llu, %llu records, last block %s\n",
           (unsigned long long)r->at.height, (unsigned long long)r->at.size, time);
    printf("digest     %s\n", digest);
    if (r->epoch > 1) {
        printf("epoch      %u: recovered with %llu records\n", r->epoch,
               (unsigned long long)r->epoch_size);
    }
    if (r->level > 1) {
        printf("level      %u%s\n", r->level,
               r->draft ? ", as a draft: later releases may refuse this ledger" : "");
    }
    printf("access     %s\n",
           r->closed_books ? "controlled: a client reads what concerns its institution's parties"
                           : "open: every client of the ledger reads everything");
    if (r->level >= 3) {
        printf("reads      %s\n",
               r->strict_reads ? "strict: a credential reads only as the parties that it was given"
                               : "strict reads are off (ledger setting strict_reads)");
    }
    if (r->void_blocks > 0) {
        printf("void       %llu committed entr%s no block (see docs/reference/alarms.md)\n",
               (unsigned long long)r->void_blocks, r->void_blocks == 1 ? "y was" : "ies were");
    }
    if (r->backup_proved_ns != 0) {
        show_time(r->backup_proved_ns, time);
        printf("backup     of the node asked: verified, as of %s, %llu records\n", time,
               (unsigned long long)r->backup_records);
    }
    if (r->scrub_last_ns != 0) {
        show_time(r->scrub_last_ns, time);
        printf("scrub      of the node asked: %s, %llu MiB, %llu damaged place%s\n", time,
               (unsigned long long)(r->scrub_bytes >> 20), (unsigned long long)r->scrub_findings,
               r->scrub_findings == 1 ? "" : "s");
    }
    printf("latency    of the node asked, last minute: heartbeats at most %llu ms late, event loop "
           "stalled %llu ms\n",
           (unsigned long long)r->heartbeat_late_us / 1000, (unsigned long long)r->stall_us / 1000);
    status_print_recent(r);
    print_index_builds(r);
    print_margins(r);
    printf("%-14s %-14s %-12s %5s %8s %6s %8s  %-9s %8s %9s %7s  %s\n", "INSTITUTION", "NODE",
           "ROLE", "TERM", "HEIGHT", "LAG", "COSIGNED", "CONTACT", "DISK", "SYNC P99", "CERT",
           "VERSION");
    for (size_t i = 0; i < r->node_count; i++) {
        print_node(&r->nodes[i]);
    }
    for (size_t i = 0; i < r->pending_count; i++) {
        const struct pending_change *p = &r->pending[i];
        printf("%s> node %llu (%.*s): %.*s\n", i == 0 ? "\n" : "", (unsigned long long)p->node,
               (int)p->what.size, (const char *)p->what.data, (int)p->why.size,
               (const char *)p->why.data);
    }
    if (r->alarm_count > 0) {
        putchar('\n');
    }
    for (size_t i = 0; i < r->alarm_count; i++) {
        if (alarm_group_head(r, i) == i) {
            print_finding(r, i);
        }
    }
}

/* ---- asking ---- */

static bool better(const struct status_reply *a, const struct status_reply *b)
{
    return b == NULL || a->health < b->health;
}

/* The first answer counts, unless that node is cut off: then another one may know better. */
static err ask(const struct profile *p, const char *only, struct status_request request,
               struct arena *a, struct status_reply **ret, struct errtext *reterr)
{
    struct buf message;
    struct status_reply *best = NULL;
    struct errtext refusal = {""};
    err e = err_ok();
    buf_init(&message, 64);
    status_request_encode(&request, &message);
    for (size_t i = 0; i < p->node_count && (best == NULL || best->health == HEALTH_NO_QUORUM);
         i++) {
        struct client *c = NULL;
        struct bytes answer;
        struct status_reply *r = NULL;
        struct client_options o = {.profile = p,
                                   .node = p->nodes[i].name,
                                   .once = true,
                                   .any_name = only == NULL,
                                   .deadline_ns = STATUS_DEADLINE_NS};
        if (only != NULL && strcmp(only, p->nodes[i].name) != 0) {
            continue;
        }
        e = client_open(&o, &c, reterr);
        if (!failed(e)) {
            e = client_ask(c, METHOD_STATUS, &message, a, &answer, reterr);
        }
        if (!failed(e)) {
            e = status_reply_decode(answer, a, &r, reterr);
        }
        if (!failed(e) && better(r, best)) {
            best = r;
            addresses_learn_from(p, c);
        }
        if (err_is(e, ERR_DENIED)) {
            refusal = *reterr;
        }
        client_free(c);
    }
    buf_done(&message);
    *ret = best;
    if (best == NULL && refusal.text[0] != '\0') { /* it says more than a node that is down */
        return err_fail(reterr, ERR_DENIED, "%s", refusal.text);
    }
    return best == NULL ? e : err_ok();
}

err status_ask(const struct profile *p, const char *only, struct arena *a,
               struct status_reply **ret, struct errtext *reterr)
{
    return ask(p, only, (struct status_request){0}, a, ret, reterr);
}

/* Nodes raise alarms only for their own certificates. */
static void warn_of_expiry(const struct profile *p)
{
    const struct diagnosis d = {json_array(), "profile"};
    if (p->cert != NULL) {
        (void)diagnosis_certificate(d, p->cert, DIAGNOSIS_RENEW);
    }
    struct arena a;
    arena_init(&a, STATUS_ARENA);
    instance_adapt_remedies(&a, d.findings, instance_of_profile(&a, p->path));
    arena_done(&a);
    const json_t *finding = json_array_get(d.findings, 0);
    if (diagnosis_is(finding, DIAGNOSIS_PROBLEM) && json_object_get(finding, "expires") != NULL) {
        report_warning("%s; %s", diagnosis_text(finding, "text"),
                       diagnosis_text(finding, "remedy"));
    }
    json_decref(d.findings);
}

static void adapt_remedies(struct arena *a, const struct profile *p, struct status_reply *r,
                           json_t *installation)
{
    const char *instance = instance_of_profile(a, p->path);
    const bool is_lab = lab_is_origin(r->origin);
    json_t *findings = json_object_get(installation, "findings");
    for (size_t i = 0; i < r->alarm_count; i++) {
        struct alarm_status *alarm = &r->alarms[i];
        const char *remedy = arena_text(a, alarm->remedy);
        if (is_lab) {
            alarm->remedy = bytes_text(lab_remedy(a, remedy, arena_text(a, alarm->node), p->path));
        } else {
            alarm->remedy = bytes_text(instance_remedy(a, remedy, instance));
        }
    }
    if (is_lab) {
        verdict_adapt_to_lab(a, findings, p->path);
    } else {
        instance_adapt_remedies(a, findings, instance);
    }
}

/* `gateways` is NULL if the installation is left out. Only the table is printed here. */
static void show(const struct given *g, const struct profile *p, struct status_reply *r,
                 json_t *gateways, struct arena *a, struct ledger_report *ret)
{
    enum health verdict = r->health;
    json_t *installation = gateways == NULL ? NULL : status_installation(p, r, gateways, &verdict);
    adapt_remedies(a, p, r, installation);
    if (g->json) {
        json_t *status = status_json(r);
        status_add_recent(status, r, given_has(g, "history"));
        json_object_set(status, "installation", installation != NULL ? installation : json_null());
        ret->json = status;
    } else {
        show_plain_output();
        print_status(r);
        if (given_has(g, "history")) {
            status_print_history(r);
        }
        if (installation != NULL) {
            status_print_installation(installation);
        }
    }
    json_decref(installation);
    ret->health = given_has(g, "strict") ? verdict : r->health;
    ret->code = health_code(ret->health);
}

static void ask_and_show(const struct given *g, const struct profile *p, const char *only,
                         struct ledger_report *ret)
{
    const bool whole = given_has(g, "strict") || (only == NULL && !given_has(g, "cluster-only"));
    struct gateway_survey survey;
    struct status_reply *r = NULL;
    struct arena a;
    arena_init(&a, STATUS_ARENA);
    if (whole) {
        gateway_survey_start(p, &survey);
    }
    *ret = (struct ledger_report){.code = EXIT_UNKNOWN};
    ret->error = ask(p, only, (struct status_request){given_has(g, "history")}, &a, &r, &ret->why);
    json_t *gateways = whole ? gateway_survey_finish(&survey) : NULL;
    if (!failed(ret->error)) {
        show(g, p, r, gateways, &a, ret);
    }
    json_decref(gateways);
    arena_done(&a);
}

static void report_one_of_several(const struct given *g, struct profile *p,
                                  struct ledger_report *ret)
{
    warn_of_expiry(p);
    addresses_find(p, NULL);
    ask_and_show(g, p, NULL, ret);
}

static int show_only_ledger(const struct given *g, const struct profile *p, const char *only)
{
    struct ledger_report report;
    ask_and_show(g, p, only, &report);
    if (report.json != NULL) {
        show_json_line(report.json);
    }
    return failed(report.error) ? complain_err(report.error, &report.why) : report.code;
}

static int run(const struct given *g)
{
    struct errtext why;
    struct profile p;
    const char *only = given_value(g, "node");
    bool known = only == NULL;
    if (given_has(g, "strict") && given_has(g, "cluster-only")) {
        return complain(EXIT_USAGE, "--strict needs the installation; leave out --cluster-only");
    }
    if (given_has(g, "all") || g->argument_count > 0) {
        return status_of_ledgers(g, report_one_of_several);
    }
    err e = profile_load(g, &p, &why);
    if (failed(e)) {
        return complain(EXIT_UNKNOWN, "%s", why.text); /* 2 would mean that there is no quorum */
    }
    warn_of_expiry(&p);
    addresses_find(&p, only);
    for (size_t i = 0; i < p.node_count && !known; i++) {
        known = strcmp(p.nodes[i].name, only) == 0;
    }
    const int code = known ? show_only_ledger(g, &p, only)
                           : complain(EXIT_USAGE, "%s: no node is called '%s'", p.path, only);
    profile_done(&p);
    return code;
}

const struct command STATUS = {
    "status",
    "[FOLDER...]",
    0,
    ARGUMENTS_MAX,
    "Show the leader, quorum, replication lag and alarms\n\n"
    "Works with any reachable node, even without a quorum. Exit codes: 0 healthy, 1\n"
    "degraded, 2 no quorum (or usage error), 3 no node reachable, or no profile.\n\n"
    "It ends with a verdict on the installation, which also counts the profile's\n"
    "gateways, backups and mail. That changes the exit code only with --strict.\n"
    "--node implies --cluster-only, unless --strict is given.\n\n"
    "With FOLDERs or their profiles, it shows each ledger and exits with the worst\n"
    "code. --all takes the ledgers that are installed on this server; elsewhere, each\n"
    "subfolder with a profile.json.",
    OPTIONS,
    "  concordat status\n"
    "  concordat status --strict\n"
    "  concordat status founding care energy\n"
    "  concordat status --node ville --json\n",
    run};
