#include "apps/energy/billing/bill_source.h"

#include "rules/explain/placeholders.h"
#include "rules/model/span.h"

enum { SLOT_S = 900 };

/* ---- rows ---- */

void *source_grow(struct arena *a, void *items, size_t count, size_t size)
{
    if (count == 0) {
        return arena_new(a, 1, size);
    }
    const bool full = (count & (count - 1)) == 0; /* the capacity is a power of two */
    if (!full) {
        return items;
    }
    return memcpy(arena_new(a, 2 * count, size), items, count * size);
}

enum bill_kind field_kind(struct table_row *row)
{
    const char *word = field_text(row, "kind");
    const enum bill_kind kind = strcmp(word, "fee") == 0       ? BILL_FEE
                                : strcmp(word, "surplus") == 0 ? BILL_SURPLUS
                                                               : BILL_LOCAL;
    if (kind == BILL_LOCAL && strcmp(word, "local") != 0) {
        field_reject(row, "kind");
    }
    return kind;
}

err source_take_row(struct bill_source *s, const struct table_scan *scan, struct bytes json)
{
    const struct table *table = program_table(scan->program, bytes_text(scan->table));
    struct table_row row;
    TRY(table_row_parse(table, json, &row, &s->session->why));
    scan->on_row(scan->ctx, &row);
    return table_row_finish(&row, &s->session->why);
}

err source_read(struct bill_source *s, const struct table_scan *scan)
{
    struct rows rows;
    TRY(rows_for_each(s->session, scan, s->local, &rows));
    s->filtered = s->filtered || rows.partial;
    if (rows.time_ns != 0) {
        s->time_ns = rows.time_ns;
        s->month->records = rows.ledger_size;
    }
    return err_ok();
}

/* ---- the text ---- */

const char *source_owner(struct bill_source *s, const char *table)
{
    const struct table *t = program_table(s->newest, bytes_text(table));
    return t == NULL ? NULL : arena_text(&s->month->arena, t->owner);
}

const char *source_party(struct bill_source *s, const char *name)
{
    for (size_t i = 0; i < s->in_force->party_count; i++) {
        if (bytes_equal(s->in_force->parties[i]->name, bytes_text(name))) {
            return arena_text(&s->month->arena, s->in_force->parties[i]->text);
        }
    }
    return NULL;
}

int64_t source_day_slots(const struct bill_source *s, int32_t day)
{
    struct civil_time begin;
    struct civil_time end;
    return civil_day_valid(day + 1) && civil_day_midnight(day, s->zone, &begin) == NUM_OK &&
                   civil_day_midnight(day + 1, s->zone, &end) == NUM_OK
               ? (end.seconds - begin.seconds) / SLOT_S
               : 86400 / SLOT_S;
}

/* Where in the text a token stands. */
struct whereabouts {
    struct bytes event, clause;
};

static void pass(const struct rules_program *p, const struct token *t, struct whereabouts *at)
{
    if (token_is(t, "on") && t[1].kind == TOKEN_NAME && token_is(&t[2], "(")) {
        *at = (struct whereabouts){.event = t[1].text};
    } else if (token_is(t, "clause") && (t[1].kind == TOKEN_INT || t[1].kind == TOKEN_DECIMAL)) {
        const char *number = (const char *)p->facts.text.data + t[1].offset;
        at->clause = bytes_of(number, strspn(number, "0123456789.")); /* a title follows */
    }
}

struct bytes source_event(const struct rules_program *p, struct bytes number)
{
    struct whereabouts at = {0};
    for (const struct token *t = p->tokens; t->kind != TOKEN_END; t++) {
        pass(p, t, &at);
        if (bytes_equal(at.clause, number)) {
            return at.event;
        }
    }
    return bytes_text("");
}

const struct bill_clause *source_clause(struct bill_source *s, struct bytes number)
{
    struct bill_clause *clause = map_get(&s->clauses, number);
    if (clause == NULL && number.size > 0) {
        const struct rules_program *p =
            span_clause_title(s->in_force, number).size > 0 ? s->in_force : s->newest;
        clause = arena_new(&s->month->arena, 1, sizeof *clause);
        clause->number = arena_text(&s->month->arena, number);
        clause->title = rules_filled(span_clause_title(p, number), p, s->month->period,
                                     RULES_ENGLISH, &s->month->arena);
        (void)map_put(&s->clauses, number, clause);
    }
    return clause;
}

static bool has_key(const struct token *t, const char *word)
{
    for (; t->kind != TOKEN_END && !token_is(t, "]"); t++) {
        if (t->kind == TOKEN_STRING && bytes_equal(t->text, bytes_text(word))) {
            return true;
        }
    }
    return false;
}

const struct bill_clause *source_clause_setting(struct bill_source *s, const char *table,
                                                const char *word)
{
    struct whereabouts at = {0};
    for (const struct token *t = s->in_force->tokens; t->kind != TOKEN_END; t++) {
        pass(s->in_force, t, &at);
        if (token_is(t, "set") && token_is(&t[1], table) && (word == NULL || has_key(t, word))) {
            return source_clause(s, at.clause);
        }
    }
    return NULL;
}
