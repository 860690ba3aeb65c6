#include "apps/common/bank/statements/bank_mentions.h"

#include <ctype.h>

#include "apps/formats/bank/match_payer.h"
#include "apps/formats/bank/returns.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

enum { EARLY_DAYS = 31 }; /* a bank may book a batch before its due date */
#define INDEX_ARENA ((size_t)2 << 30)

void bank_mentions_init(struct bank_mentions *ret, const struct match *m, const struct camt *c)
{
    *ret = (struct bank_mentions){.match = m, .camt = c};
}

/* Walks the payments of the lines that are not assigned yet. It starts all zero. */
struct walk {
    size_t account, line, payment;
};

static const struct camt_payment *next_payment(const struct match *m, struct walk *w)
{
    for (; w->account < m->account_count; w->account++, w->line = 0) {
        const struct line_list lines = m->accounts[w->account]->lines;
        for (; w->line < lines.count; w->line++, w->payment = 0) {
            const struct bank_line *line = lines.at[w->line];
            if ((line->rest != 0 || line->is_mixed) && w->payment < line->details.count) {
                return &line->details.payments[w->payment++];
            }
        }
    }
    return NULL;
}

static err take_batch(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct bank_mentions *mentions = ctx;
    int32_t *due = arena_new(&b->arena, 1, sizeof *due);
    if (rules_day_parse(session_text(json_get_text_or_null(row, "due")), due)) {
        (void)map_put(&mentions->batches, session_text(json_string_value(json_array_get(key, 0))),
                      due);
        if (*due > mentions->last_due) {
            mentions->last_due = *due;
        }
    }
    return err_ok();
}

err bank_mentions_add_batches(struct bank_mentions *mentions, struct bank_tables *b)
{
    return bank_tables_each_row(b, "bank_batch", take_batch, mentions);
}

/* Banks may give an id back in another letter case. */
static const int32_t *find_batch(const struct bank_mentions *mentions, struct bytes name)
{
    char capitals[SEPA_ID_SIZE];
    const int32_t *due = map_get(&mentions->batches, name);
    if (due != NULL || name.size > sizeof capitals) {
        return due;
    }
    for (size_t i = 0; i < name.size; i++) {
        capitals[i] = (char)toupper(name.data[i]);
    }
    return map_get(&mentions->batches, bytes_of(capitals, name.size));
}

/* The due date of the batch NAME, or of the order NAME-NUMBER; INT32_MAX if there is none. */
static int32_t due_of(const struct bank_mentions *mentions, struct bytes id)
{
    const int32_t *due = find_batch(mentions, id);
    while (id.size > 0 && isdigit(id.data[id.size - 1])) {
        id.size--;
    }
    if (due == NULL && id.size > 0 && id.data[id.size - 1] == '-') {
        due = find_batch(mentions, bytes_of(id.data, id.size - 1));
    }
    return due == NULL ? INT32_MAX : *due;
}

static int32_t earlier(int32_t a, int32_t b)
{
    return a < b ? a : b;
}

static int32_t earliest_due(const struct bank_mentions *mentions, const struct camt_payment *p)
{
    int32_t due = earlier(
        due_of(mentions, bytes_text(p->end_to_end)),
        earlier(due_of(mentions, bytes_text(p->batch)), due_of(mentions, bytes_text(p->message))));
    for (const char *at = p->text; *at != '\0'; at += *at != '\0') {
        const struct bytes word = bytes_of(at, strcspn(at, " /+:,;"));
        due = earlier(due, due_of(mentions, word));
        at += word.size;
    }
    return due;
}

int32_t bank_mentions_window_start(const struct bank_mentions *mentions)
{
    const struct match *m = mentions->match;
    const struct camt *c = mentions->camt;
    const int32_t first = m->lines_since < CIVIL_DAY_MAX ? m->lines_since : mentions->last_due;
    struct walk walk = {0};
    int32_t due = INT32_MAX;
    for (size_t i = 0; i < c->status_count; i++) {
        due = earlier(due, due_of(mentions, bytes_text(c->statuses[i].id)));
    }
    for (const struct camt_payment *p; (p = next_payment(m, &walk)) != NULL;) {
        const int32_t named = earliest_due(mentions, p);
        const bool any_order = named == INT32_MAX && return_is_claimed(p);
        due = earlier(due, any_order ? 0 : named);
    }
    for (size_t i = 0; i < m->word_count; i++) {
        due = earlier(due, due_of(mentions, session_text(m->words[i].to)));
    }
    const int32_t start = earlier(first - BANK_WINDOW_DAYS, due - EARLY_DAYS);
    return start > 0 ? start : 0;
}

static bool is_transfer(const struct bank_mentions *mentions, const struct camt_payment *p)
{
    return p->cents > 0 && !p->ordered && p->mandate[0] == '\0' && !p->returned &&
           due_of(mentions, bytes_text(p->end_to_end)) == INT32_MAX;
}

struct bank_transfers bank_mentions_transfers(const struct bank_mentions *mentions,
                                              struct match_contract *contracts, size_t count)
{
    struct walk walk = {0};
    struct bank_transfers found = {false, false};
    struct match trial = {.contracts = contracts, .contract_count = count};
    arena_init(&trial.arena, INDEX_ARENA);
    for (const struct camt_payment *p; (p = next_payment(mentions->match, &walk)) != NULL;) {
        if (!is_transfer(mentions, p) || found.has_unknown_number) {
            continue;
        }
        if (!found.any) {
            match_payer_index(&trial);
        }
        found.any = true;
        found.has_unknown_number = match_payer_has_unknown_number(&trial, p);
    }
    if (found.any) {
        match_payer_done(&trial);
    }
    arena_done(&trial.arena);
    return found;
}

void bank_mentions_done(struct bank_mentions *mentions)
{
    map_done(&mentions->batches);
}
