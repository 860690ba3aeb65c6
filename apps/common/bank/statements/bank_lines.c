#include "apps/common/bank/statements/bank_lines.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/hex.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "crypto/sha256.h"
#include "input/json_access.h"

enum { GROWTH = 1024, ID_BYTES = 4, KEY_SIZE = 64 };

static const char *const ASIDE_WORDS[] = {
    [SHARE_BOOKED] = "",         [SHARE_UNRELATED] = "unrelated", [SHARE_REJECTED] = "rejected",
    [SHARE_ENTERED] = "entered", [SHARE_UNDECIDED] = "undecided", [SHARE_ELSEWHERE] = "elsewhere"};

const char *bank_lines_aside_word(enum share_kind kind)
{
    return ASIDE_WORDS[kind];
}

struct reading {
    struct bank_lines *lines;
    size_t contract;
};

static err misfit(struct bank_tables *b, const char *table)
{
    return err_fail(&b->session.why, ERR_INVALID,
                    "%s: the table %s has other fields than that of the module bank_lines",
                    b->law.name, table);
}

static bool read_day(const json_t *row, const char *name, int32_t *ret)
{
    return rules_day_parse(bytes_text(json_get_text(row, name)), ret);
}

static bool read_cents(const json_t *row, const char *name, int64_t *ret)
{
    return bank_tables_cents(json_object_get(row, name), ret);
}

/* NULL if it is absent. */
static const char *copy_text(struct bank_tables *b, const json_t *text)
{
    return json_is_string(text) ? arena_text(&b->arena, bytes_text(json_string_value(text))) : NULL;
}

/* ---- accounts ---- */

const char *bank_lines_account_id(const char *iban, struct arena *a)
{
    uint8_t digest[SHA256_SIZE];
    char *text = arena_new(a, (2 * ID_BYTES) + 1, 1);
    sha256(iban, strlen(iban), digest);
    hex_encode(bytes_of(digest, ID_BYTES), text);
    return text;
}

struct line_account *bank_lines_find_account(const struct bank_lines *l, const char *id)
{
    for (size_t i = 0; i < l->account_count; i++) {
        if (strcmp(l->accounts[i]->id, id) == 0) {
            return l->accounts[i];
        }
    }
    return NULL;
}

struct line_account *bank_lines_add_account(struct bank_lines *l, struct bank_tables *b,
                                            size_t contract, const char *id)
{
    struct line_account *a = arena_new(&b->arena, 1, sizeof *a);
    *a = (struct line_account){.id = id,
                               .revision = "",
                               .contract = contract,
                               .floor = CIVIL_DAY_MIN,
                               .state = lines_new_state()};
    l->accounts = (struct line_account **)mem_resize((void *)l->accounts, l->account_count + 1,
                                                     sizeof(struct line_account *));
    return l->accounts[l->account_count++] = a;
}

static err take_account(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct reading *r = ctx;
    const char *id = copy_text(b, json_array_get(key, 0));
    if (id == NULL) {
        return misfit(b, "bank_account");
    }
    struct line_account *a = bank_lines_add_account(r->lines, b, r->contract, id);
    struct line_state *s = &a->state;
    a->revision = arena_text(&b->arena, bytes_text(json_get_text(row, "revision")));
    (void)snprintf(s->source, sizeof s->source, "%s", json_get_text(row, "source"));
    s->has_balances = json_get_bool(row, "has_balances");
    const bool fits =
        read_day(row, "since", &s->since) && read_day(row, "first_day", &s->first_day) &&
        read_day(row, "opened", &s->opening.day) && read_cents(row, "opening", &s->opening.cents) &&
        read_day(row, "closed", &s->closing.day) && read_cents(row, "closing", &s->closing.cents) &&
        read_cents(row, "gap", &s->gap) && read_cents(row, "skipped_gap", &s->skipped_gap);
    return fits ? err_ok() : misfit(b, "bank_account");
}

err bank_lines_read_accounts(struct bank_lines *l, struct bank_tables *b, size_t contract)
{
    return bank_tables_each_row(b, "bank_account", take_account, &(struct reading){l, contract});
}

struct search {
    const char *id;
    bool is_found;
};

static err note_account(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct search *s = ctx;
    s->is_found |=
        bytes_equal(session_text(json_string_value(json_array_get(key, 0))), bytes_text(s->id));
    return err_ok();
}

err bank_lines_is_held_by(struct bank_tables *b, const char *contract, const char *id, bool *ret)
{
    struct search s = {.id = id};
    TRY(bank_tables_query(b, bank_tables_rows_of(contract, "bank_account"), note_account, &s));
    *ret = s.is_found;
    return err_ok();
}

/* ---- lines ---- */

static struct bytes key_of(size_t contract, struct bytes name, char ret[KEY_SIZE])
{
    (void)snprintf(ret, KEY_SIZE, "%zu %.*s", contract, BYTES_ARG(name));
    return bytes_text(ret);
}

struct bank_line *bank_lines_find(const struct bank_lines *l, size_t contract, struct bytes name)
{
    char key[KEY_SIZE];
    return map_get(&l->by_name, key_of(contract, name, key));
}

static struct line_account *account_in(const struct reading *r, const char *id)
{
    for (size_t i = 0; i < r->lines->account_count; i++) {
        struct line_account *a = r->lines->accounts[i];
        if (a->contract == r->contract && strcmp(a->id, id) == 0) {
            return a;
        }
    }
    return NULL;
}

static err take_line(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct reading *r = ctx;
    char text[KEY_SIZE];
    const struct bytes name = session_text(json_string_value(json_array_get(key, 0)));
    struct line_account *account = account_in(r, json_get_text(row, "account_id"));
    /* An account that is newer than the read of the accounts fails this import's recording. */
    if (account == NULL || bank_lines_find(r->lines, r->contract, name) != NULL) {
        return err_ok();
    }
    struct bank_line *line = arena_new(&b->arena, 1, sizeof *line);
    *line = (struct bank_line){.name = arena_text(&b->arena, name),
                               .account = account,
                               .is_mixed = json_get_bool(row, "mixed"),
                               .is_struck = json_get_bool(row, "struck")};
    (void)snprintf(line->digest, sizeof line->digest, "%s", json_get_text(row, "digest"));
    if (!read_day(row, "day", &line->day) || !read_cents(row, "amount", &line->cents) ||
        !read_cents(row, "rest", &line->rest)) {
        return misfit(b, "bank_line");
    }
    map_put(&r->lines->by_name, key_of(r->contract, name, text), line);
    lines_append(line->is_struck ? &r->lines->struck : &account->lines, line);
    return err_ok();
}

static err read_where(struct bank_tables *b, const char *table, const char *field,
                      enum row_test test, const char *value, bank_tables_on_row *take,
                      struct reading r)
{
    bool has_account = false;
    for (size_t i = 0; i < r.lines->account_count; i++) {
        has_account |= r.lines->accounts[i]->contract == r.contract;
    }
    const struct rows_request all = bank_tables_rows_of(b->law.name, table);
    return has_account && bank_tables_has(b, table)
               ? bank_tables_query(b, bank_tables_where(b, all, field, test, value), take, &r)
               : err_ok();
}

err bank_lines_read_waiting(struct bank_lines *l, struct bank_tables *b, size_t contract)
{
    const struct reading r = {l, contract};
    TRY(read_where(b, "bank_line", "rest", ROW_BELOW, "0.00 EUR", take_line, r));
    return read_where(b, "bank_line", "rest", ROW_ABOVE, "0.00 EUR", take_line, r);
}

static err take_aside(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct bank_lines *l = ((struct reading *)ctx)->lines;
    struct match_aside a = {.ref = copy_text(b, json_array_get(key, 0)),
                            .kind = SHARE_UNRELATED,
                            .booked_as = copy_text(b, json_object_get(row, "booked_as")),
                            .booked_in = copy_text(b, json_object_get(row, "booked_in"))};
    while (a.kind < SHARE_ELSEWHERE &&
           strcmp(ASIDE_WORDS[a.kind], json_get_text(row, "why")) != 0) {
        a.kind++;
    }
    if (a.ref == NULL || !read_day(row, "day", &a.day) || !read_cents(row, "amount", &a.cents)) {
        return misfit(b, "bank_aside");
    }
    if (a.kind == SHARE_ENTERED && a.booked_as == NULL) {
        a.booked_as = "";
    }
    if (l->aside_count % GROWTH == 0) {
        l->asides = mem_resize(l->asides, l->aside_count + GROWTH, sizeof a);
    }
    l->asides[l->aside_count++] = a;
    return err_ok();
}

err bank_lines_read_since(struct bank_lines *l, struct bank_tables *b, size_t contract,
                          int32_t since)
{
    return read_where(b, "bank_line", "day", ROW_AT_LEAST, bank_tables_day(b, since), take_line,
                      (struct reading){l, contract});
}

err bank_lines_read_asides(struct bank_lines *l, struct bank_tables *b, size_t contract,
                           int32_t since)
{
    return read_where(b, "bank_aside", "day", ROW_AT_LEAST, bank_tables_day(b, since), take_aside,
                      (struct reading){l, contract});
}

/* ---- names ---- */

static struct bytes place_of(struct bank_tables *b, const char *table, struct bytes name,
                             const char *suffix)
{
    json_auto_t *key = json_pack("s#+", (const char *)name.data, (int)name.size, suffix);
    SCOPED_FREE char *quoted = json_dumps(key, JSON_ENCODE_ANY);
    return bytes_text(arena_printf(&b->arena, "%s[%s]", table, quoted == NULL ? "\"\"" : quoted));
}

/* The references of a line are NAME, NAME#... and NAME@..., which all sort before NAMEA. */
static struct rows_request rows_named(struct bank_tables *b, const char *table, struct bytes first,
                                      struct bytes last)
{
    struct rows_request q = bank_tables_rows_of(b->law.name, table);
    q.from_place = place_of(b, table, first, "");
    q.before_place = place_of(b, table, last, "A");
    return q;
}

struct day_search {
    struct bytes name;
    int32_t day;
    bool is_found;
};

static err note_day(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct day_search *s = ctx;
    const char *ref = json_string_value(json_array_get(key, 0));
    int32_t day = 0;
    if (ref != NULL && bytes_equal(match_line_name(ref), s->name) &&
        (read_day(row, "day", &day) || read_day(row, "booked", &day))) {
        s->day = day < s->day ? day : s->day;
        s->is_found = true;
    }
    return err_ok();
}

err bank_lines_find_day(struct bank_tables *b, struct bytes name, int32_t *day, bool *found)
{
    struct day_search s = {name, *day, *found};
    if (name.size + 1 < LINE_NAME_SIZE) {
        TRY(bank_tables_query(b, rows_named(b, "bank_line", name, name), note_day, &s));
    }
    if (name.size < LINE_REF_SIZE - 1) {
        TRY(bank_tables_query(b, rows_named(b, "bank_entry", name, name), note_day, &s));
    }
    *day = s.day;
    *found = s.is_found;
    return err_ok();
}

static err note_name(struct bank_tables *b, void *lines, const json_t *key, const json_t *row)
{
    struct bank_lines *l = lines;
    const char *name = copy_text(b, json_array_get(key, 0));
    if (l->used_name_count % GROWTH == 0) {
        l->used_names = (const char **)mem_resize((void *)l->used_names,
                                                  l->used_name_count + GROWTH, sizeof name);
    }
    l->used_names[l->used_name_count++] = name == NULL ? "" : name;
    return err_ok();
}

err bank_lines_read_used(struct bank_lines *l, struct bank_tables *b, const char *first,
                         const char *last, int32_t since)
{
    static const char *const TABLES[][2] = {{"bank_line", "day"}, {"bank_entry", "booked"}};
    for (size_t i = 0; i < sizeof TABLES / sizeof *TABLES; i++) {
        const struct rows_request named =
            rows_named(b, TABLES[i][0], bytes_text(first), bytes_text(last));
        TRY(bank_tables_query(
            b, bank_tables_where(b, named, TABLES[i][1], ROW_BELOW, bank_tables_day(b, since)),
            note_name, l));
    }
    return err_ok();
}

/* ---- balances ---- */

static json_t *balance_of(const struct line_account *a, struct bank_tables *b, const char *name)
{
    const struct line_state *s = &a->state;
    int64_t waiting = 0;
    int64_t unassigned = s->gap;
    for (size_t i = 0; i < a->lines.count; i++) {
        waiting += a->lines.at[i]->rest;
        unassigned += a->lines.at[i]->day <= s->closing.day ? a->lines.at[i]->rest : 0;
    }
    json_t *one = json_pack("{s:s,s:s,s:s,s:s,s:b}", "account", name, "source", s->source,
                            "waiting", bank_tables_amount(b, waiting), "gap",
                            bank_tables_amount(b, s->gap), "stops_debits", lines_has_gap(s));
    if (s->has_balances) {
        json_set_text(one, "first_day", bank_tables_day(b, s->opening.day + 1));
        json_set_text(one, "day", bank_tables_day(b, s->closing.day));
        json_set_text(one, "bank", bank_tables_amount(b, s->closing.cents));
        json_set_text(one, "ledger", bank_tables_amount(b, s->closing.cents - unassigned));
    }
    return one;
}

json_t *bank_lines_balances(const struct bank_lines *l, struct bank_tables *b, const char *iban)
{
    const char *id = iban == NULL ? "" : bank_lines_account_id(iban, &b->arena);
    json_t *all = json_array();
    for (size_t i = 0; i < l->account_count; i++) {
        const struct line_account *a = l->accounts[i];
        if (a->is_changed || a->revision[0] != '\0') {
            const bool is_named = strcmp(a->id, id) == 0;
            json_array_insert_new(all, is_named ? 0 : json_array_size(all),
                                  balance_of(a, b, is_named ? iban : a->id));
        }
    }
    return all;
}

void bank_lines_print_balances(const json_t *balances)
{
    JSON_EACH (one, balances) {
        const char *name = json_get_text(one, "account");
        const bool is_iban = isupper((unsigned char)name[0]);
        printf("%saccount %s", is_iban ? "" : "another ", name);
        if (json_object_get(one, "bank") == NULL) {
            printf(": waiting %s; without balances, a missing statement goes unnoticed\n",
                   json_get_text(one, "waiting"));
            continue;
        }
        printf(" on %s: bank %s, ledger %s, waiting %s", json_get_text(one, "day"),
               json_get_text(one, "bank"), json_get_text(one, "ledger"),
               json_get_text(one, "waiting"));
        if (strcmp(json_get_text(one, "gap"), "0.00 EUR") != 0) {
            printf(", %s %s", json_get_bool(one, "stops_debits") ? "GAP" : "skipped gap",
                   json_get_text(one, "gap"));
        }
        putchar('\n');
    }
}

void bank_lines_done(struct bank_lines *l)
{
    for (size_t i = 0; i < l->account_count; i++) {
        lines_done(l->accounts[i]);
    }
    free((void *)l->accounts);
    free((void *)l->struck.at);
    free(l->asides);
    free((void *)l->used_names);
    map_done(&l->by_name);
    *l = (struct bank_lines){0};
}
