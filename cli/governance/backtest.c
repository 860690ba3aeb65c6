#include "cli/governance/backtest.h"

#include <stdio.h>

#include "cli/common/pipeline.h"
#include "cli/common/show.h"

#define TRIAL_DEADLINE_NS (UINT64_C(600) * NS_PER_S)

/* A client of its own: it waits as long as the node gives signs of life. */
err backtest_ask(struct session *s, uint64_t number, struct bytes month, struct bytes loss,
                 struct trial_reply **ret)
{
    const struct trial_request q = {.number = number, .month = month, .loss = loss};
    const struct client_options o = {.profile = &s->profile,
                                     .node = given_value(s->given, "node"),
                                     .deadline_ns = TRIAL_DEADLINE_NS,
                                     .silence_ns = SENDING_SILENCE_MIN_NS};
    struct client *c = NULL;
    struct bytes answer;
    TRY(client_open(&o, &c, &s->why));
    trial_request_encode(&q, &s->request);
    err e = client_ask(c, METHOD_TRIAL, &s->request, &s->arena, &answer, &s->why);
    buf_clear(&s->request);
    client_free(c);
    TRY(e);
    return trial_reply_decode(answer, &s->arena, ret, &s->why);
}

json_t *backtest_json(const struct trial_reply *r)
{
    json_t *groups = json_array();
    for (size_t i = 0; i < r->group_count; i++) {
        const struct trial_group *g = &r->groups[i];
        json_t *parts = json_array();
        for (size_t k = 0; k < g->part_count; k++) {
            const struct trial_part *p = &g->parts[k];
            json_array_append_new(
                parts, json_pack("{s:I,s:o,s:I}", "accounts", (json_int_t)p->accounts, "average",
                                 show_text(p->average), "quanta", (json_int_t)p->quanta));
        }
        json_array_append_new(
            groups, json_pack("{s:o,s:o,s:I,s:o,s:I,s:o,s:o}", "family", show_text(g->family),
                              "institution",
                              g->institution.size == 0 ? json_null() : show_text(g->institution),
                              "accounts", (json_int_t)g->accounts, "total", show_text(g->total),
                              "quanta", (json_int_t)g->quanta, "losing",
                              g->has_losing ? json_integer((json_int_t)g->losing) : json_null(),
                              "parts", parts));
    }
    return json_pack("{s:o,s:o,s:o,s:I}", "at", show_at(&r->at), "month", show_text(r->month),
                     "groups", groups, "hidden", (json_int_t)r->hidden);
}

/* How many lose, if that says nothing of a few. */
static void print_losing(const struct trial_group *g, struct bytes loss, const struct reader *r)
{
    const char *losing =
        g->has_losing ? reader_number(r, g->losing) : words_text(r->language, WORD_UNTOLD);
    printf("    %s\n", loss.size == 0 ? TOLD(r, WORD_LOSE, losing)
                                      : TOLD(r, WORD_LOSE_MORE, reader_amount(r, loss), losing));
}

void backtest_print(const struct trial_reply *t, struct bytes loss, const struct reader *r)
{
    printf("\n%s\n", TOLD(r, WORD_TRIED, reader_month(r, t->month)));
    for (size_t i = 0; i < t->group_count; i++) {
        const struct trial_group *g = &t->groups[i];
        const char *accounts = reader_number(r, g->accounts);
        const char *family = arena_text(r->arena, g->family);
        const char *total = reader_amount(r, g->total);
        printf("\n  %s\n", g->institution.size == 0
                               ? TOLD(r, WORD_GROUP, accounts, family, total)
                               : TOLD(r, WORD_GROUP_OF, accounts, family,
                                      arena_text(r->arena, g->institution), total));
        print_losing(g, loss, r);
        for (size_t k = 0; k < g->part_count; k++) {
            printf("    %s\n", TOLD(r, WORD_AVERAGE, reader_number(r, g->parts[k].accounts),
                                    reader_amount(r, g->parts[k].average)));
        }
    }
    if (t->hidden > 0) {
        printf("\n  %s\n", TOLD(r, WORD_HIDDEN, reader_number(r, t->hidden)));
    }
}
