#include "apps/common/letters/overtaken.h"

#include <stdio.h>
#include <sys/stat.h>
#include <time.h>

#include "apps/common/archive/record.h"
#include "apps/common/letters/letters.h"
#include "input/json_access.h"
#include "storage/folder_archive.h"

/* Instalments run for a year. An account has a new document long before that. */
enum { NOTICE_DAYS = 430, ACCOUNT_DAYS = 120, DAY_S = 86400, BYTES_MAX = 1 << 30 };

struct search {
    struct archive *archive;
    json_t *latest;     /* by case: the record of the last document that states a payment */
    time_t last_issued; /* older files are not read; 0: unknown */
    struct dues *dues;
    int32_t today;
    struct arena arena;
};

static bool is_kind(const json_t *record, const char *kind)
{
    return strcmp(json_get_text(record, "kind"), kind) == 0;
}

static bool is_about_bill(const json_t *record)
{
    return is_kind(record, "notice") || is_kind(record, "reminder");
}

/* A tax reminder's number is BILL-NO. */
static const char *case_of(const json_t *record, struct arena *a)
{
    const char *number = json_get_text(record, "number");
    const char *dash = strrchr(number, '-');
    if (is_kind(record, "reminder") && dash != NULL) {
        return arena_text(a, bytes_of(number, (size_t)(dash - number)));
    }
    return is_kind(record, "notice") ? number : json_get_text(record, "who");
}

static const json_t *detail(const json_t *record, const char *part, const char *name)
{
    return json_object_get(json_object_get(json_object_get(record, "details"), part), name);
}

/* PAYMENT_UNKNOWN unless it asks for money. */
static enum payment_method announced_method(const json_t *record)
{
    const json_t *payment = detail(record, "mail", "payment");
    const json_t *transfer = json_object_get(payment, "transfer");
    if (json_get_int(payment, "cents") <= 0 || !json_is_boolean(transfer)) {
        return PAYMENT_UNKNOWN;
    }
    return json_is_true(transfer) ? PAYMENT_TRANSFER : PAYMENT_DEBIT;
}

static int compare_texts(const json_t *record, const json_t *other, const char *name)
{
    return strcmp(json_get_text(record, name), json_get_text(other, name));
}

/* Times are cut to seconds. Of two documents in one second, that with the transfer counts. */
static bool is_later(const json_t *record, const json_t *other)
{
    if (compare_texts(record, other, "kind") == 0 && compare_texts(record, other, "number") == 0) {
        return json_get_int(record, "revision") > json_get_int(other, "revision");
    }
    const int order = compare_texts(record, other, "archived");
    return order != 0 ? order > 0 : announced_method(record) != PAYMENT_DEBIT;
}

static bool is_recent(const struct search *s, const char *key)
{
    char name[PATH_MAX];
    char path[PATH_MAX];
    struct stat facts;
    const time_t days = strncmp(key, "notice-", strlen("notice-")) ? ACCOUNT_DAYS : NOTICE_DAYS;
    snprintf(name, sizeof name, FOLDER_ARCHIVE "%s" ARCHIVE_RECORD_SUFFIX, key);
    return folder_find(s->archive->request.folder, name, path) && stat(path, &facts) == 0 &&
           facts.st_mtime >= s->last_issued - days * DAY_S;
}

/* `directory verify` reports a record that cannot be read. */
static bool note_document(void *ctx, const char *file)
{
    struct search *s = ctx;
    const struct archive_request *request = &s->archive->request;
    char key[NAME_MAX + 1];
    struct errtext ignored;
    json_auto_t *record = NULL;
    if (archive_key_of_file(file, key) && is_recent(s, key) &&
        !failed(archive_record_load(request->folder, key, &record, &ignored)) &&
        detail(record, "mail", "payment") != NULL && archive_record_is_owned(s->archive, record) &&
        archive_record_of_ledger(record, &request->law->session->profile)) {
        const char *id = case_of(record, &s->arena);
        const json_t *other = json_object_get(s->latest, id);
        if (other == NULL || is_later(record, other)) {
            json_object_set_nocheck(s->latest, id, record);
        }
    }
    return true;
}

/* *ret is NULL if she has no such case any more. It lasts until the next call. */
static err find_case(struct search *s, const json_t *record, const struct dues_case **ret)
{
    struct dues_cases cases = {0};
    arena_reset(&s->arena);
    const char *id = case_of(record, &s->arena);
    TRY(dues_of_party(s->dues, json_get_text(record, "who"), &s->arena, &cases));
    *ret = NULL;
    for (size_t i = 0; i < cases.count; i++) {
        if (strcmp(cases.list[i].id, id) == 0) {
            // cppcheck-suppress autoVariables ; the list is in the arena
            *ret = &cases.list[i];
        }
    }
    return err_ok();
}

/* False for an invoice, which never changes and so has no such text. */
static bool states_other_payments(struct search *s, const json_t *record, const struct dues_case *c)
{
    const char *stated = json_string_value(detail(record, "state", "payments"));
    const char *current = c == NULL ? NULL : letters_payments_text(c, &s->arena);
    return stated != NULL && current != NULL && strcmp(current, stated) != 0;
}

/* *ret stays NULL unless a debit has become a transfer, or the reverse. The means need no reads of
 * her own, so only the few whom this concerns cost any. */
static err find_other_method(struct search *s, const json_t *record, const char **ret)
{
    const bool was_debit = announced_method(record) == PAYMENT_DEBIT;
    const enum payment_method other = was_debit ? PAYMENT_TRANSFER : PAYMENT_DEBIT;
    const char *stated = json_string_value(detail(record, "state", "payments"));
    const struct dues_case *c = NULL;
    struct dues_means means;
    arena_reset(&s->arena);
    TRY(dues_means_of_debt(s->dues, json_get_text(record, "who"), s->today, &means));
    bool may_have_missed = false;
    if (is_about_bill(record) && means.method == PAYMENT_DEBIT && stated != NULL) {
        int32_t last_debit = NO_DAY;
        TRY(dues_last_debit(s->dues, json_get_text(record, "who"), case_of(record, &s->arena),
                            &last_debit));
        may_have_missed = letters_announces_missed_debit(stated, last_debit, &means, s->today);
    }
    if (means.method == other || may_have_missed) {
        TRY(find_case(s, record, &c));
    }
    /* A current letter may state an order that is still open, and the transfer after it. */
    if (c == NULL || !(is_kind(record, "invoice") || states_other_payments(s, record, c))) {
        return err_ok();
    }
    if (dues_replaces_debit(c)) {
        *ret = may_have_missed ? "transfer" : NULL;
    } else if (was_debit && payment_any(c->payments, c->count, PAYMENT_TRANSFER)) {
        *ret = "transfer";
    } else if (!was_debit && payment_any(c->payments, c->count, PAYMENT_DEBIT) &&
               !letters_has_method(stated, PAYMENT_DEBIT, &s->arena)) {
        *ret = "debit";
    }
    return err_ok();
}

/* As when an order was withdrawn and made again after a relief. An account's next invoice explains
 * its debit, but a tax bill has only its notice. */
static err find_other_order(struct search *s, const json_t *record, const char **ret)
{
    const char *stated = json_string_value(detail(record, "state", "payments"));
    struct dues_case ordered = {0};
    if (stated == NULL || !is_kind(record, "notice")) {
        return err_ok();
    }
    arena_reset(&s->arena);
    TRY(dues_of_orders(s->dues, json_get_text(record, "who"), case_of(record, &s->arena), &s->arena,
                       &ordered));
    for (size_t i = 0; i < ordered.count; i++) {
        const struct payment *order = &ordered.payments[i];
        if (order->cents > 0 && !letters_announces_debit(stated, order, &s->arena)) {
            *ret = "order";
        }
    }
    return err_ok();
}

static err add_if_changed(struct search *s, const json_t *record, json_t *found)
{
    const char *change = NULL;
    TRY(find_other_method(s, record, &change));
    if (change == NULL) {
        TRY(find_other_order(s, record, &change));
    }
    if (change != NULL) {
        const bool is_bill = is_about_bill(record);
        json_t *one = json_pack("{ss ss ss ss ss}", "document", json_get_text(record, "key"), "who",
                                json_get_text(record, "who"), "case", case_of(record, &s->arena),
                                "write", is_bill ? "notice" : "statement", "change", change);
        json_array_append_new(found, one);
    }
    return err_ok();
}

static err mark_if_outdated(struct search *s, json_t *letter)
{
    const struct archive_request *request = &s->archive->request;
    const struct dues_case *c = NULL;
    json_t *record = NULL;
    TRY(archive_record_load(request->folder, json_get_text(letter, "document"), &record,
                            &request->law->session->why));
    err e = detail(record, "state", "payments") == NULL ? err_ok() : find_case(s, record, &c);
    if (states_other_payments(s, record, c)) {
        json_object_set_new(letter, "outdated", json_true());
    }
    const char *change = NULL;
    if (!failed(e) && is_kind(record, "invoice") && announced_method(record) != PAYMENT_UNKNOWN) {
        e = find_other_method(s, record, &change);
    }
    if (change != NULL) { /* it cannot be written again, and must be sent all the same */
        json_set_text(letter, "change", change);
    }
    json_decref(record);
    return e;
}

static err compare(struct search *s, const json_t *letters, json_t *to_correct)
{
    for (void *at = json_object_iter(s->latest); at != NULL;
         at = json_object_iter_next(s->latest, at)) {
        const json_t *record = json_object_iter_value(at);
        const bool asks = announced_method(record) != PAYMENT_UNKNOWN;
        if (asks) {
            TRY(add_if_changed(s, record, to_correct));
        }
    }
    for (size_t i = 0; i < json_array_size(letters); i++) {
        TRY(mark_if_outdated(s, json_array_get(letters, i)));
    }
    return err_ok();
}

static err compare_with_list(struct search *s, const char *directory, const json_t *letters,
                             json_t *to_correct)
{
    const struct archive_request *source = &s->archive->request;
    const struct issuer_list_request request = {
        .law = source->law, .folder = source->folder, .issuer = source->issuer, .dry_run = true};
    struct issuer_list list = {0};
    err e = err_ok();
    if (issuer_list_load(&request, &list) == EXIT_DONE && list.found) {
        s->dues = dues_new(&(struct dues_request){
            .archive = s->archive, .list = &list, .directory = directory, .today = s->today});
        e = compare(s, letters, to_correct);
        dues_free(s->dues);
    }
    issuer_list_done(&list);
    return err_is(e, ERR_DENIED) ? err_ok() : e; /* whoever only posts may not read accounts */
}

err overtaken_add(struct archive *a, const char *directory, bool checks_letters, json_t *report)
{
    struct law *law = a->request.law;
    json_t *to_correct = json_array();
    json_object_set_new(report, "to_correct", to_correct);
    TRY(law_compile(law));
    if (!dues_supports(law)) {
        return err_ok();
    }
    struct search s = {
        .archive = a, .latest = json_object(), .today = registry_day(law, time(NULL))};
    arena_init(&s.arena, BYTES_MAX);
    struct stat facts;
    if (stat(arena_printf(&s.arena, "%s/" FOLDER_ARCHIVE, a->request.folder->path), &facts) == 0) {
        s.last_issued = facts.st_mtime;
    }
    err e = folder_archive_walk(a->request.folder, &s, &law->session->why, note_document);
    if (!failed(e) && json_object_size(s.latest) > 0) {
        const json_t *letters = checks_letters ? json_object_get(report, "letters") : NULL;
        e = compare_with_list(&s, directory, letters, to_correct);
    }
    arena_done(&s.arena);
    json_decref(s.latest);
    return e;
}
