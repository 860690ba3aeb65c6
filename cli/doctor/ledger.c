#include "cli/doctor/doctor.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "clients/core/addresses.h"
#include "proto/methods.h"
#include "proto/service.h"

enum { KEY_PURPOSES_LEVEL = 4 };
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
    struct buf empty;
    options.node = node->name;
    buf_init(&empty, 1);
    const int64_t before = (int64_t)clock_wall_ns(&clock);
    err e = client_open(&options, &client, &why);
    e = failed(e) ? e : client_ask(client, METHOD_STATUS, &empty, &d->arena, &reply, &why);
    const int64_t after = (int64_t)clock_wall_ns(&clock);
    e = failed(e) ? e : status_reply_decode(reply, &d->arena, &answer.status, &why);
    client_free(client);
    buf_done(&empty);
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
    }
    for (size_t i = 0; i < r->alarm_count; i++) {
        const struct alarm_status *a = &r->alarms[i];
        diagnosis_add(ledger, DIAGNOSIS_PROBLEM, arena_text(&d->arena, a->remedy), "%s: %s",
                      arena_text(&d->arena, a->code), arena_text(&d->arena, a->text));
    }
    if (!r->strict_reads) {
        diagnosis_add(ledger, DIAGNOSIS_OFF,
                      "propose the setting strict_reads, from feature level 3",
                      "officers read everything at their own node");
    }
    if (d->level < KEY_PURPOSES_LEVEL) {
        diagnosis_add(ledger, DIAGNOSIS_OFF, "raise the ledger to feature level 4",
                      "invitations do not expire at feature level %u", d->level);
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

void doctor_check_ledger(struct doctor *d, const struct profile *p)
{
    const struct diagnosis credential = doctor_part(d, "profile");
    if ((p->cert != NULL && !diagnosis_certificate(credential, p->cert, DIAGNOSIS_RENEW)) ||
        diagnosis_credential(credential, p) == DIAGNOSIS_REFUSED) {
        return;
    }
    const struct status_reply *best = NULL;
    int64_t offsets[PROFILE_NODES_MAX];
    size_t answers = 0;
    for (size_t i = 0; i < p->node_count; i++) {
        const struct node_answer answer = ask_node(d, p, &p->nodes[i]);
        if (answer.status != NULL) {
            offsets[answers++] = answer.clock_ahead_ns;
            best = best == NULL || answer.status->health < best->health ? answer.status : best;
        }
    }
    if (best != NULL) {
        qsort(offsets, answers, sizeof *offsets, compare_offsets);
        report_status(d, best);
        report_clock(d, offsets[answers / 2]);
    }
}
