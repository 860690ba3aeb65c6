#include "server/service/row_search.h"

#include <string.h>

#include "rules/access/subjects.h"

err row_search_take(struct row_search *s, const struct rows_request *q, struct ledger_place place,
                    struct errtext *reterr)
{
    if (q->where_count > ROW_CONDITIONS_MAX) {
        return err_fail(reterr, ERR_INVALID, "where: at most %d conditions", ROW_CONDITIONS_MAX);
    }
    const bool narrowed = q->key_count + q->from_place.size + q->through_place.size +
                                  q->before_place.size + q->page_token.size >
                              0 ||
                          (q->place.size > 0 && memchr(q->place.data, '[', q->place.size) != NULL);
    if (q->sum.size > 0 && narrowed) {
        return err_fail(reterr, ERR_INVALID, "sum: name a table without keys, range or token");
    }
    *s = (struct row_search){.filter = {.count = q->where_count, .sum = q->sum}, .place = place};
    for (size_t i = 0; i < q->where_count; i++) {
        const struct condition *c = &q->where[i];
        s->filter.conditions[i] = (struct row_condition){.field = c->field,
                                                         .test = (enum row_test)c->test,
                                                         .texts = c->values,
                                                         .count = c->value_count};
    }
    return err_ok();
}

bool row_search_is_used(const struct row_search *s)
{
    return s->filter.count > 0 || s->filter.sum.size > 0;
}

err row_search_resume(struct row_search *s, const struct ledger *l, struct errtext *reterr)
{
    struct ledger_contract contract;
    struct buf prefix;
    if (!row_search_is_used(s)) {
        return err_ok();
    }
    if (!ledger_contract_find(l, s->place.contract, 0, &contract)) {
        const int size = (int)(s->place.contract.size < 64 ? s->place.contract.size : 64);
        return err_fail(reterr, ERR_NOT_FOUND, "contract: '%.*s' is not known", size,
                        (const char *)s->place.contract.data);
    }
    s->program = contract.program;
    buf_init(&prefix, ROW_BYTES_MAX);
    const err e = rules_row_prefix(s->program, s->place.place, &prefix, &s->table, reterr);
    buf_done(&prefix);
    return e;
}

/* The index holds texts as JSON writes them. */
static bool is_indexed(const struct row_condition *c)
{
    for (size_t i = 0; i < c->count; i++) {
        const struct bytes text = c->texts[i];
        for (size_t k = 0; k < text.size; k++) {
            if (text.data[k] < ' ' || text.data[k] >= 0x7f ||
                strchr("\"\\", text.data[k]) != NULL) {
                return false;
            }
        }
    }
    return c->selectivity != ROW_NO_TEXT;
}

err row_search_begin(struct row_search *s, const struct ledger *l, struct arena *a,
                     struct errtext *reterr)
{
    TRY(row_search_resume(s, l, reterr));
    if (!row_search_is_used(s)) {
        return err_ok();
    }
    TRY(row_filter_compile(&s->filter, s->program, s->table, a, reterr));
    for (size_t i = 0; i < s->filter.count; i++) {
        const struct row_condition *c = &s->filter.conditions[i];
        if (is_indexed(c) && (s->indexed == NULL || c->selectivity > s->indexed->selectivity)) {
            s->indexed = c;
        }
    }
    return err_ok();
}

bool row_search_matches(const struct row_search *s, struct bytes key, struct bytes row)
{
    return s->filter.count == 0 || row_filter_holds(&s->filter, s->program, s->table, key, row);
}

static struct bytes table_prefix(const struct row_search *s)
{
    return rules_declared_find(s->program, rules_program_table(s->program, s->table)->name).prefix;
}

bool row_search_candidates(const struct row_search *s, const struct ledger *l,
                           const struct kv_range *range, struct index_matches *matches)
{
    bool found = row_lookup_ready(l);
    for (size_t i = 0; found && i < s->indexed->count; i++) {
        found = row_lookup(l, table_prefix(s), s->indexed->texts[i], range, matches);
    }
    return found;
}
