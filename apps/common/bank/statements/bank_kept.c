#include "apps/common/bank/statements/bank_kept.h"

#include <stdio.h>

#include "apps/common/bank/statements/bank_waiting.h"
#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/directory/kept_entries.h"
#include "apps/formats/bank/downloads.h"
#include "apps/formats/bank/kept.h"
#include "base/hex.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "input/json_access.h"

#define SALT_FILE "bank-salt"
#define ADDRESS(pointer) bytes_of((const void *)&(pointer), sizeof(void *))

enum {
    LINE_SALT_BYTES = 32,
    ASSIGNED_DAYS = 62, /* for which details outlast the assignment, in case it is undone */
};

static json_t *statements_of(const json_t *file)
{
    return json_object_get(file, "statements");
}

static json_t *entries_of(const json_t *statement)
{
    return json_object_get(statement, "entries");
}

/* ---- scope ---- */

static json_t *contracts_of(const struct bank_account *a)
{
    json_t *names = json_array();
    for (size_t i = 0; i < a->count; i++) {
        json_array_append_new(names, json_string(a->tables[i].law.name));
    }
    return names;
}

/* How many of the object's contracts this import has. */
static size_t common_contracts(const struct bank_account *a, const json_t *object)
{
    json_auto_t *own = contracts_of(a);
    size_t count = 0;
    JSON_EACH (name, own) {
        count += json_array_has(json_object_get(object, "contracts"), name);
    }
    return count;
}

/* With fewer contracts, money that fits two would seem to fit one. */
static bool has_all_contracts(const struct bank_account *a, const json_t *statement)
{
    return common_contracts(a, statement) ==
           json_array_size(json_object_get(statement, "contracts"));
}

/* ---- loading ---- */

static err load_salt(struct bank_account *a, bool stores, struct hmac *ret)
{
    struct errtext *why = &a->tables->session.why;
    char path[PATH_MAX];
    uint8_t salt[LINE_SALT_BYTES];
    char text[(2 * LINE_SALT_BYTES) + 1];
    SCOPED(buf) stored = buf_empty(sizeof text);
    for (size_t i = 0; i < a->count; i++) {
        if (folder_find(&a->tables[(a->own->contract + i) % a->count].folder, SALT_FILE, path)) {
            TRY(keyfile_read_public(path, &stored, why));
            hmac_init(ret, buf_bytes(&stored));
            return err_ok();
        }
    }
    if (stores && !a->tables->folder.locked) {
        TRY(folder_lock(&a->tables->folder, why));
        return load_salt(a, stores, ret);
    }
    random_bytes(salt, sizeof salt);
    hex_encode(bytes_of(salt, sizeof salt), text);
    hmac_init(ret, bytes_text(text));
    return stores ? folder_put(&a->tables->folder, SALT_FILE, bytes_text(text), why) : err_ok();
}

err bank_kept_load(struct bank_account *a, bool stores, struct bank_kept *ret)
{
    *ret = (struct bank_kept){.account = a};
    bool has_entries = a->camt->statement_count > 0;
    for (size_t i = 0; i < a->count; i++) {
        TRY(kept_entries_load(&a->tables[i].folder, &ret->files[i], &a->tables->session.why));
        ret->saved[i] = json_incref(ret->files[i]);
        has_entries |= json_array_size(statements_of(ret->files[i])) > 0;
    }
    return load_salt(a, stores && has_entries, &ret->salt);
}

static void lower_to_day_of(const json_t *object, int32_t *day)
{
    int32_t own = 0;
    if (kept_read_day(object, "day", &own) && own < *day) {
        *day = own;
    }
}

static void note_day(void *day, const json_t *entry, json_t *payment)
{
    if (kept_entries_waits(payment)) {
        lower_to_day_of(entry, day);
    }
}

void bank_kept_find_day(const struct bank_kept *k, const struct match *m, int32_t *day)
{
    for (size_t i = 0; i < k->account->count; i++) {
        JSON_EACH (statement, statements_of(k->files[i])) {
            kept_entries_each(statement, note_day, day);
        }
        JSON_EACH (skip, json_object_get(k->files[i], "decisions")) {
            for (const struct match_word *w = m->words; w < m->words + m->word_count; w++) {
                if (strcmp(w->ref, json_get_text(skip, "ref")) == 0) {
                    lower_to_day_of(skip, day);
                }
            }
        }
    }
}

/* ---- details ---- */

static bool read_details(struct bank_kept *k, const json_t *statement, const json_t *entry,
                         struct line_details *ret)
{
    const json_t *stored = json_object_get(entry, "payments");
    const size_t count = json_array_size(stored);
    struct arena *a = &k->account->tables->arena;
    struct camt_payment *payments = arena_new(a, count + 1, sizeof *payments);
    const char *file = json_get_text_or_null(statement, "file");
    bool is_valid = count > 0;
    for (size_t i = 0; i < count; i++) {
        is_valid = is_valid && kept_read_payment(json_array_get(stored, i), &payments[i]);
    }
    *ret = (struct line_details){payments, count, json_get_bool(entry, "itemized"),
                                 file == NULL ? NULL : arena_text(a, bytes_text(file))};
    return is_valid;
}

static void take(struct bank_kept *k, json_t *entry, struct bank_line *line)
{
    map_put(&k->taken, ADDRESS(entry), line);
    map_put(&k->stored, ADDRESS(line), entry);
}

/* A preview may have stored an entry whose name another line has got since. */
static bool add_details(struct bank_kept *k, const json_t *statement, json_t *entry)
{
    const struct bank_account *a = k->account;
    for (size_t i = 0; i < a->count; i++) {
        struct bank_line *line =
            bank_lines_find(&a->lines, i, bytes_text(json_get_text(entry, "ref")));
        if (line == NULL || strcmp(line->digest, json_get_text(entry, "digest")) != 0) {
            continue;
        }
        line->lacks_contracts |= !has_all_contracts(a, statement);
        if (!line->lacks_contracts) {
            take(k, entry, line);
        }
        return read_details(k, statement, entry, &line->details);
    }
    return true;
}

/* ---- entries of release 0.6 ---- */

/* An interrupted import may have recorded it, or one with another directory. */
static struct bank_line *find_recorded(const struct bank_kept *k,
                                       const struct line_account *account,
                                       const struct bank_line *row)
{
    struct bank_line *equal = NULL;
    for (size_t i = 0; i < account->lines.count; i++) {
        struct bank_line *line = account->lines.at[i];
        if (line->is_new || line->day != row->day || line->cents != row->cents ||
            map_get(&k->stored, ADDRESS(line)) != NULL) {
            continue;
        }
        if (strcmp(line->name, row->bank_ref) == 0) {
            return line;
        }
        if (strcmp(line->digest, row->digest) == 0 ||
            (equal == NULL && account->state.source[0] != '\0')) {
            equal = line;
        }
    }
    return equal;
}

static bool convert(struct bank_kept *k, const json_t *statement, json_t *entry)
{
    struct bank_account *a = k->account;
    struct arena *arena = &a->tables->arena;
    const json_t *first = json_array_get(json_object_get(entry, "payments"), 0);
    const char *ref = json_get_text(json_array_get(json_object_get(first, "open"), 0), "ref");
    struct bank_line *row = arena_new(arena, 1, sizeof *row);
    if (!read_details(k, statement, entry, &row->details) ||
        !kept_read_day(entry, "day", &row->day) || !kept_read_cents(entry, "cents", &row->cents) ||
        ref[0] == '\0' || match_line_name(ref).size >= LINE_NAME_SIZE) {
        return false;
    }
    download_digest(&k->salt, &row->details, row->digest);
    row->bank_ref = arena_text(arena, match_line_name(ref));
    struct line_account *account = bank_account_lines_of(a, json_get_text(statement, "account"));
    struct bank_line *line = find_recorded(k, account, row);
    if (line == NULL) {
        line = row;
        line->rest = line->cents;
        line->is_new = line->is_kept = true;
        line->is_mixed = line->details.is_itemized; /* its other payments are not known */
        lines_add(account, line);
    } else if (line->rest != 0) {
        line->details = row->details;
    }
    take(k, entry, line);
    return true;
}

/* Money that was skipped for one contract may belong to another. */
static bool add_skips(struct bank_kept *k, const json_t *file, struct match_aside *skips,
                      size_t *count)
{
    struct bank_account *a = k->account;
    JSON_EACH (one, json_object_get(file, "decisions")) {
        const bool is_rejected = json_object_get(one, "order") != NULL;
        struct match_aside *skip = &skips[*count];
        *skip = (struct match_aside){
            .ref = arena_text(&a->tables->arena, bytes_text(json_get_text(one, "ref"))),
            .kind = is_rejected ? SHARE_REJECTED : SHARE_UNRELATED};
        if (skip->ref[0] == '\0' || !kept_read_day(one, "day", &skip->day) ||
            !kept_read_cents(one, "cents", &skip->cents)) {
            return false;
        }
        *count += strcmp(json_get_text(one, "account"), a->iban) == 0 &&
                  (is_rejected || common_contracts(a, one) == a->count);
    }
    return true;
}

static bool add_file(struct bank_kept *k, const json_t *file)
{
    bool is_valid = true;
    JSON_EACH (statement, statements_of(file)) {
        JSON_EACH (entry, entries_of(statement)) {
            if (json_get_bool(statement, "recorded")) {
                is_valid = is_valid && add_details(k, statement, entry);
            } else if (has_all_contracts(k->account, statement)) {
                is_valid = is_valid && convert(k, statement, entry);
            }
        }
    }
    return is_valid;
}

err bank_kept_add(struct bank_kept *k, struct match *m)
{
    struct bank_tables *b = k->account->tables;
    size_t most = 0;
    for (size_t i = 0; i < k->account->count; i++) {
        most += json_array_size(json_object_get(k->files[i], "decisions"));
    }
    struct match_aside *skips = arena_new(&b->arena, most + 1, sizeof *skips);
    m->skips = skips;
    for (size_t i = 0; i < k->account->count; i++) {
        if (!add_file(k, k->files[i]) || !add_skips(k, k->files[i], skips, &m->skip_count)) {
            return kept_entries_damaged(&b[i].folder, &b->session.why);
        }
    }
    return err_ok();
}

void bank_kept_list_unconverted(const struct bank_kept *k, json_t *list)
{
    for (size_t i = 0; i < k->account->count; i++) {
        JSON_EACH (statement, statements_of(k->files[i])) {
            if (!json_get_bool(statement, "recorded") &&
                !has_all_contracts(k->account, statement)) {
                bank_waiting_add_unconverted(k->account->tables, statement, list);
            }
        }
    }
}

/* ---- storing ---- */

struct storing {
    struct bank_kept *kept;
    bool is_recorded;
    int32_t assigned_since;
    json_t *statements;
    struct map by_file, by_line, by_payment; /* their values are in `statements` */
    struct map by_name;                      /* the lines in memory */
};

static bool may_be_forgotten(const struct storing *s, const struct bank_line *line)
{
    return kept_entries_may_be_forgotten(map_get(&s->kept->stored, ADDRESS(line)));
}

static json_t *statement_for(struct storing *s, const char *file)
{
    json_t *statement = map_get(&s->by_file, session_text(file));
    if (statement == NULL) {
        statement = json_pack("{s:b,s:o,s:o*,s:[]}", "recorded", true, "contracts",
                              contracts_of(s->kept->account), "file",
                              file == NULL ? NULL : show_text(bytes_text(file)), "entries");
        json_array_append_new(s->statements, statement);
        map_put(&s->by_file, session_text(file), statement);
    }
    return statement;
}

static json_t *entry_for(struct storing *s, const struct bank_line *line)
{
    json_t *entry = map_get(&s->by_line, ADDRESS(line));
    if (entry == NULL) {
        entry =
            json_pack("{s:s,s:s,s:s,s:I,s:b,s:[]}", "ref", line->name, "digest", line->digest,
                      "day", bank_tables_day(s->kept->account->tables, line->day), "cents",
                      (json_int_t)line->cents, "itemized", line->details.is_itemized, "payments");
        if (may_be_forgotten(s, line)) {
            kept_entries_mark_forgotten(entry);
        }
        json_array_append_new(entries_of(statement_for(s, line->details.file)), entry);
        map_put(&s->by_line, ADDRESS(line), entry);
    }
    return entry;
}

/* NULL if nothing is to be stored. An entry of release 0.6 stays until its line is recorded. */
static json_t *payment_for(struct storing *s, const struct bank_line *line,
                           const struct camt_payment *p)
{
    if (p->cents == 0 || line->account == NULL || line->is_struck || line->lacks_contracts ||
        (line->is_kept && !s->is_recorded)) {
        return NULL;
    }
    json_t *payment = map_get(&s->by_payment, ADDRESS(p));
    if (payment == NULL) {
        payment = kept_payment(p, p->no != 0 ? p->no : (uint32_t)(p - line->details.payments) + 1);
        json_object_set_new(payment, "open", json_array());
        json_array_append_new(json_object_get(entry_for(s, line), "payments"), payment);
        map_put(&s->by_payment, ADDRESS(p), payment);
    }
    return payment;
}

static void add_waiting(struct storing *s, const struct match_item *item)
{
    json_t *payment = payment_for(s, item->line, item->payment);
    if (payment != NULL) {
        json_array_append_new(json_object_get(payment, "open"), bank_waiting_part(item));
    }
}

/* Another program may sign the steps, so an export must know whom a doubtful one names. */
static void add_step(struct storing *s, const struct match *m, const struct match_step *step)
{
    const struct match_item *item = step->item;
    const bool is_doubtful = item->is_decided || step->former != NULL;
    const bool is_done_with = s->is_recorded && may_be_forgotten(s, item->line);
    if (step->refusal == NULL && (!is_doubtful || is_done_with)) {
        return;
    }
    json_t *payment = payment_for(s, item->line, item->payment);
    if (payment == NULL || (step->action != MATCH_BOOK && step->action != MATCH_RETURN)) {
        return;
    }
    const char *who = match_bare(m, step->booking.who);
    json_object_update_missing_new(payment, json_pack("{s:[]}", "named"));
    json_array_append_new(json_object_get(payment, "named"), json_string(who));
    if (step->refusal != NULL && json_array_size(json_object_get(payment, "open")) == 0) {
        struct match_item refused = *item;
        refused.why = step->refusal;
        refused.named = &who;
        refused.named_count = 1;
        add_waiting(s, &refused);
    }
}

static void add_stored(struct storing *s, const struct bank_line *line)
{
    const struct line_details *d = &line->details;
    if (line->day < s->assigned_since || may_be_forgotten(s, line)) {
        return;
    }
    for (size_t i = 0; i < d->count; i++) {
        if (d->payments[i].no != 0 || !d->is_itemized) {
            (void)payment_for(s, line, &d->payments[i]);
        }
    }
}

static bool stays(const struct storing *s, const json_t *statement, const json_t *entry)
{
    const struct bank_line *line = map_get(&s->kept->taken, ADDRESS(entry));
    if (!json_get_bool(statement, "recorded")) {
        return line == NULL || (line->is_new && !s->is_recorded);
    }
    if (line != NULL) {
        return false;
    }
    const struct bank_line *named = map_get(&s->by_name, bytes_text(json_get_text(entry, "ref")));
    const bool is_its_line =
        named != NULL && strcmp(named->digest, json_get_text(entry, "digest")) == 0;
    if (is_its_line && named->is_new) {
        return false;
    }
    const bool is_of_others =
        !has_all_contracts(s->kept->account, statement) || (is_its_line && named->rest != 0);
    if (is_of_others && kept_entries_has_waiting(entry)) {
        return true;
    }
    /* It is assigned, or the requests that record it are not signed yet. */
    int32_t day = INT32_MAX;
    lower_to_day_of(entry, &day);
    return day >= s->assigned_since && !kept_entries_may_be_forgotten(entry);
}

static err replace(struct storing *s, size_t index)
{
    struct bank_tables *b = s->kept->account->tables;
    json_auto_t *file = json_copy(s->kept->files[index]);
    json_t *statements = json_array();
    JSON_EACH (statement, statements_of(file)) {
        json_auto_t *rest = json_copy(statement);
        json_t *entries = json_array();
        JSON_EACH (entry, entries_of(statement)) {
            if (stays(s, statement, entry)) {
                json_array_append(entries, entry);
            }
        }
        json_object_set_new(rest, "entries", entries);
        if (json_array_size(entries) > 0) {
            json_array_append(statements, rest);
        }
    }
    json_array_extend(statements, index == 0 ? s->statements : NULL);
    json_object_set_new(file, "statements", statements);
    const bool is_same = json_equal(file, s->kept->saved[index]);
    json_decref(s->kept->saved[index]);
    s->kept->saved[index] = json_incref(file);
    if (is_same) {
        return err_ok();
    }
    TRY(folder_lock(&b[index].folder, &b->session.why));
    return kept_entries_save(&b[index].folder, file, &b->session.why);
}

err bank_kept_store(struct bank_kept *k, const struct match *m, bool is_recorded)
{
    struct storing s = {.kept = k,
                        .is_recorded = is_recorded,
                        .assigned_since = bank_today() - ASSIGNED_DAYS,
                        .statements = json_array()};
    for (size_t i = 0; i < m->waiting_count; i++) {
        add_waiting(&s, m->waiting[i]);
    }
    for (size_t i = 0; i < m->step_count; i++) {
        add_step(&s, m, &m->steps[i]);
    }
    for (size_t i = 0; i < m->account_count; i++) {
        for (size_t at = 0; at < m->accounts[i]->lines.count; at++) {
            struct bank_line *line = m->accounts[i]->lines.at[at];
            map_put(&s.by_name, bytes_text(line->name), line);
            if (map_get(&k->stored, ADDRESS(line)) != NULL) {
                add_stored(&s, line);
            }
        }
    }
    err e = replace(&s, 0);
    /* A job may write only to its first contract's folder. */
    for (size_t i = 1; i < k->account->count && !failed(e); i++) {
        e = folder_is_writable(&k->account->tables[i].folder) ? replace(&s, i) : err_ok();
    }
    json_decref(s.statements);
    map_done(&s.by_file);
    map_done(&s.by_line);
    map_done(&s.by_payment);
    map_done(&s.by_name);
    return e;
}

void bank_kept_done(struct bank_kept *k)
{
    for (size_t i = 0; i < MATCH_CONTRACTS_MAX; i++) {
        json_decref(k->files[i]);
        json_decref(k->saved[i]);
    }
    map_done(&k->taken);
    map_done(&k->stored);
    *k = (struct bank_kept){0};
}
