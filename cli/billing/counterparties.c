#include "cli/billing/counterparties.h"

#include <jansson.h>

#include "proto/methods.h"
#include "proto/service.h"
#include "rules/model/program.h"

struct bytes counterparties_declared(const struct law *law, size_t index)
{
    const struct rules_program *p = law->programs[0];
    return index < p->party_count ? p->parties[index]->text : bytes_text("");
}

/* Only the type counts: anybody can write another's party name into a text. */
static bool holds_parties(const struct type *t)
{
    return (t->kind == TYPE_LIST ? t->item : t)->kind == TYPE_PARTY;
}

static void take_party(struct counterparties_search *search, const json_t *value)
{
    if (json_is_string(value) && search->found(search->ctx, json_string_value(value))) {
        search->missing--;
    }
}

static void take_row(struct counterparties_search *search, const struct table *t, struct bytes text)
{
    json_t *row = json_loadb((const char *)text.data, text.size, JSON_ALLOW_NUL, NULL);
    for (uint32_t i = 0; i < t->row->field_count; i++) {
        const struct field *f = &t->row->fields[i];
        if (!holds_parties(f->type)) {
            continue;
        }
        const json_t *value = i < t->key_count
                                  ? json_array_get(json_object_get(row, "key"), i)
                                  : json_object_getn(json_object_get(row, "row"),
                                                     (const char *)f->name.data, f->name.size);
        take_party(search, value);
        for (size_t k = 0; k < json_array_size(value); k++) {
            take_party(search, json_array_get(value, k));
        }
    }
    json_decref(row);
}

static err search_table(struct law *law, const struct table *t,
                        struct counterparties_search *search)
{
    struct session *s = law->session;
    buf_clear(&s->token);
    for (bool more = true; more && search->missing > 0;) {
        const size_t before = search->missing;
        const struct rows_request q = {.contract = bytes_text(law->name),
                                       .place = t->name,
                                       .page_token = buf_bytes(&s->token),
                                       .descending = true};
        struct rows_reply *r = NULL;
        struct bytes answer;
        rows_request_encode(&q, &s->request);
        const err e = session_ask(s, METHOD_ROWS, &answer);
        if (failed(e)) {
            return err_is(e, ERR_DENIED) ? err_ok() : e;
        }
        TRY(rows_reply_decode(answer, &s->arena, &r, &s->why));
        for (size_t i = 0; i < r->row_count; i++) {
            take_row(search, t, r->rows[i].json);
        }
        more = r->row_count == 0 || search->missing < before;
        more = session_next_page(s, r->next_page_token) && more;
    }
    return err_ok();
}

err counterparties_find(struct law *law, struct counterparties_search *search)
{
    const struct rules_program *p = law->programs[0];
    for (size_t i = 0; i < p->table_count; i++) {
        const struct table *t = p->tables[i];
        bool relevant = false;
        for (uint32_t k = 0; k < t->row->field_count && !t->uses; k++) {
            relevant = relevant || holds_parties(t->row->fields[k].type);
        }
        TRY(relevant ? search_table(law, t, search) : err_ok());
    }
    return err_ok();
}
