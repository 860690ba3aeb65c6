#include "apps/common/bank/statements/bank_waiting.h"

#include <stdio.h>

#include "apps/common/directory/kept_entries.h"
#include "apps/formats/bank/kept.h"
#include "apps/formats/text/shell_word.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "input/json_access.h"

#define ADDRESS(pointer) bytes_of((const void *)&(pointer), sizeof(void *))

/* Release 0.6 gave this reason to the steps that it wrote to a file for signing. */
#define UNSIGNED_STEP "it can be booked now"

/* ---- reading ---- */

static void lower_to_day(void *day, const json_t *entry, json_t *payment)
{
    int32_t own = 0;
    if (kept_read_day(entry, "day", &own) && own < *(int32_t *)day) {
        *(int32_t *)day = own;
    }
}

struct settling {
    struct bank_waiting *waiting;
    size_t contract;
    struct map booked; /* by reference */
};

static const struct bank_line *line_of(const struct settling *s, const json_t *entry,
                                       const char *ref)
{
    const struct bank_line *line =
        bank_lines_find(&s->waiting->lines, s->contract, match_line_name(ref));
    int32_t day = 0;
    const bool is_same = line != NULL && kept_read_day(entry, "day", &day) && line->day == day &&
                         line->cents == json_get_int(entry, "cents");
    return is_same ? line : NULL;
}

static void drop_settled_parts(void *settling, const json_t *entry, json_t *payment)
{
    struct settling *s = settling;
    json_t *open = json_object_get(payment, "open");
    for (size_t i = json_array_size(open); i-- > 0;) {
        const json_t *part = json_array_get(open, i);
        const char *ref = json_get_text(part, "ref");
        const struct bank_line *line = line_of(s, entry, ref);
        const bool is_signed = strcmp(json_get_text(part, "why"), UNSIGNED_STEP) == 0 &&
                               map_get(&s->booked, bytes_text(ref)) != NULL;
        if (is_signed || (line != NULL && line->rest == 0)) {
            json_array_remove(open, i);
        } else if (line != NULL) {
            map_put(&s->waiting->converted, ADDRESS(line), s->waiting);
        }
    }
}

/* After --out, an entry of release 0.6 stays in the file although the ledger may have it by now. */
static err drop_settled(struct bank_waiting *w, struct bank_tables *b, size_t contract,
                        const json_t *file)
{
    json_auto_t *unconverted = json_array();
    int32_t since = CIVIL_DAY_MAX;
    JSON_EACH (statement, json_object_get(file, "statements")) {
        if (!json_get_bool(statement, "recorded")) {
            json_array_append(unconverted, statement);
            kept_entries_each(statement, lower_to_day, &since);
        }
    }
    if (since == CIVIL_DAY_MAX) {
        return err_ok();
    }
    TRY(bank_lines_read_since(&w->lines, b, contract, since));
    struct settling s = {.waiting = w, .contract = contract};
    for (size_t i = 0; i < b->booking_count; i++) {
        map_put(&s.booked, bytes_text(b->bookings[i].ref), b);
    }
    JSON_EACH (statement, unconverted) {
        kept_entries_each(statement, drop_settled_parts, &s);
    }
    map_done(&s.booked);
    return err_ok();
}

err bank_waiting_read(struct bank_waiting *w, struct bank_tables *b)
{
    const size_t contract = w->contract_count++;
    json_t *file = NULL;
    if (w->files == NULL) {
        w->files = json_array();
    }
    if (b->folder.path[0] != '\0') {
        TRY(kept_entries_load(&b->folder, &file, &b->session.why));
        json_array_append_new(w->files, file);
    }
    TRY(bank_lines_read_accounts(&w->lines, b, contract));
    TRY(bank_lines_read_waiting(&w->lines, b, contract));
    return drop_settled(w, b, contract, file);
}

/* ---- elements ---- */

json_t *bank_waiting_part(const struct match_item *item)
{
    json_t *likely = json_array();
    json_t *named = json_array();
    for (size_t i = 0; i < MATCH_LIKELY_MAX && item->likely[i] != NULL; i++) {
        json_array_append_new(likely, json_string(item->likely[i]));
    }
    for (size_t i = 0; i < item->named_count; i++) {
        json_array_append_new(named, json_string(item->named[i]));
    }
    return json_pack("{s:s,s:I,s:o,s:s*,s:o,s:o}", "ref", item->name, "cents",
                     (json_int_t)item->cents, "why", show_text(session_text(item->why)),
                     "suggestion", item->suggestion, "likely", likely, "named", named);
}

static json_t *array_or_empty(const json_t *object, const char *name)
{
    json_t *array = json_object_get(object, name);
    return json_is_array(array) ? json_incref(array) : json_array();
}

static json_t *element(struct bank_tables *b, const char *day, const char *file,
                       const json_t *payment, const json_t *part)
{
    return json_pack("{s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s*,s:o,s:o,s:o*}", "ref",
                     json_get_text(part, "ref"), "day", day, "amount",
                     bank_tables_amount(b, json_get_int(part, "cents")), "name",
                     json_get_text(payment, "name"), "iban", json_get_text(payment, "iban"), "text",
                     json_get_text(payment, "text"), "why", json_get_text(part, "why"),
                     "suggestion", json_get_text_or_null(part, "suggestion"), "likely",
                     array_or_empty(part, "likely"), "named", array_or_empty(part, "named"), "file",
                     file == NULL ? NULL : show_text(bytes_text(file)));
}

json_t *bank_waiting_item(struct bank_tables *b, const struct match_item *item)
{
    const struct camt_payment *p = item->payment;
    json_auto_t *part = bank_waiting_part(item);
    json_auto_t *payment =
        json_pack("{s:o,s:o,s:o}", "name", show_text(bytes_text(p->name)), "iban",
                  show_text(bytes_text(p->iban)), "text", show_text(bytes_text(p->text)));
    return element(b, bank_tables_day(b, item->line->day), item->line->details.file, payment, part);
}

/* Its fee may wait alone. */
static bool is_returned_debit(const json_t *payment, const json_t *part)
{
    const int64_t cents = json_get_int(part, "cents");
    return json_get_bool(payment, "returned") && cents < 0 &&
           cents == json_get_int(payment, "cents");
}

static void add_parts(struct bank_tables *b, const json_t *statement, const json_t *entry,
                      json_t *list)
{
    JSON_EACH (payment, json_object_get(entry, "payments")) {
        JSON_EACH (part, json_object_get(payment, "open")) {
            json_t *one = element(b, json_get_text(entry, "day"),
                                  json_get_text_or_null(statement, "file"), payment, part);
            if (is_returned_debit(payment, part) &&
                json_array_size(json_object_get(part, "named")) == 0) {
                json_object_set_new(one, "anonymous", json_true());
            }
            json_array_append_new(list, one);
        }
    }
}

/* ---- entries of release 0.6 ---- */

static bool has_key(const json_t *payment, const char *name, const char *key)
{
    return key[0] != '\0' && strcmp(json_get_text(payment, name), key) == 0;
}

/* That release noted a withdrawn order, and stopped debits after a return. */
static json_t *named_by_orders(const struct bank_tables *b, const json_t *payment,
                               const json_t *part)
{
    json_t *named = json_array();
    const bool is_return =
        json_get_bool(payment, "returned") || json_get_bool(payment, "return_in_text");
    for (const struct match_order *o = b->orders; o < b->orders + b->order_count; o++) {
        const struct sepa_holder *h =
            is_return && b->holders.source.found ? holders_find(&b->holders, o->holder) : NULL;
        if (has_key(part, "withdrawn_order", o->id) ||
            (h != NULL &&
             (has_key(payment, "end_to_end", o->id) || has_key(payment, "mandate", h->mandate) ||
              has_key(payment, "iban", h->iban)))) {
            json_array_append_new(named, json_string(o->holder));
        }
    }
    return named;
}

void bank_waiting_add_unconverted(struct bank_tables *b, const json_t *statement, json_t *list)
{
    const char *command = "concordat bank import";
    const json_t *contracts = json_object_get(statement, "contracts");
    for (size_t i = 0; i < json_array_size(contracts); i++) {
        const char *name = json_string_value(json_array_get(contracts, i));
        command = arena_printf(&b->arena, "%s %s%s", command, i == 0 ? "" : "--with ",
                               name == NULL ? "" : name);
    }
    JSON_EACH (entry, json_object_get(statement, "entries")) {
        JSON_EACH (payment, json_object_get(entry, "payments")) {
            JSON_EACH (part, json_object_get(payment, "open")) {
                json_t *one = element(b, json_get_text(entry, "day"),
                                      json_get_text_or_null(statement, "file"), payment, part);
                json_object_set_new(one, "named", named_by_orders(b, payment, part));
                json_object_set_new(
                    one, "why",
                    json_sprintf("an earlier release has kept it; `%s` records it", command));
                json_array_append_new(list, one);
            }
        }
    }
}

/* ---- the list ---- */

struct stored {
    const json_t *statement, *entry;
};

static struct bytes key_of(struct bank_tables *b, const char *name, const char *digest)
{
    return bytes_text(arena_printf(&b->arena, "%s %s", digest, name));
}

static int64_t open_cents(const json_t *entry)
{
    int64_t cents = 0;
    JSON_EACH (payment, json_object_get(entry, "payments")) {
        JSON_EACH (part, json_object_get(payment, "open")) {
            cents += json_get_int(part, "cents");
        }
    }
    return cents;
}

static void index_files(const struct bank_waiting *w, struct bank_tables *b, struct map *index,
                        json_t *list)
{
    JSON_EACH (file, w->files) {
        JSON_EACH (statement, json_object_get(file, "statements")) {
            if (!json_get_bool(statement, "recorded")) {
                bank_waiting_add_unconverted(b, statement, list);
                continue;
            }
            JSON_EACH (entry, json_object_get(statement, "entries")) {
                struct stored *s = arena_new(&b->arena, 1, sizeof *s);
                *s = (struct stored){statement, entry};
                const struct bytes key =
                    key_of(b, json_get_text(entry, "ref"), json_get_text(entry, "digest"));
                if (open_cents(entry) == 0) { /* payments that cancel out leave no rest */
                    add_parts(b, statement, entry, list);
                }
                if (map_get(index, key) == NULL) {
                    map_put(index, key, s);
                }
            }
        }
    }
}

/* `s` is NULL without details. They may be older than the line's last assignment. */
static void add_line(struct bank_tables *b, const struct bank_line *line, const struct stored *s,
                     json_t *list)
{
    if (s != NULL && open_cents(s->entry) == line->rest) {
        add_parts(b, s->statement, s->entry, list);
        return;
    }
    const json_t *payments = s == NULL ? NULL : json_object_get(s->entry, "payments");
    json_t *named = json_array();
    JSON_EACH (payment, payments) {
        json_array_extend(named, json_object_get(payment, "named"));
        JSON_EACH (part, json_object_get(payment, "open")) {
            json_array_extend(named, json_object_get(part, "named"));
        }
    }
    json_auto_t *part = json_pack(
        "{s:s+,s:I,s:s,s:o}", "ref", line->name, line->rest == line->cents ? "" : "#f", "cents",
        (json_int_t)line->rest, "why",
        s == NULL ? "this directory has no details of it; import its statement again to see them"
                  : "its assignment was not recorded; `concordat bank import` tries again",
        "named", named);
    json_t *one =
        element(b, bank_tables_day(b, line->day), NULL,
                json_array_size(payments) == 1 ? json_array_get(payments, 0) : NULL, part);
    if (s == NULL) {
        json_object_set_new(one, "anonymous", json_true());
    }
    json_array_append_new(list, one);
}

json_t *bank_waiting_list(const struct bank_waiting *w, struct bank_tables *b)
{
    json_t *list = json_array();
    SCOPED(map) index = {0};
    index_files(w, b, &index, list);
    for (size_t i = 0; i < w->lines.account_count; i++) {
        const struct line_list lines = w->lines.accounts[i]->lines;
        lines_sort(lines);
        for (size_t k = 0; k < lines.count; k++) {
            const struct bank_line *line = lines.at[k];
            if (line->rest != 0 && map_get(&w->converted, ADDRESS(line)) == NULL) {
                add_line(b, line, map_get(&index, key_of(b, line->name, line->digest)), list);
            }
        }
    }
    return list;
}

void bank_waiting_print(const json_t *list, const char *label, struct arena *a)
{
    JSON_EACH (one, list) {
        const char *const said[] = {json_get_text(one, "name"), json_get_text(one, "iban"),
                                    json_get_text(one, "text")};
        printf("%s %16s  %s  %s", json_get_text(one, "day"), json_get_text(one, "amount"), label,
               json_get_text(one, "ref"));
        for (size_t k = 0; k < sizeof said / sizeof *said; k++) {
            printf("%s%s", said[k][0] == '\0' ? "" : ", ", said[k]);
        }
        printf("\n    %s\n", json_get_text(one, "why"));
        if (json_object_get(one, "suggestion") != NULL) {
            printf("    suggestion: --assign %s\n",
                   shell_word(a, arena_printf(a, "%s=%s", json_get_text(one, "ref"),
                                              json_get_text(one, "suggestion"))));
        }
    }
}

void bank_waiting_done(struct bank_waiting *w)
{
    bank_lines_done(&w->lines);
    json_decref(w->files);
    map_done(&w->converted);
    *w = (struct bank_waiting){0};
}
