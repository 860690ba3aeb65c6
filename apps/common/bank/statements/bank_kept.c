#include "apps/common/bank/statements/bank_kept.h"

#include "apps/common/directory/kept_entries.h"
#include "apps/formats/bank/duplicates.h"
#include "apps/formats/bank/kept.h"
#include "input/json_access.h"

static json_t *statements_of(const json_t *file)
{
    return json_object_get(file, "statements");
}

/* ---- scope: the account and the contracts of an import ---- */

static json_t *contracts_of(const struct bank_account *a)
{
    json_t *names = json_array();
    for (size_t i = 0; i < a->count; i++) {
        json_array_append_new(names, json_string(a->tables[i].law.name));
    }
    return names;
}

/* Takes the object. */
static json_t *with_scope(const struct bank_account *a, json_t *object)
{
    json_set_text(object, "account", a->iban);
    json_object_set_new(object, "contracts", contracts_of(a));
    return object;
}

/* How many contracts the object's scope and this import have in common. */
static size_t common_contracts(const struct bank_account *a, const json_t *object)
{
    json_auto_t *own = contracts_of(a);
    size_t count = 0;
    for (size_t i = 0; i < a->count; i++) {
        count += json_array_has(json_object_get(object, "contracts"), json_array_get(own, i));
    }
    return count;
}

static bool has_all_contracts(const struct bank_account *a, const json_t *statement)
{
    return common_contracts(a, statement) ==
           json_array_size(json_object_get(statement, "contracts"));
}

/* Money that was skipped for one contract may belong to another. */
static bool applies(const struct bank_account *a, const json_t *decision)
{
    return strcmp(json_get_text(decision, "account"), a->iban) == 0 &&
           (json_object_get(decision, "order") != NULL ||
            common_contracts(a, decision) == a->count);
}

/* ---- reading ---- */

err bank_kept_load(struct bank_account *a, struct bank_kept *ret)
{
    *ret = (struct bank_kept){.account = a};
    for (size_t i = 0; i < a->count; i++) {
        ret->matched[i] = json_array();
        TRY(kept_entries_load(&a->tables[i].folder, &ret->files[i], &a->tables->session.why));
    }
    return err_ok();
}

const char *bank_kept_account(const struct bank_kept *k, const char *own)
{
    const char *other = NULL;
    for (size_t i = 0; i < k->account->count; i++) {
        for (size_t at = 0; at < json_array_size(statements_of(k->files[i])); at++) {
            const json_t *statement = json_array_get(statements_of(k->files[i]), at);
            if (!has_all_contracts(k->account, statement)) {
                continue;
            }
            other = json_get_text(statement, "account");
            if (strcmp(other, own) == 0) {
                return own;
            }
        }
    }
    return other != NULL ? other : own;
}

static bool add_file(struct bank_kept *k, size_t index, struct camt *c,
                     struct match_decision *decided, size_t *count)
{
    const struct bank_account *a = k->account;
    const json_t *decisions = json_object_get(k->files[index], "decisions");
    bool valid = true;
    for (size_t i = 0; i < json_array_size(statements_of(k->files[index])) && valid; i++) {
        json_t *statement = json_array_get(statements_of(k->files[index]), i);
        if (strcmp(json_get_text(statement, "account"), a->iban) == 0 &&
            has_all_contracts(a, statement)) {
            valid = kept_add_statement(c, statement);
            json_array_append(k->matched[index], statement);
        }
    }
    for (size_t i = 0; i < json_array_size(decisions) && valid; i++) {
        if (applies(a, json_array_get(decisions, i))) {
            valid = kept_read_decision(json_array_get(decisions, i), &decided[(*count)++]);
        }
    }
    return valid;
}

err bank_kept_add(struct bank_kept *k, struct camt *c, struct match *m)
{
    struct bank_tables *b = k->account->tables;
    size_t most = 0;
    for (size_t i = 0; i < k->account->count; i++) {
        most += json_array_size(json_object_get(k->files[i], "decisions"));
    }
    struct match_decision *decided = arena_new(&b->arena, most + 1, sizeof *decided);
    m->decided = decided;
    for (size_t i = 0; i < k->account->count; i++) {
        /* If the statements are full, the findings say so. */
        if (!add_file(k, i, c, decided, &m->decided_count) && c->findings->fault_count == 0) {
            return kept_entries_damaged(&b[i].folder, &b->session.why);
        }
    }
    return err_ok();
}

/* ---- storing ---- */

/* Reads the file again, since another import may have changed it. */
static err replace(struct bank_kept *k, size_t index, json_t *statements, json_t *decisions)
{
    struct folder *folder = &k->account->tables[index].folder;
    struct errtext *why = &k->account->tables->session.why;
    json_t *file = NULL;
    if (json_equal(k->matched[index], statements) && json_array_size(decisions) == 0) {
        return err_ok();
    }
    TRY(folder_lock(folder, why));
    TRY(kept_entries_load(folder, &file, why));
    for (size_t i = json_array_size(statements_of(file)); i-- > 0;) {
        if (json_array_has(k->matched[index], json_array_get(statements_of(file), i))) {
            json_array_remove(statements_of(file), i);
        }
    }
    json_array_extend(statements_of(file), statements);
    json_array_extend(json_object_get(file, "decisions"), decisions);
    const err e = kept_entries_save(folder, file, why);
    json_decref(file);
    TRY(e);
    json_array_clear(k->matched[index]);
    json_array_extend(k->matched[index], statements);
    return err_ok();
}

void bank_kept_store(struct bank_kept *k, const struct match *m, const char *const *whys)
{
    const struct bank_account *a = k->account;
    json_auto_t *statements = kept_statements(m, whys);
    json_auto_t *decisions = json_array();
    json_auto_t *none = json_array();
    for (size_t i = 0; i < json_array_size(statements); i++) {
        (void)with_scope(a, json_array_get(statements, i));
    }
    for (size_t i = k->stored_decisions; i < m->decision_count; i++) {
        json_array_append_new(decisions, with_scope(a, kept_decision(&m->decisions[i])));
    }
    err e = replace(k, 0, statements, decisions);
    if (!failed(e)) {
        k->stored_decisions = m->decision_count;
    }
    /* A job may write only to its first contract's folder. An entry counts once in any case. */
    for (size_t i = 1; i < a->count && !failed(e); i++) {
        e = folder_is_writable(&a->tables[i].folder) ? replace(k, i, none, none) : err_ok();
    }
    if (failed(e) && !k->warned) {
        k->warned = true;
        report_warning("entries that are not booked or skipped are not kept, so import their "
                       "statements again together with later ones: %s",
                       a->tables->session.why.text);
    }
}

/* ---- listing ---- */

struct listing_context {
    struct bank_tables *tables;
    const struct match *match; /* NULL: it is about another account */
    const json_t *statement;
    const char *command; /* that would match it; NULL: not wanted */
    json_t *result;
};

static bool is_signed(const struct bank_tables *b, const json_t *part)
{
    const bool was_bookable = strcmp(json_get_text(part, "why"), BANK_KEPT_BOOKABLE) == 0;
    for (size_t i = 0; i < b->booking_count && was_bookable; i++) {
        if (strcmp(b->bookings[i].ref, json_get_text(part, "ref")) == 0) {
            return true;
        }
    }
    return false;
}

static void list_payment(void *context, const json_t *entry, json_t *payment)
{
    const struct listing_context *l = context;
    const json_t *open = json_object_get(payment, "open");
    const struct movement *v =
        l->match == NULL ? NULL : duplicates_find(l->match, json_get_text(entry, "ref"));
    if (v != NULL && v->entry != NULL &&
        strcmp(bank_tables_day(l->tables, v->entry->day), json_get_text(entry, "day")) == 0) {
        return;
    }
    JSON_EACH (part, open) {
        const int64_t cents = json_get_int(part, "cents");
        if (l->command == NULL && is_signed(l->tables, part)) {
            continue;
        }
        json_array_append_new(
            l->result,
            json_pack("{s:s,s:s,s:s,s:s,s:s,s:s,s:s++,s:s*,s:s,s:O*,s:O*}", "ref",
                      json_get_text(part, "ref"), "day", json_get_text(entry, "day"), "amount",
                      bank_tables_amount(l->tables, cents), "name", json_get_text(payment, "name"),
                      "iban", json_get_text(payment, "iban"), "text",
                      json_get_text(payment, "text"), "why", json_get_text(part, "why"),
                      l->command == NULL ? "" : "; it is matched again by: ",
                      l->command == NULL ? "" : l->command, "command", l->command, "account",
                      json_get_text(l->statement, "account"), "contracts",
                      json_object_get(l->statement, "contracts"), "file",
                      json_object_get(l->statement, "file")));
    }
}

static const char *command_for(struct bank_tables *b, const json_t *statement)
{
    const json_t *contracts = json_object_get(statement, "contracts");
    const char *command = "concordat bank import";
    for (size_t i = 0; i < json_array_size(contracts); i++) {
        const char *name = json_string_value(json_array_get(contracts, i));
        command = arena_printf(&b->arena, "%s %s%s", command, i == 0 ? "" : "--with ",
                               name == NULL ? "" : name);
    }
    return arena_printf(&b->arena, "%s --own %s", command, json_get_text(statement, "account"));
}

json_t *bank_kept_unmatched(const struct bank_kept *k, const struct match *m)
{
    const struct bank_account *a = k->account;
    struct listing_context l = {.tables = a->tables, .result = json_array()};
    for (size_t i = 0; i < a->count; i++) {
        for (size_t at = 0; at < json_array_size(statements_of(k->files[i])); at++) {
            const json_t *statement = json_array_get(statements_of(k->files[i]), at);
            const bool same_account = strcmp(json_get_text(statement, "account"), a->iban) == 0;
            if (!same_account || !has_all_contracts(a, statement)) {
                l.match = same_account ? m : NULL;
                l.statement = statement;
                l.command = command_for(a->tables, statement);
                kept_entries_each(statement, list_payment, &l);
            }
        }
    }
    return l.result;
}

err bank_kept_list(struct bank_tables *b, json_t *list)
{
    struct listing_context l = {.tables = b, .result = list};
    json_t *file = NULL;
    TRY(kept_entries_load(&b->folder, &file, &b->session.why));
    for (size_t i = 0; i < json_array_size(statements_of(file)); i++) {
        l.statement = json_array_get(statements_of(file), i);
        kept_entries_each(l.statement, list_payment, &l);
    }
    json_decref(file);
    return err_ok();
}

struct unbooked_search {
    struct bank_tables *tables;
    bank_kept_visitor *visit;
    void *context;
};

static void note_unbooked(void *context, const json_t *entry, json_t *payment)
{
    const struct unbooked_search *search = context;
    const json_t *open = json_object_get(payment, "open");
    JSON_EACH (part, open) {
        const struct bank_kept_part found = {.ref = json_get_text(part, "ref"),
                                             .withdrawn_order =
                                                 json_get_text(part, "withdrawn_order"),
                                             .cents = json_get_int(part, "cents"),
                                             .is_return = json_get_bool(payment, "returned") ||
                                                          json_get_bool(payment, "return_in_text"),
                                             .payment = payment};
        if (!is_signed(search->tables, part)) {
            search->visit(search->context, &found);
        }
    }
}

err bank_kept_each_unbooked(struct bank_tables *b, const struct folder *folder,
                            bank_kept_visitor *visit, void *context)
{
    struct unbooked_search search = {b, visit, context};
    json_t *file = NULL;
    TRY(kept_entries_load(folder, &file, &b->session.why));
    for (size_t i = 0; i < json_array_size(statements_of(file)); i++) {
        kept_entries_each(json_array_get(statements_of(file), i), note_unbooked, &search);
    }
    json_decref(file);
    return err_ok();
}

void bank_kept_done(struct bank_kept *k)
{
    for (size_t i = 0; i < MATCH_CONTRACTS_MAX; i++) {
        json_decref(k->files[i]);
        json_decref(k->matched[i]);
    }
    *k = (struct bank_kept){0};
}
