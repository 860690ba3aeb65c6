#include "cli/billing/bill_source.h"

#include "base/limits.h"
#include "proto/service.h"
#include "rules/model/span.h"

enum { SLOT_S = 900 };

#define TEXT(b) (int)(b).size, (const char *)(b).data

/* ---- fields ---- */

static json_t *value_of(const struct source_row *row, const char *name)
{
    for (uint32_t i = 0; i < row->table->key_count; i++) {
        if (bytes_equal(row->table->row->fields[i].name, bytes_text(name))) {
            return json_array_get(json_object_get(row->json, "key"), i);
        }
    }
    return json_object_get(json_object_get(row->json, "row"), name);
}

static void fault(struct source_row *row, const char *name)
{
    row->fault = row->fault == NULL ? name : row->fault;
}

bool field_has(const struct source_row *row, const char *name)
{
    const json_t *value = value_of(row, name);
    return value != NULL && !json_is_null(value);
}

bool field_true(const struct source_row *row, const char *name)
{
    return json_is_true(value_of(row, name));
}

const char *field_text(struct source_row *row, const char *name)
{
    const char *text = json_string_value(value_of(row, name));
    if (text == NULL) {
        fault(row, name);
    }
    return text == NULL ? "" : text;
}

int64_t field_int(struct source_row *row, const char *name)
{
    const json_t *value = value_of(row, name);
    const int64_t number = json_integer_value(value);
    if (!json_is_integer(value) || num_abs(number) >= BILL_NUMBER_MAX) {
        fault(row, name);
        return 0;
    }
    return number;
}

int64_t field_count(struct source_row *row, const char *name)
{
    return field_has(row, name) ? field_int(row, name) : 0;
}

int32_t field_day(struct source_row *row, const char *name)
{
    int32_t day = 0;
    if (civil_day_parse(bytes_text(field_text(row, name)), &day) != NUM_OK) {
        fault(row, name);
    }
    return day;
}

/* "0.13000 EUR/kWh" as a count of 10^-decimals of that unit. */
static int64_t amount(struct source_row *row, const char *name, const char *unit, unsigned decimals)
{
    const char *text = field_text(row, name);
    const size_t size = strcspn(text, " ");
    int128 count = 0;
    unsigned written = 0;
    const bool read = text[size] == ' ' && strcmp(text + size + 1, unit) == 0 &&
                      num_decimal_parse(bytes_of(text, size), &count, &written) == NUM_OK &&
                      written <= decimals;
    count = read ? count * num_power10(decimals - written) : 0;
    if (!read || num_abs(count) >= BILL_NUMBER_MAX) {
        fault(row, name);
        return 0;
    }
    return (int64_t)count;
}

int64_t field_money(struct source_row *row, const char *name)
{
    return amount(row, name, "EUR", BILL_EUR_DECIMALS);
}

int64_t field_quantity(struct source_row *row, const char *name)
{
    return amount(row, name, "Wh", BILL_KWH_DECIMALS - 3);
}

enum bill_kind field_kind(struct source_row *row)
{
    const char *word = field_text(row, "kind");
    const enum bill_kind kind = strcmp(word, "fee") == 0       ? BILL_FEE
                                : strcmp(word, "surplus") == 0 ? BILL_SURPLUS
                                                               : BILL_LOCAL;
    if (kind == BILL_LOCAL && strcmp(word, "local") != 0) {
        fault(row, "kind");
    }
    return kind;
}

int64_t field_energy(struct source_row *row, const char *name)
{
    return field_has(row, name) ? field_quantity(row, name) : BILL_UNKNOWN;
}

int64_t field_price(struct source_row *row, const char *name)
{
    return field_has(row, name) ? amount(row, name, "EUR/kWh", BILL_PRICE_DECIMALS) : BILL_UNKNOWN;
}

int64_t field_rate(struct source_row *row, const char *name)
{
    return field_has(row, name) ? amount(row, name, "pct", BILL_RATE_DECIMALS) : BILL_UNKNOWN;
}

/* ---- rows ---- */

bool source_hidden(const struct bill_source *s, err e)
{
    return err_is(e, ERR_DENIED) && strstr(s->session->why.text, "OTHERS_DATA") != NULL;
}

static err take_row(struct bill_source *s, const struct source_rows *rows, const struct table *t,
                    struct bytes json)
{
    /* A NUL in free text only ends that text. In a key, it would name another row. */
    struct source_row row = {
        s, t, json_loadb((const char *)json.data, json.size, JSON_ALLOW_NUL, NULL), NULL};
    for (uint32_t i = 0; i < t->key_count; i++) {
        const json_t *key = json_array_get(json_object_get(row.json, "key"), i);
        if (json_is_string(key) && strlen(json_string_value(key)) != json_string_length(key)) {
            fault(&row, "key");
        }
    }
    rows->on_row(rows->ctx, &row);
    json_decref(row.json);
    if (row.fault != NULL) {
        return err_fail(&s->session->why, ERR_INVALID,
                        "%.*s/%s: '%s' is missing, too large, or not in the measures of a bill "
                        "(EUR to 0.01, Wh to 0.001, EUR/kWh to 0.00001, pct to 0.0001): %.*s",
                        TEXT(t->owner), rows->table, row.fault, TEXT(json));
    }
    return err_ok();
}

err source_take_row(struct bill_source *s, const struct source_rows *rows, struct bytes json)
{
    return take_row(s, rows, program_table(rows->program, bytes_text(rows->table)), json);
}

err source_read(struct bill_source *s, const struct source_rows *rows)
{
    struct session *session = s->session;
    const struct table *t = program_table(rows->program, bytes_text(rows->table));
    struct rows_request q = {.contract = rows->program->facts.contract,
                             .page_size = PAGE_SIZE_MAX,
                             .local = given_has(session->given, "local")};
    if (t == NULL) {
        return rows->optional ? err_ok()
                              : err_fail(&session->why, ERR_INVALID, "%.*s has no table '%s'",
                                         TEXT(q.contract), rows->table);
    }
    q.place = bytes_text(rows->prefix == NULL
                             ? rows->table
                             : arena_printf(&s->month->arena, "%s[%s]", rows->table, rows->prefix));
    (void)session_next_page(session, bytes_text(""));
    for (bool more = true; more;) {
        struct bytes answer;
        struct rows_reply *r;
        q.page_token = buf_bytes(&session->token);
        rows_request_encode(&q, &session->request);
        const err e = session_ask(session, METHOD_ROWS, &answer);
        if (failed(e)) {
            return rows->optional && q.page_token.size == 0 && source_hidden(s, e) ? err_ok() : e;
        }
        TRY(rows_reply_decode(answer, &session->arena, &r, &session->why));
        for (size_t i = 0; i < r->row_count; i++) {
            TRY(take_row(s, rows, t, r->rows[i].json));
        }
        s->sifted = s->sifted || r->sifted;
        s->time_ns = r->at.time_ns;
        s->month->records = r->at.size;
        more = session_next_page(session, r->next_page_token);
    }
    return err_ok();
}

/* ---- the text ---- */

bool source_has(const struct rules_program *p, const char *table, const char *field)
{
    const struct table *t = program_table(p, bytes_text(table));
    for (uint32_t i = 0; t != NULL && i < t->row->field_count; i++) {
        if (bytes_equal(t->row->fields[i].name, bytes_text(field))) {
            return true;
        }
    }
    return false;
}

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

struct civil_zone source_zone(const struct rules_program *p)
{
    struct civil_zone zone = {0};
    for (const struct token *t = p->tokens; t->kind != TOKEN_END; t++) {
        /* A zone is a call's last argument; elsewhere "GB" or "Portugal" is ordinary text. */
        if (t->kind == TOKEN_STRING && !t->silent && token_is(t + 1, ")") &&
            civil_zone_parse(t->text, &zone) == NUM_OK) {
            break;
        }
    }
    return zone;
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
        struct bytes title = span_clause_title(s->in_force, number);
        title = title.size > 0 ? title : span_clause_title(s->newest, number);
        clause = arena_new(&s->month->arena, 1, sizeof *clause);
        clause->number = arena_text(&s->month->arena, number);
        clause->title = arena_text(&s->month->arena, title);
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
