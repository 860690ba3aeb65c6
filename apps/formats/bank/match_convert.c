#include "apps/formats/bank/match_convert.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/formats/bank/shares.h"
#include "base/scoped.h"
#include "rules/model/civil.h"

enum { STEM_SIZE = 48, STEM_CHARS_MAX = 23, KEY_SIZE = 200 };

/* ---- stand-ins ---- */

struct bank_line *match_line_or_stand_in(struct match *m, const char *ref, int32_t day)
{
    struct bank_line *line = map_get(&m->by_name, match_line_name(ref));
    if (line == NULL) {
        line = arena_new(&m->arena, 1, sizeof *line);
        line->name = arena_text(&m->arena, match_line_name(ref));
        line->day = day;
        map_put(&m->by_name, bytes_text(line->name), line);
        lines_append(&m->lineless, line);
    }
    return line;
}

static bool has_share_at(const struct bank_line *line, const char *ref)
{
    const struct share_place place = share_place_of(ref);
    for (const struct share *s = line->shares; s != NULL; s = s->next) {
        const struct share_place own = share_place_of(s->ref);
        if (own.part == place.part && own.is_rest == place.is_rest) {
            return true;
        }
    }
    return false;
}

struct stand_in {
    struct bank_line *line;
    struct stand_in *next;
};

void match_finish_stand_ins(struct match *m)
{
    for (const struct match_aside *a = m->skips; a < m->skips + m->skip_count; a++) {
        struct bank_line *line =
            a->day < m->lines_since ? NULL : match_line_or_stand_in(m, a->ref, a->day);
        if (line != NULL && line->account == NULL && !has_share_at(line, a->ref)) {
            shares_add(m, line, (struct share){.kind = a->kind, .ref = a->ref, .cents = a->cents});
        }
    }
    for (size_t i = 0; i < m->lineless.count; i++) {
        struct bank_line *line = m->lineless.at[i];
        if (line->shares != NULL) { /* else it keeps the amount of a booking that was taken out */
            line->cents = 0;
        }
        for (const struct share *s = line->shares; s != NULL; s = s->next) {
            line->cents += s->cents;
        }
        line->rest = line->shares == NULL ? line->cents : 0;
    }
}

static enum match_account account_of(const struct bank_line *stand_in)
{
    for (const struct share *s = stand_in->shares; s != NULL; s = s->next) {
        if (s->kind == SHARE_BOOKED) {
            return s->booked->booking.account;
        }
    }
    return MATCH_UNKNOWN_ACCOUNT;
}

static bool is_free(const struct bank_line *stand_in)
{
    return stand_in != NULL && stand_in->account == NULL && !stand_in->is_linked &&
           account_of(stand_in) != MATCH_OTHER_ACCOUNT;
}

/* ---- names ---- */

/* Such as 261228D450: the day, the direction and the cents. */
static void print_stem(const struct bank_line *line, char ret[STEM_SIZE])
{
    const struct civil_date d = civil_day_split(line->day);
    (void)snprintf(ret, STEM_SIZE, "%02d%02d%02d%c%lld", d.year % 100, d.month, d.day,
                   line->cents > 0 ? 'C' : 'D', llabs(line->cents));
}

/* A name that release 0.6 has generated continues with the check digits of the other side's IBAN.
 * Returns the name up to them; empty for other names. */
static struct bytes generated_part(const char *name)
{
    const size_t stem = strcspn(name, "-");
    const bool is_generated = strspn(name, "0123456789") == 6 &&
                              (name[6] == 'C' || name[6] == 'D') && name[stem] == '-' &&
                              strspn(name + 7, "0123456789") == stem - 7 &&
                              strnlen(name + stem, 3) == 3;
    return bytes_of(name, is_generated ? stem + 3 : 0);
}

static struct bytes generated_part_of_row(const struct bank_line *line, char ret[STEM_SIZE])
{
    const struct line_details *d = &line->details;
    const char *iban = d->count > 0 && !d->is_itemized ? d->payments->iban : "";
    print_stem(line, ret);
    const size_t size = strlen(ret);
    (void)snprintf(ret + size, STEM_SIZE - size, "-%.2s", strlen(iban) > 4 ? iban + 2 : "00");
    return bytes_text(ret);
}

static void adopt(struct match *m, struct bank_line *line, struct bank_line *stand_in)
{
    struct share *next = NULL;
    line->name = stand_in->name;
    map_put(&m->by_name, bytes_text(line->name), line);
    stand_in->is_linked = true;
    for (const struct share *s = stand_in->shares; s != NULL; s = s->next) {
        line->rest -= s->kind == SHARE_BOOKED ? s->cents : 0;
    }
    line->first_rest = line->rest;
    if (stand_in->shares == NULL) {
        struct match_item *taken_out =
            shares_new_item(m, line, (struct share_place){0}, line->cents);
        (void)shares_set_aside(m, taken_out, SHARE_UNRELATED, line->cents);
    }
    for (struct share *s = stand_in->shares; s != NULL; s = next) {
        next = s->next;
        if (s->kind == SHARE_BOOKED) {
            s->line = line;
            s->next = line->shares;
            line->shares = s;
        } else if (line->rest != 0) {
            struct match_item *item = shares_new_item(m, line, share_place_of(s->ref), s->cents);
            (void)shares_set_aside(m, item, s->kind, s->cents);
        }
    }
    stand_in->shares = NULL;
}

/* Banks reuse references, so the day must agree, and the amount unless only a part was booked. */
static void adopt_by_reference(struct match *m, struct bank_line *line)
{
    struct bank_line *stand_in = map_get(&m->by_name, bytes_text(line->bank_ref));
    if (stand_in == NULL) { /* release 0.6 marked a value date */
        stand_in = map_get(&m->by_name, bytes_text(arena_printf(&m->arena, "%s@", line->bank_ref)));
    }
    if (!is_free(stand_in) || stand_in->day != line->day) {
        return;
    }
    const struct share *s = stand_in->shares;
    const bool is_part = s != NULL && (s->next != NULL || strchr(s->ref, '#') != NULL ||
                                       (s->kind == SHARE_BOOKED && s->booked->booking.undone));
    if (stand_in->cents == line->cents || is_part) {
        adopt(m, line, stand_in);
    }
}

struct pool {
    struct stand_in *first;
    size_t count, wanted;
};

static void fill_pools(struct match *m, struct map *pools)
{
    for (size_t i = 0; i < m->lineless.count; i++) {
        const struct bytes key = generated_part(m->lineless.at[i]->name);
        if (key.size == 0 || !is_free(m->lineless.at[i])) {
            continue;
        }
        struct pool *pool = map_get(pools, key);
        if (pool == NULL) {
            pool = arena_new(&m->arena, 1, sizeof *pool);
            map_put(pools, key, pool);
        }
        struct stand_in *one = arena_new(&m->arena, 1, sizeof *one);
        *one = (struct stand_in){m->lineless.at[i], pool->first};
        pool->first = one;
        pool->count++;
    }
}

/* Equal rows are counted. If they are more than were booked, a person says which are new.
 * Release 0.6 has told a kept entry from those that it booked. */
static void adopt_by_count(struct match *m, struct line_list unnamed)
{
    char key[STEM_SIZE];
    SCOPED(map) pools = {0};
    fill_pools(m, &pools);
    for (size_t i = 0; i < unnamed.count && pools.count > 0; i++) {
        struct pool *pool = map_get(&pools, generated_part_of_row(unnamed.at[i], key));
        if (pool != NULL && !unnamed.at[i]->is_kept) {
            pool->wanted++;
        }
    }
    for (size_t i = 0; i < unnamed.count && pools.count > 0; i++) {
        struct pool *pool = map_get(&pools, generated_part_of_row(unnamed.at[i], key));
        if (pool != NULL && !unnamed.at[i]->is_kept && pool->wanted <= pool->count) {
            adopt(m, unnamed.at[i], pool->first->line);
            pool->first = pool->first->next;
        }
    }
}

static bool is_unused(const struct match *m, const char *name)
{
    return map_get(&m->by_name, bytes_text(name)) == NULL &&
           map_get(&m->used, bytes_text(name)) == NULL;
}

/* The names depend neither on the salt nor on the order of a file's rows. */
static int by_texts(const void *left, const void *right)
{
    const struct bank_line *a = *(struct bank_line *const *)left;
    const struct bank_line *b = *(struct bank_line *const *)right;
    if (a->day != b->day || a->cents != b->cents) {
        return (a->day != b->day ? a->day < b->day : a->cents < b->cents) ? -1 : 1;
    }
    const struct camt_payment *p = a->details.payments;
    const struct camt_payment *q = b->details.payments;
    const int order[] = {strcmp(p->name, q->name), strcmp(p->iban, q->iban),
                         strcmp(p->text, q->text), strcmp(p->end_to_end, q->end_to_end),
                         strcmp(p->mandate, q->mandate)};
    for (size_t i = 0; i < sizeof order / sizeof *order; i++) {
        if (order[i] != 0) {
            return order[i];
        }
    }
    return 0;
}

/* A generated name tells nothing of the other side, since it is recorded. */
static void give_names(struct match *m, struct line_list unnamed)
{
    char stem[STEM_SIZE];
    unsigned count = 0;
    for (size_t i = 0; i < unnamed.count; i++) {
        struct bank_line *line = unnamed.at[i];
        if (i > 0 &&
            (unnamed.at[i - 1]->day != line->day || unnamed.at[i - 1]->cents != line->cents)) {
            count = 0;
        }
        if (line->name != NULL) {
            continue;
        }
        line->name = line->bank_ref;
        while (line->name == NULL || !is_unused(m, line->name)) {
            print_stem(line, stem);
            line->name = arena_printf(&m->arena, "%.*s-%u", STEM_CHARS_MAX, stem, ++count);
        }
        line->first_rest = line->rest;
        map_put(&m->by_name, bytes_text(line->name), line);
    }
}

void match_name_lines(struct match *m, struct line_account *account)
{
    struct line_list unnamed = {0};
    for (size_t i = 0; i < account->lines.count; i++) {
        struct bank_line *line = account->lines.at[i];
        if (line->name == NULL && line->bank_ref != NULL && m->lineless.count > 0) {
            adopt_by_reference(m, line);
        }
        if (line->name == NULL) {
            lines_append(&unnamed, line);
        }
    }
    if (unnamed.count > 0) {
        qsort((void *)unnamed.at, unnamed.count, sizeof(struct bank_line *), by_texts);
        adopt_by_count(m, unnamed);
        give_names(m, unnamed);
    }
    free((void *)unnamed.at);
}

/* ---- possible duplicates ---- */

/* What a booking without a line is found by, apart from its day and amount. */
enum likeness { BY_PAYER, BY_IMPORT, BY_NAME_ELSEWHERE, BY_ACCOUNT_ELSEWHERE };

static struct bytes key_of(enum likeness by, int32_t day, int64_t cents, struct bytes name,
                           char ret[KEY_SIZE])
{
    (void)snprintf(ret, KEY_SIZE, "%d %d %lld %.*s", (int)by, day, (long long)cents,
                   BYTES_ARG(name));
    return bytes_text(ret);
}

/* A person may have given an imported line to anybody, or skipped it. */
static bool was_imported(const struct bank_line *stand_in)
{
    return account_of(stand_in) == MATCH_THIS_ACCOUNT || generated_part(stand_in->name).size > 0 ||
           (stand_in->shares != NULL && stand_in->shares->kind != SHARE_BOOKED);
}

static void index_stand_in(struct match *m, struct bank_line *line)
{
    char key[KEY_SIZE];
    if (was_imported(line)) {
        map_put(&m->unlinked, key_of(BY_IMPORT, line->day, line->cents, bytes_text(""), key), line);
    }
    for (const struct share *s = line->shares; s != NULL; s = s->next) {
        if (s->kind == SHARE_BOOKED) {
            const struct bytes who = bytes_text(s->booked->booking.who);
            map_put(&m->unlinked, key_of(BY_PAYER, line->day, line->cents, who, key), line);
        }
    }
}

static void index_elsewhere(struct match *m, const struct match_booking *k)
{
    char key[KEY_SIZE];
    void *value = (void *)(uintptr_t)k;
    const struct bytes name = match_line_name(k->ref);
    map_put(&m->unlinked, key_of(BY_NAME_ELSEWHERE, k->day, k->cents, name, key), value);
    if (generated_part(k->ref).size > 0) {
        map_put(&m->unlinked,
                key_of(BY_NAME_ELSEWHERE, k->day, k->cents, generated_part(k->ref), key), value);
    }
    if (k->account == MATCH_THIS_ACCOUNT && map_get(&m->by_name, name) == NULL) {
        map_put(&m->unlinked, key_of(BY_ACCOUNT_ELSEWHERE, k->day, k->cents, bytes_text(""), key),
                value);
    }
}

void match_index_unlinked(struct match *m)
{
    map_done(&m->unlinked);
    for (size_t i = 0; i < m->lineless.count; i++) {
        if (is_free(m->lineless.at[i])) {
            index_stand_in(m, m->lineless.at[i]);
        }
    }
    for (size_t i = 0; i < m->elsewhere_count; i++) {
        const struct match_booking *k = &m->elsewhere[i];
        if (!k->is_void && k->account != MATCH_OTHER_ACCOUNT && k->day >= m->lines_since) {
            index_elsewhere(m, k);
        }
    }
}

static const void *find_like(const struct match *m, const struct match_item *item, enum likeness by,
                             int32_t days_later, struct bytes name)
{
    char key[KEY_SIZE];
    return m->unlinked.count == 0 ? NULL
                                  : map_get(&m->unlinked, key_of(by, item->line->day + days_later,
                                                                 item->cents, name, key));
}

const struct bank_line *match_find_entered(const struct match *m, const struct match_item *item,
                                           const char *who)
{
    const struct bank_line *found = NULL;
    for (int32_t days = 0; days <= LINE_WEEK && who != NULL && found == NULL; days++) {
        found = find_like(m, item, BY_PAYER, days, bytes_text(who));
        found = found != NULL ? found : find_like(m, item, BY_PAYER, -days, bytes_text(who));
    }
    return found != NULL ? found : find_like(m, item, BY_IMPORT, 0, bytes_text(""));
}

const struct match_booking *match_find_elsewhere(const struct match *m,
                                                 const struct match_item *item)
{
    char stem[STEM_SIZE];
    if (m->elsewhere_count == 0) {
        return NULL;
    }
    const struct match_booking *found =
        find_like(m, item, BY_NAME_ELSEWHERE, 0, bytes_text(item->line->name));
    if (found == NULL) {
        found = find_like(m, item, BY_NAME_ELSEWHERE, 0, generated_part_of_row(item->line, stem));
    }
    return found != NULL ? found : find_like(m, item, BY_ACCOUNT_ELSEWHERE, 0, bytes_text(""));
}
