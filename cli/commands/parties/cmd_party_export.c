/* concordat party export: a person's data as JSON lines. Every row and posting comes from a record,
 * so the records that concern her name all her rows and accounts. Once history is pruned, the state
 * is also searched for her name. */
#include "cli/commands/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/scoped.h"
#include "cli/commands/records/personal_data.h"
#include "cli/common/applications.h"
#include "clients/core/contract_fetch.h"
#include "clients/core/rows.h"
#include "crypto/keyfile.h"
#include "input/json_access.h"
#include "ledger/state/level.h"
#include "proto/reason.h"
#include "rules/model/place.h"

static const struct {
    const char *what, *text;
} OMISSIONS[] = {
    {"unreadable", "Data that you may not read, such as internal reviews, pending timers and the "
                   "arguments of records marked request_sifted. Ask the institution."},
    {"unlinked", "Other parties' requests without an effect that refers to you, such as rejected "
                 "ones, even if you co-signed them."},
    {"explanations", "The reasoning of each decision: see `concordat request explain POSITION`."},
    {"off_ledger", "What institutions keep outside the ledger and this directory, such as names "
                   "and addresses at other gateways."},
};

struct exporting {
    struct session *s;
    struct buf text;
    json_t *counts;    /* of lines, by type */
    json_t *omissions; /* texts */
    /* Sets, as objects whose keys are the JSON text of their values. */
    json_t *tables;   /* [contract, table] */
    json_t *rows;     /* [contract, table, keys] */
    json_t *accounts; /* [contract, family, keys] */
    bool log_missing, pruned;
};

static int on_text(const char *text, size_t size, void *buf)
{
    buf_put_bytes(buf, bytes_of(text, size));
    return 0;
}

/* Takes the reference to `fields`. */
static void put_line(void *ctx, const char *type, json_t *fields)
{
    struct exporting *x = ctx;
    json_auto_t *line = json_pack("{ss}", "type", type);
    json_object_update_new(line, fields);
    (void)json_dump_callback(line, on_text, &x->text, JSON_COMPACT);
    buf_put_u8(&x->text, '\n');
    json_set_int(x->counts, type, json_get_int(x->counts, type) + 1);
}

static void put_omission(void *ctx, const char *what, const char *text)
{
    struct exporting *x = ctx;
    put_line(x, "not_included", json_pack("{ss ss}", "what", what, "text", text));
    json_array_append_new(x->omissions, json_string(text));
}

/* Takes the reference to `member`, as does set_has. */
static void set_add(json_t *set, json_t *member)
{
    SCOPED_FREE char *key = json_dumps(member, JSON_COMPACT);
    json_object_set_new(set, key, member);
}

static bool set_has(const json_t *set, json_t *member)
{
    SCOPED_FREE char *key = json_dumps(member, JSON_COMPACT);
    const bool has = json_object_get(set, key) != NULL;
    json_decref(member);
    return has;
}

static struct bytes part(const json_t *list, size_t index)
{
    return session_text(json_string_value(json_array_get(list, index)));
}

static bool part_is(const json_t *list, size_t index, const char *text)
{
    return bytes_equal(part(list, index), bytes_text(text));
}

/* ---- records ---- */

static json_t *place_at(const char *contract, const json_t *effect, size_t index)
{
    return json_pack("[sOO]", contract, json_array_get(effect, index),
                     json_array_get(effect, index + 1));
}

static void take_effect(struct exporting *x, const char *contract, const json_t *effect)
{
    const bool transfer = part_is(effect, 0, "transfer");
    if (part_is(effect, 0, "put")) {
        set_add(x->tables, json_pack("[sO]", contract, json_array_get(effect, 2)));
        set_add(x->rows, place_at(contract, effect, 2));
    }
    if (transfer || part_is(effect, 0, "issue") || part_is(effect, 0, "retire")) {
        set_add(x->accounts, place_at(contract, effect, 3));
    }
    if (transfer) {
        set_add(x->accounts, place_at(contract, effect, 5));
    }
    if (part_is(effect, 0, "sight_grant")) {
        put_line(x, "grant",
                 json_pack("{sO sO sO}", "contract", json_array_get(effect, 4), "place",
                           json_array_get(effect, 5), "until", json_array_get(effect, 6)));
    }
}

/* She also reads public records, and those of people whom she represents or reviews. */
static bool concerns(const json_t *record, const char *party)
{
    static const char *const ACTIONS[] = {"party_add", "key_add", "key_revoke", "sight_grant",
                                          "name_assign"};
    const json_t *effects = json_object_get(record, "effects");
    JSON_EACH (effect, effects) {
        for (size_t k = 0; k < sizeof ACTIONS / sizeof *ACTIONS; k++) {
            if (part_is(effect, 0, ACTIONS[k]) && part_is(effect, 3, party)) {
                return true;
            }
        }
    }
    /* An erased record hides its signer; without effects, it was sent because it is her own. */
    return json_get_int(record, "relation") != RELATION_UNRELATED ||
           strcmp(json_get_text(record, "party"), party) == 0 ||
           (json_get_bool(record, "erased") && json_array_size(effects) == 0);
}

static err put_records(struct exporting *x)
{
    const char *party = x->s->profile.party;
    json_auto_t *records = json_array();
    err e = watch_collect(x->s, records);
    e = failed(e) ? e : personal_classify(x->s, party, false, records);
    for (size_t i = 0; !failed(e) && i < json_array_size(records); i++) {
        json_t *record = json_array_get(records, i);
        const json_t *effects = json_object_get(record, "effects");
        if (!concerns(record, party)) {
            continue;
        }
        json_object_del(record, "relation");
        put_line(x, "record", json_incref(record));
        for (size_t k = 0; k < json_array_size(effects); k++) {
            take_effect(x, json_get_text(record, "contract"), json_array_get(effects, k));
        }
    }
    return e;
}

/* ---- what pruned records had referred to ---- */

static bool names_party(const json_t *value, const char *party)
{
    bool found = json_is_string(value) && strcmp(json_string_value(value), party) == 0;
    for (size_t i = 0; i < json_array_size(value) && !found; i++) {
        found = names_party(json_array_get(value, i), party);
    }
    for (void *at = json_object_iter((json_t *)value); at != NULL && !found;
         at = json_object_iter_next((json_t *)value, at)) {
        found = names_party(json_object_iter_value(at), party);
    }
    return found;
}

static void take_account(struct exporting *x, const char *contract, struct bytes text)
{
    struct rules_place place;
    if (!rules_place_read(text, &x->s->arena, &place)) {
        return;
    }
    json_auto_t *keys = json_array();
    for (size_t i = 0; i < place.count; i++) {
        json_array_append_new(keys, show_text(place.keys[i]));
    }
    if (names_party(keys, x->s->profile.party)) {
        set_add(x->accounts, json_pack("[soO]", contract, show_text(place.name), keys));
    }
}

static err search_family(struct exporting *x, const char *contract, struct bytes family)
{
    struct session *s = x->s;
    struct accounts_request q = {.contract = bytes_text(contract), .family = family};
    struct accounts_reply *r = NULL;
    buf_clear(&s->token);
    do {
        struct bytes answer;
        q.page_token = buf_bytes(&s->token);
        accounts_request_encode(&q, &s->request);
        TRY(session_ask(s, METHOD_ACCOUNTS, &answer));
        TRY(accounts_reply_decode(answer, &s->arena, &r, &s->why));
        for (size_t i = 0; i < r->account_count; i++) {
            take_account(x, contract, r->accounts[i].place);
        }
    } while (session_next_page(s, r->next_page_token));
    return err_ok();
}

static err search_contract(struct exporting *x, const char *contract)
{
    struct law law;
    TRY(law_load_version(x->s, contract, 0, &law));
    const struct rules_facts *facts = rules_program_facts(law.programs[0]);
    for (size_t i = 0; i < facts->table_count; i++) {
        const struct rules_table_facts *table = rules_program_table(law.programs[0], i);
        if (bytes_equal(table->owner, facts->contract)) {
            set_add(x->tables, json_pack("[so]", contract, show_text(table->name)));
        }
    }
    err e = err_ok();
    for (size_t i = 0; i < facts->family_count && !failed(e); i++) {
        e = search_family(x, contract, rules_program_family(law.programs[0], i)->name);
    }
    law_done(&law);
    return e;
}

static err search_if_pruned(struct exporting *x)
{
    struct history_reply *r = NULL;
    char time[SHOW_TIME_SIZE];
    TRY(session_history(x->s, 0, &r));
    x->pruned = r->cut.position > 0;
    if (!x->pruned) {
        return err_ok();
    }
    show_time(r->cut.time_ns, time);
    put_omission(
        x, "pruned",
        arena_printf(&x->s->arena,
                     "Records and postings up to %.10s, which were deleted. Of the rows "
                     "and accounts unchanged since, only those that name you are included.",
                     time));
    json_auto_t *contracts = json_array();
    err e = law_list_names(x->s, contracts);
    for (size_t i = 0; i < json_array_size(contracts) && !failed(e); i++) {
        e = search_contract(x, json_string_value(json_array_get(contracts, i)));
    }
    return e;
}

/* ---- current state ---- */

static err put_table(struct exporting *x, const json_t *table)
{
    const struct rows_query query = {
        .request = {.contract = part(table, 0), .place = part(table, 1)},
        .view = x->pruned ? ROWS_OPTIONAL : ROWS_VISIBLE};
    json_t *contract = json_array_get(table, 0);
    json_t *name = json_array_get(table, 1);
    struct rows rows;
    rows_open(&rows, x->s, &query);
    while (rows_next(&rows)) {
        if (set_has(x->rows, json_pack("[OOO]", contract, name, rows.row.keys)) ||
            (x->pruned && names_party(rows.row.json, x->s->profile.party))) {
            json_t *row = json_pack("{sO sO}", "contract", contract, "table", name);
            json_object_update(row, rows.row.json);
            put_line(x, "row", row);
        }
    }
    return rows_close(&rows);
}

static void put_account_line(struct exporting *x, const char *type, const json_t *account,
                             json_t *fields)
{
    json_t *line = json_pack("{sO sO sO}", "contract", json_array_get(account, 0), "family",
                             json_array_get(account, 1), "key", json_array_get(account, 2));
    json_object_update_new(line, fields);
    put_line(x, type, line);
}

static err put_statement(struct exporting *x, const json_t *account, struct bytes place)
{
    struct session *s = x->s;
    struct statement_request q = {.account = {.contract = part(account, 0), .place = place}};
    struct statement_reply *r = NULL;
    do {
        struct bytes answer;
        q.page_token = buf_bytes(&s->token);
        statement_request_encode(&q, &s->request);
        const err e = session_ask(s, METHOD_STATEMENT, &answer);
        if (session_is_hidden(s, e) && q.page_token.size == 0) {
            return err_ok(); /* the other side of a transfer */
        }
        TRY(e);
        TRY(statement_reply_decode(answer, &s->arena, &r, &s->why));
        if (q.page_token.size == 0) {
            put_account_line(x, "account", account,
                             json_pack("{so}", "balance", show_text(r->balance)));
        }
        for (size_t i = 0; i < r->posting_count; i++) {
            put_account_line(x, "posting", account, posting_json(&r->postings[i]));
        }
    } while (session_next_page(s, r->next_page_token));
    return err_ok();
}

static err put_account(struct exporting *x, const json_t *account)
{
    json_auto_t *place = json_pack("[O]", json_array_get(account, 1));
    json_array_extend(place, json_array_get(account, 2));
    SCOPED_FREE char *text = json_dumps(place, JSON_COMPACT);
    return put_statement(x, account, session_text(text));
}

static err put_each(struct exporting *x, json_t *set,
                    err (*put)(struct exporting *, const json_t *))
{
    for (void *at = json_object_iter(set); at != NULL; at = json_object_iter_next(set, at)) {
        buf_clear(&x->s->token);
        TRY(put(x, json_object_iter_value(at)));
    }
    return err_ok();
}

static err put_identity(struct exporting *x)
{
    struct session *s = x->s;
    const struct clock clock = clock_system();
    struct keys_reply *r = NULL;
    struct bytes answer;
    keys_request_encode(&(struct keys_request){bytes_text(s->profile.party)}, &s->request);
    TRY(session_ask(s, METHOD_KEYS, &answer));
    TRY(keys_reply_decode(answer, &s->arena, &r, &s->why));
    put_line(x, "export",
             json_pack("{si ss so so so}", "format", PERSONAL_EXPORT_FORMAT, "party",
                       s->profile.party, "institution", show_text(r->institution), "ledger_id",
                       show_hex(bytes_of(s->profile.ledger_id, sizeof s->profile.ledger_id)),
                       "time", show_time_json(clock_wall_ns(&clock))));
    for (size_t i = 0; i < r->key_count; i++) {
        const struct held_key *key = &r->keys[i];
        put_line(x, "key",
                 json_pack("{so so so* so* so*}", "public_key",
                           show_hex(bytes_of(key->public_key, sizeof key->public_key)), "added",
                           key->added_ns == 0 ? json_null() : show_time_json(key->added_ns),
                           "purpose", key->purpose.size == 0 ? NULL : show_text(key->purpose),
                           "label", key->label.size == 0 ? NULL : show_text(key->label), "expires",
                           key->expires_ns == 0 ? NULL : show_time_json(key->expires_ns)));
    }
    return err_ok();
}

static void put_access_log(struct exporting *x)
{
    const struct given *g = x->s->given;
    uint64_t deadline_s = CLIENT_DEADLINE_NS / NS_PER_S;
    if (given_has(g, "no-access-log")) {
        put_omission(x, "access_log", "The access log: see `concordat access-log show`.");
        return;
    }
    json_auto_t *nodes = json_array();
    (void)given_number(g, "deadline", 1, UINT32_MAX, &deadline_s); /* session_open checked it */
    x->log_missing = !access_log_collect(x->s, deadline_s, nodes);
    JSON_EACH (node, nodes) {
        put_line(x, "access_log", json_incref(node));
        if (json_object_get(node, "error") != NULL) {
            put_omission(x, "access_log",
                         arena_printf(&x->s->arena, "The access log of node %s. Retry later.",
                                      json_get_text(node, "node")));
        }
    }
    if (given_has(g, "node")) {
        put_omission(x, "access_log", "The access logs of the other nodes: omit --node.");
    }
}

static err write_export(struct exporting *x, const char *path)
{
    struct session *s = x->s;
    uint32_t level = 0;
    if (access(path, F_OK) == 0) {
        return err_fail(&s->why, ERR_INVALID, "%s exists; remove it or give another --out", path);
    }
    TRY(session_level(s, &level));
    TRY(put_identity(x));
    TRY(put_records(x));
    if (level >= LEVEL_4) {
        TRY(search_if_pruned(x));
    }
    TRY(put_each(x, x->tables, put_table));
    TRY(put_each(x, x->accounts, put_account));
    const struct applications *apps = applications_of(x->s->given);
    if (apps != NULL) {
        apps->export_personal_files(x->s, &(struct export_lines){put_line, put_omission, x});
    } else {
        put_omission(x, "directory",
                     "Stored lists and documents, which a build of the ledger alone cannot read. "
                     "Ask the institution.");
    }
    put_access_log(x);
    for (size_t i = 0; i < sizeof OMISSIONS / sizeof *OMISSIONS; i++) {
        put_omission(x, OMISSIONS[i].what, OMISSIONS[i].text);
    }
    if (level < LEVEL_3) {
        put_omission(x, "no_policies",
                     "Rows and accounts that refer to you only by an identifier, such as a budget "
                     "number. They need read policies (feature level 3).");
    }
    put_line(x, "end", json_object());
    if (x->text.overflow) {
        return err_fail(&s->why, ERR_LIMIT,
                        "the export exceeds %d MiB; use `ledger watch`, `row list` and "
                        "`statement show` instead",
                        PERSONAL_EXPORT_BYTES_MAX >> 20);
    }
    return keyfile_write_secret(path, buf_bytes(&x->text), &s->why);
}

static void print_summary(const struct exporting *x, const char *path)
{
    static const char *const TYPES[] = {"record",     "row",      "account",    "posting",
                                        "key",        "grant",    "list_row",   "file_row",
                                        "meter_edit", "document", "bank_entry", "access_log"};
    if (x->s->given->json) {
        show_json_line(json_pack("{so sO sO}", "file", show_text(bytes_text(path)), "lines",
                                 x->counts, "not_included", x->omissions));
        return;
    }
    printf("Wrote %s:\n", path);
    for (size_t i = 0; i < sizeof TYPES / sizeof *TYPES; i++) {
        printf("  %-10s %7lld\n", TYPES[i], json_get_int(x->counts, TYPES[i]));
    }
    puts("Not included:");
    for (size_t i = 0; i < json_array_size(x->omissions); i++) {
        printf("  - %s\n", json_string_value(json_array_get(x->omissions, i)));
    }
}

static int run(const struct given *g)
{
    struct session s;
    const int code = access_log_open(g, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    const char *path = given_has(g, "out")
                           ? given_value(g, "out")
                           : arena_printf(&s.profile.arena, "%s.jsonl", s.profile.party);
    struct exporting x = {.s = &s,
                          .counts = json_object(),
                          .omissions = json_array(),
                          .tables = json_object(),
                          .rows = json_object(),
                          .accounts = json_object()};
    buf_init(&x.text, PERSONAL_EXPORT_BYTES_MAX);
    const err e = write_export(&x, path);
    if (!failed(e)) {
        print_summary(&x, path);
    }
    buf_done(&x.text);
    json_decref(x.counts);
    json_decref(x.omissions);
    json_decref(x.tables);
    json_decref(x.rows);
    json_decref(x.accounts);
    return failed(e) ? session_fail(&s, e)
                     : session_close(&s, x.log_missing ? EXIT_UNKNOWN : EXIT_DONE);
}

static const struct option OPTIONS[] = {
    {"out", "FILE", "file to create, readable only by you; default: PARTY.jsonl", false},
    {"no-access-log", NULL, "omit the access log, which needs every node", false},
    DIRECTORY_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

const struct command PARTY_EXPORT = {
    "party export",
    "",
    0,
    0,
    "Export your personal data and access log\n\n"
    "Writes your records with their requests, rows, accounts, postings, keys and\n"
    "grants as JSON lines, and lists what it could not include. Requires a person's\n"
    "profile (`concordat party write-profile`). If a node does not return its access log,\n"
    "the file is still written and the exit code is 3. With a directory, it adds your\n"
    "rows of people lists with all their columns, and the documents issued to you.",
    OPTIONS,
    "  concordat party export --profile lea/profile.json\n"
    "  concordat party export --out my-data.jsonl\n",
    run};
