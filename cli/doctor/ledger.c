#include "cli/doctor/doctor.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/scoped.h"
#include "cli/common/current_level.h"
#include "cli/common/probe.h"
#include "cli/common/show.h"
#include "cli/doctor/alarm_groups.h"
#include "cli/governance/govern.h"
#include "clients/core/addresses.h"
#include "clients/core/node_table.h"
#include "input/json_access.h"
#include "proto/methods.h"
#include "proto/service.h"

#define CLOCK_SKEW_NS_MAX (INT64_C(2) * (int64_t)NS_PER_S)

struct node_answer {
    struct status_reply *status; /* NULL: none */
    int64_t clock_ahead_ns;      /* of this machine; 0 if it may be right */
};

static struct node_answer ask_node(struct doctor *d, const struct profile *p,
                                   const struct profile_node *node)
{
    const struct clock clock = clock_system();
    struct client_options options = diagnosis_client(p);
    struct node_answer answer = {0};
    struct client *client = NULL;
    struct errtext why;
    struct bytes reply;
    SCOPED(buf) empty = buf_empty(1);
    options.node = node->name;
    const int64_t before = (int64_t)clock_wall_ns(&clock);
    err e = client_open(&options, &client, &why);
    e = failed(e) ? e : client_ask(client, METHOD_STATUS, &empty, &d->arena, &reply, &why);
    const int64_t after = (int64_t)clock_wall_ns(&clock);
    e = failed(e) ? e : status_reply_decode(reply, &d->arena, &answer.status, &why);
    client_free(client);
    if (failed(e)) {
        diagnosis_add(doctor_part(d, "peers"), DIAGNOSIS_PROBLEM,
                      "start that node, and open its client port in the firewall",
                      "node %s does not answer at %s: %s", node->name, node->address, why.text);
        return (struct node_answer){0};
    }
    diagnosis_add(doctor_part(d, "peers"), DIAGNOSIS_OK, NULL, "node %s answers at %s", node->name,
                  node->address);
    const int64_t theirs = (int64_t)answer.status->clock_ns;
    answer.clock_ahead_ns = theirs < before ? before - theirs : theirs > after ? after - theirs : 0;
    return answer;
}

static void report_receipts(struct diagnosis ledger, const struct status_reply *r)
{
    if (r->cosigners < r->cosigners_needed) {
        diagnosis_add(ledger, DIAGNOSIS_PROBLEM,
                      "bring back the nodes that `concordat status` names",
                      "requests get no receipts: %u of %u institutions sign, and %u are needed",
                      r->cosigners, r->institutions, r->cosigners_needed);
        return;
    }
    const bool is_lower = r->receipt_failures_survived < r->failures_survived;
    diagnosis_add(ledger, is_lower ? DIAGNOSIS_OFF : DIAGNOSIS_OK,
                  is_lower ? "run a node for each institution, or remove those that have left"
                           : NULL,
                  "%u of %u institutions sign, and %u are needed; node failures survived: %u for "
                  "receipts, %u for commits",
                  r->cosigners, r->institutions, r->cosigners_needed, r->receipt_failures_survived,
                  r->failures_survived);
}

static json_t *report_alarm(struct doctor *d, const struct alarm_status *a)
{
    json_t *finding =
        diagnosis_add(doctor_part(d, "ledger"), DIAGNOSIS_PROBLEM, arena_text(&d->arena, a->remedy),
                      "%s: %s", arena_text(&d->arena, a->code), arena_text(&d->arena, a->text));
    json_object_update_new(finding,
                           json_pack("{s:o,s:o,s:o}", "alarm", show_text(a->code), "institution",
                                     show_text(a->institution), "node", show_text(a->node)));
    return finding;
}

/* Alarms that share a cause follow the one whose remedy covers them, and name it in `part_of`. */
static void report_alarms(struct doctor *d, const struct status_reply *r)
{
    for (size_t head = 0; head < r->alarm_count; head++) {
        if (alarm_group_head(r, head) != head) {
            continue;
        }
        (void)report_alarm(d, &r->alarms[head]);
        for (size_t i = 0; i < r->alarm_count; i++) {
            if (i != head && alarm_group_head(r, i) == head) {
                json_object_set_new(report_alarm(d, &r->alarms[i]), "part_of",
                                    show_text(r->alarms[head].code));
            }
        }
    }
}

static void report_index_builds(struct doctor *d, const struct status_reply *r)
{
    for (size_t i = 0; i < r->node_count; i++) {
        const struct node_status *n = &r->nodes[i];
        if (n->building_row_index) {
            diagnosis_add(doctor_part(d, "ledger"), DIAGNOSIS_OFF,
                          "wait; with millions of rows it takes a few minutes",
                          "node %s is building its row index, so its lists are slow",
                          arena_text(&d->arena, n->name));
        }
    }
}

static void report_status(struct doctor *d, const struct status_reply *r)
{
    const struct diagnosis ledger = doctor_part(d, "ledger");
    d->level = r->level == 0 ? 1 : r->level;
    if (r->health == HEALTH_NO_QUORUM) {
        diagnosis_add(ledger, DIAGNOSIS_PROBLEM,
                      "bring back the nodes that `concordat status` names",
                      "there is no quorum, so nothing can be committed");
    } else {
        diagnosis_add(ledger, DIAGNOSIS_OK, NULL, "%u of %u voters answer, and %u are needed",
                      r->voters_reachable, r->voters, r->quorum);
        report_receipts(ledger, r);
    }
    report_alarms(d, r);
    report_index_builds(d, r);
    if (!r->strict_reads) {
        diagnosis_add(ledger, DIAGNOSIS_OFF, "propose the setting strict_reads",
                      "officers read everything at their own node");
    }
    if (d->level < level_current()) {
        diagnosis_add(ledger, DIAGNOSIS_PROBLEM, "repeat `concordat upgrade raise`",
                      "offices can record nothing at feature level %u; they need level %u",
                      d->level, level_current());
    }
}

static void report_clock(struct doctor *d, int64_t ahead_ns)
{
    if (llabs(ahead_ns) <= CLOCK_SKEW_NS_MAX) {
        diagnosis_add(doctor_part(d, "clock"), DIAGNOSIS_OK, NULL,
                      "this machine's clock agrees with the nodes'");
        return;
    }
    diagnosis_add(doctor_part(d, "clock"), DIAGNOSIS_PROBLEM, "synchronize it (chrony, ntpd)",
                  "this machine's clock is %lld s %s most nodes'",
                  llabs(ahead_ns) / (long long)NS_PER_S, ahead_ns > 0 ? "ahead of" : "behind");
}

static int compare_offsets(const void *a, const void *b)
{
    const int64_t *x = a;
    const int64_t *y = b;
    return (*x > *y) - (*x < *y);
}

/* NULL unless the entry stands for a removed node. */
static const struct node_entry_shown *removed_row(const struct nodes_reply *table,
                                                  const struct profile_node *node)
{
    const struct node_entry_shown *row = node_table_find(table, node->name, node->address);
    return row != NULL && row->wish == NODE_WISH_REMOVED ? row : NULL;
}

static bool has_left(const struct institutions_reply *members, struct bytes name)
{
    for (size_t i = 0; i < members->institution_count; i++) {
        if (bytes_equal(members->institutions[i].name, name)) {
            return members->institutions[i].left_height != 0;
        }
    }
    return false;
}

/* Reports the removed nodes in the profile's file, and marks those among p->nodes. */
static void find_removed(struct doctor *d, const struct profile *p, bool ret[PROFILE_NODES_MAX])
{
    struct session probe;
    struct nodes_reply *table = NULL;
    struct institutions_reply *members = NULL;
    if (!probe_open(p, NULL, &probe)) {
        return;
    }
    if (!failed(node_table_ask(&probe, true, &table)) && !failed(govern_ask(&probe, &members))) {
        for (size_t i = 0; i < p->node_count; i++) {
            ret[i] = removed_row(table, &p->nodes[i]) != NULL;
        }
        for (size_t i = 0; i < p->written_count; i++) {
            const struct node_entry_shown *row = removed_row(table, &p->written[i]);
            if (row != NULL) {
                diagnosis_add(doctor_part(d, "peers"), DIAGNOSIS_SKIPPED,
                              "run `concordat node update-profile` for each profile, also the "
                              "gateway's; or run `concordat-configure`",
                              "node %s was removed%s, but %s still lists it%s", p->written[i].name,
                              has_left(members, row->institution) ? " and its institution has left"
                                                                  : "",
                              p->path, p->written[i].gateway == NULL ? "" : " and its gateway");
            }
        }
    }
    probe_close(&probe);
}

/* The nodes refuse a former institution in the handshake, so they cannot tell it the reason. */
static bool check_credential(struct doctor *d, const struct profile *p)
{
    const struct diagnosis credential = doctor_part(d, "profile");
    if (p->cert != NULL && !diagnosis_certificate(credential, p->cert, DIAGNOSIS_RENEW)) {
        return false;
    }
    const bool is_refused = diagnosis_credential(credential, p) == DIAGNOSIS_REFUSED;
    if (is_refused && d->is_removed) {
        json_set_text(json_array_get(d->findings, json_array_size(d->findings) - 1), "remedy",
                      "none if your institution has left the ledger, as its node "
                      "has; `concordat institution list` at a member shows that");
    }
    return !is_refused;
}

void doctor_check_ledger(struct doctor *d, const struct profile *p)
{
    bool is_removed[PROFILE_NODES_MAX] = {false};
    if (!check_credential(d, p)) {
        return;
    }
    find_removed(d, p, is_removed);
    const struct status_reply *best = NULL;
    int64_t offsets[PROFILE_NODES_MAX];
    size_t answers = 0;
    for (size_t i = 0; i < p->node_count; i++) {
        if (is_removed[i]) {
            continue;
        }
        const struct node_answer answer = ask_node(d, p, &p->nodes[i]);
        if (answer.status != NULL) {
            offsets[answers++] = answer.clock_ahead_ns;
            if (best == NULL || answer.status->health < best->health) {
                best = answer.status;
            }
        }
    }
    if (best != NULL) {
        qsort(offsets, answers, sizeof *offsets, compare_offsets);
        report_status(d, best);
        report_clock(d, offsets[answers / 2]);
    }
}
