#include "tests/unit/apps/formats/bank/office.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/formats/bank/downloads.h"
#include "base/mem.h"
#include "base/scoped.h"
#include "input/figures.h"
#include "rules/model/civil.h"
#include "tests/unit/apps/formats/bank/office_ledger.h"
#include "tests/unit/apps/formats/bank/statement.h"

#define ARENA_MAX ((size_t)2 << 30)

struct import {
    struct office *office;
    const struct camt *camt;
    struct office_request request;
    struct line_account account;
    struct line_outcome outcome;
    struct download *downloads;
    size_t download_count;
    struct match match;
};

void office_init(struct office *o, size_t capacity)
{
    *o = (struct office){.contract_count = 1,
                         .salt = "salt",
                         .floor = CIVIL_DAY_MIN,
                         .state = lines_new_state(),
                         .lines = mem_new(capacity, sizeof *o->lines),
                         .shares = mem_new(OFFICE_SHARES_PER_LINE * capacity, sizeof *o->shares),
                         .orders = mem_new(capacity, sizeof *o->orders),
                         .capacity = capacity,
                         .arena = arena_empty(ARENA_MAX),
                         .scratch = arena_empty(ARENA_MAX)};
}

void office_done(struct office *o)
{
    office_forget_details(o);
    free(o->lines);
    free(o->shares);
    free(o->orders);
    map_done(&o->by_name);
    map_done(&o->by_ref);
    arena_done(&o->arena);
    arena_done(&o->scratch);
    *o = (struct office){0};
}

/* ---- the directory ---- */

void office_forget_details(struct office *o)
{
    for (struct office_line *line = o->lines; line < o->lines + o->line_count; line++) {
        free(line->payments);
        line->payments = NULL;
        line->payment_count = 0;
        line->is_itemized = false;
    }
    map_done(&o->kept);
}

static void keep_payment(struct office *o, const struct match_item *item)
{
    const struct line_details *d = &item->line->details;
    struct office_line *line = office_line(o, item->line->name);
    if (line == NULL || item->payment->cents == 0) {
        return;
    }
    const uint32_t no = d->is_itemized ? item->part : 1;
    const char *key = arena_printf(&o->scratch, "%s %d %u", line->name, d->is_itemized, no);
    if (map_put(&o->kept, bytes_text(key), line) != NULL && d->is_itemized) {
        return;
    }
    const size_t index = d->is_itemized && line->is_itemized ? line->payment_count : 0;
    if ((index & (index - 1)) == 0) {
        line->payments = mem_resize(line->payments, (2 * index) + 1, sizeof *line->payments);
    }
    line->payments[index] = *item->payment;
    line->payments[index].no = no;
    line->payment_count = index + 1;
    line->is_itemized = d->is_itemized;
}

static void keep_details(struct office *o, const struct match *m)
{
    for (size_t i = 0; i < o->line_count; i++) {
        o->lines[i].waits = false;
    }
    for (size_t i = 0; i < m->waiting_count; i++) {
        keep_payment(o, m->waiting[i]);
        office_line(o, m->waiting[i]->line->name)->waits = true;
    }
    for (size_t i = 0; i < m->step_count; i++) {
        if (m->steps[i].item->is_decided || m->steps[i].former != NULL) {
            keep_payment(o, m->steps[i].item);
        }
    }
}

/* ---- reading ---- */

static void lower(int32_t *day, int32_t other)
{
    *day = other < *day ? other : *day;
}

static int32_t first_day_to_read(const struct import *u)
{
    const struct office *o = u->office;
    int32_t day = u->request.replace_from != 0 ? u->request.replace_from : CIVIL_DAY_MAX;
    for (size_t i = 0; i < u->download_count; i++) {
        lower(&day, u->downloads[i].first);
        if (u->downloads[i].has_balances && o->state.has_balances) {
            lower(&day, o->state.closing.day);
        }
    }
    for (size_t i = 0; i < u->camt->entry_count; i++) {
        lower(&day, u->camt->entries[i].day);
    }
    for (size_t i = 0; i < o->line_count; i++) {
        lower(&day, o->lines[i].rest != 0 || o->lines[i].waits ? o->lines[i].day : day);
    }
    for (size_t i = 0; i < u->request.word_count; i++) {
        const char *ref = u->request.words[i].ref;
        const struct office_line *line = map_get(&o->by_name, match_line_name(ref));
        const struct office_share *share = office_share(o, ref);
        lower(&day, line != NULL ? line->day : share != NULL ? share->booking.day : day);
    }
    return day - LINE_WEEK;
}

static void read_line(struct import *u, const struct office_line *row)
{
    struct office *o = u->office;
    struct bank_line *line = arena_new(&o->scratch, 1, sizeof *line);
    struct camt_payment *payments =
        arena_new(&o->scratch, row->payment_count + 1, sizeof *payments);
    for (size_t i = 0; i < row->payment_count; i++) {
        payments[i] = row->payments[i];
    }
    *line = (struct bank_line){.name = row->name,
                               .account = &u->account,
                               .day = row->day,
                               .cents = row->cents,
                               .rest = row->rest,
                               .is_mixed = row->is_mixed,
                               .is_struck = row->is_struck,
                               .details = {payments, row->payment_count, row->is_itemized, NULL}};
    memcpy(line->digest, row->digest, sizeof line->digest);
    lines_append(row->is_struck ? &u->match.struck_earlier : &u->account.lines, line);
}

static void read_lines(struct import *u)
{
    struct office *o = u->office;
    const char **names = (const char **)arena_new(&o->scratch, o->line_count + 1, sizeof *names);
    u->match.lines_since = first_day_to_read(u);
    u->match.used_names = names;
    for (const struct office_line *row = o->lines; row < o->lines + o->line_count; row++) {
        if (row->day >= u->match.lines_since) {
            read_line(u, row);
        } else {
            names[u->match.used_name_count++] = row->name;
        }
    }
}

static void read_shares(struct import *u)
{
    struct office *o = u->office;
    struct match *m = &u->match;
    struct match_booking *own = arena_new(&o->scratch, o->share_count + 1, sizeof *own);
    struct match_booking *other = arena_new(&o->scratch, o->share_count + 1, sizeof *other);
    struct match_aside *asides = arena_new(&o->scratch, o->share_count + 1, sizeof *asides);
    for (const struct office_share *s = o->shares; s < o->shares + o->share_count; s++) {
        struct match_booking k = s->booking;
        const bool is_elsewhere = office_is_elsewhere(o, k.who);
        if (s->line != NULL && k.day >= m->lines_since &&
            (k.who == NULL ? !s->is_gone : is_elsewhere)) {
            asides[m->aside_count++] =
                (struct match_aside){k.ref,        is_elsewhere ? SHARE_ELSEWHERE : s->kind,
                                     k.cents,      k.day,
                                     s->booked_as, o->contracts[1].name};
        }
        if (is_elsewhere && u->request.has_only_first) {
            other[m->elsewhere_count++] = k;
        } else if (k.who != NULL) {
            k.who = u->request.has_only_first ? strchr(k.who, '/') + 1 : k.who;
            own[m->booking_count++] = k;
        }
    }
    match_mark_void(own, m->booking_count);
    match_mark_void(other, m->elsewhere_count);
    m->bookings = own;
    m->elsewhere = other;
    m->asides = asides;
}

static void read_orders(struct import *u)
{
    struct office *o = u->office;
    u->match.orders = arena_new(&o->scratch, o->order_count + 1, sizeof *o->orders);
    u->match.order_count = o->order_count;
    memcpy(u->match.orders, o->orders, o->order_count * sizeof *o->orders);
}

/* ---- results ---- */

static void tell_step(const struct match_step *s, struct buf *out)
{
    static const char *const ASIDES[] = {[SHARE_UNRELATED] = "unrelated",
                                         [SHARE_REJECTED] = "rejected",
                                         [SHARE_ENTERED] = "entered",
                                         [SHARE_UNDECIDED] = "undecided"};
    const struct match_booking *k = &s->booking;
    if (s->action == MATCH_UNDO || s->action == MATCH_UNDO_ASIDE) {
        buf_printf(out, "undo %s;", s->action == MATCH_UNDO ? k->reverses : k->ref);
        return;
    }
    buf_printf(out, "%s %s %lld", k->ref, k->who != NULL ? k->who : ASIDES[s->kind],
               (long long)k->cents);
    if (s->action == MATCH_RETURN) {
        buf_printf(out, " returns %s", k->reverses);
    }
    if (k->return_code != NULL) {
        buf_printf(out, " %s", k->return_code);
    }
    if (s->action == MATCH_BOOK && s->order != NULL) {
        buf_printf(out, " %s", s->order->id);
    }
    buf_put_text(out, ";");
}

static const char *tell(struct office *o, const struct match *m)
{
    SCOPED(buf) out = buf_empty(1 << 20);
    for (size_t i = 0; i < m->step_count; i++) {
        tell_step(&m->steps[i], &out);
    }
    for (size_t i = 0; i < m->waiting_count; i++) {
        buf_printf(&out, "left %s %lld;", m->waiting[i]->name, (long long)m->waiting[i]->cents);
    }
    return arena_text(&o->scratch, buf_bytes(&out));
}

static const char *copy(struct office *o, const char *text)
{
    return text == NULL ? NULL : arena_text(&o->scratch, bytes_text(text));
}

/* Each line is assigned in full, or waits with its rest. */
static void list_waiting(struct office *o, const struct match *m)
{
    struct office_result *r = &o->result;
    int64_t *rests = arena_new(&o->scratch, o->line_count + 1, sizeof *rests);
    r->waiting = arena_new(&o->scratch, m->waiting_count + 1, sizeof *r->waiting);
    for (; r->waiting_count < m->waiting_count; r->waiting_count++) {
        const struct match_item *item = m->waiting[r->waiting_count];
        const char **named =
            (const char **)arena_new(&o->scratch, item->named_count + 1, sizeof *named);
        for (size_t i = 0; i < item->named_count; i++) {
            named[i] = copy(o, item->named[i]);
        }
        assert_non_null(item->why);
        r->waiting[r->waiting_count] =
            (struct office_waiting){.line = office_line(o, item->line->name),
                                    .name = copy(o, item->name),
                                    .why = copy(o, item->why),
                                    .suggestion = copy(o, item->suggestion),
                                    .cents = item->cents,
                                    .part = item->part,
                                    .is_rest = item->is_rest,
                                    .named = named,
                                    .named_count = item->named_count};
        rests[r->waiting[r->waiting_count].line - o->lines] += item->cents;
    }
    for (size_t i = 0; i < o->line_count; i++) {
        assert_int_equal(rests[i], o->lines[i].rest);
    }
}

/* ---- importing ---- */

static bool record(struct import *u)
{
    struct office *o = u->office;
    const int32_t replace_from = u->request.replace_from != 0 ? u->request.replace_from : NO_DAY;
    struct hmac salt;
    hmac_init(&salt, bytes_text(o->salt));
    u->download_count = downloads_make(u->camt, &salt, &o->scratch, &u->downloads);
    read_lines(u);
    lines_begin(&u->account);
    for (size_t i = 0; i < u->download_count; i++) {
        if (!lines_record(&u->account, &u->downloads[i], replace_from, &u->outcome)) {
            o->result.conflict = u->outcome.conflict.kind;
            o->result.conflict_day = u->outcome.conflict.day;
            o->result.replace_from = u->outcome.conflict.replace_from;
            return false;
        }
    }
    downloads_add_details(u->camt, &u->account, &o->scratch, &u->outcome.unknown);
    lines_end(&u->account);
    o->result.unknown = u->outcome.unknown.count;
    o->result.expired = u->outcome.expired_count;
    return true;
}

static bool assign(struct import *u)
{
    struct office *o = u->office;
    struct match *m = &u->match;
    read_shares(u);
    read_orders(u);
    for (size_t i = 0; i < m->word_count; i++) {
        m->words[i].is_used = false;
    }
    match_run(m);
    o->result.failure = copy(o, m->failure);
    for (size_t i = 0; i < m->word_count && o->result.failure == NULL; i++) {
        o->result.failure = m->words[i].is_used ? NULL : "no line has the reference";
    }
    o->result.told = o->result.failure != NULL ? o->result.failure : "";
    return o->result.failure == NULL;
}

static void store(struct import *u)
{
    struct office *o = u->office;
    struct match *m = &u->match;
    const size_t line_count = o->line_count;
    for (size_t i = 0; i < m->strike_count; i++) {
        office_apply(o, m, &m->steps[i]);
    }
    if (u->account.is_changed) {
        office_record(o, &u->account, u->camt);
    }
    for (size_t i = m->strike_count; i < m->step_count; i++) {
        office_apply(o, m, &m->steps[i]);
    }
    keep_details(o, m);
    list_waiting(o, m);
    o->result.recorded = o->line_count - line_count;
    o->result.struck = u->account.struck.count;
    o->result.steps = m->step_count;
    o->result.changes_account = u->account.is_changed;
    o->result.told = o->is_quiet ? "" : tell(o, m);
}

bool office_import(struct office *o, const struct camt *c, struct office_request request)
{
    static const struct camt NO_FILES;
    struct import u = {.office = o,
                       .camt = c != NULL ? c : &NO_FILES,
                       .request = request,
                       .account = {.id = "own", .floor = o->floor, .state = o->state}};
    struct line_account *const account = &u.account;
    u.match = (struct match){.accounts = &account,
                             .account_count = 1,
                             .skips = o->skips,
                             .skip_count = o->skip_count,
                             .contracts = o->contracts,
                             .contract_count = request.has_only_first ? 1 : o->contract_count,
                             .words = request.words,
                             .word_count = request.word_count,
                             .own_ibans = &o->own_iban,
                             .own_iban_count = o->own_iban != NULL,
                             .fees = o->fees,
                             .skips_fees = o->skips_fees};
    arena_reset(&o->scratch);
    o->result = (struct office_result){.told = "conflict"};
    const bool is_done = record(&u) && assign(&u);
    if (is_done) {
        store(&u);
    }
    match_done(&u.match);
    lines_done(&u.account);
    free((void *)u.match.struck_earlier.at);
    free((void *)u.outcome.unknown.at);
    return is_done;
}

bool office_import_text(struct office *o, const char *files, struct office_request request)
{
    struct findings f = {0};
    struct camt c;
    camt_init(&c, OWN, &f);
    for (const char *at = files; at != NULL && *at != '\0'; at += *at != '\0') {
        const size_t size = strcspn(at, "\f");
        read_bytes(&c, at, size);
        at += size;
    }
    camt_finish(&c);
    if (f.fault_count > 0) {
        fail_msg("a file is not readable: %s", files);
    }
    const bool is_done = office_import(o, &c, request);
    camt_done(&c);
    findings_done(&f);
    return is_done;
}
