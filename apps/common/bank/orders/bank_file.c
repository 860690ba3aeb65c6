#include "apps/common/bank/orders/bank_file.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "input/json_access.h"

#define TEXT_FIELD(name)                                                                           \
    {#name, offsetof(struct sepa_holder, name), sizeof((struct sepa_holder){0}.name)}

/* The names are part of the archive's format. */
static const struct {
    const char *name;
    size_t offset, size;
} ACCOUNT_FIELDS[] = {
    TEXT_FIELD(name),    TEXT_FIELD(iban),     TEXT_FIELD(bic),
    TEXT_FIELD(street),  TEXT_FIELD(postcode), TEXT_FIELD(city),
    TEXT_FIELD(country), TEXT_FIELD(mandate),  TEXT_FIELD(creditor),
};
enum { ACCOUNT_FIELD_COUNT = sizeof ACCOUNT_FIELDS / sizeof *ACCOUNT_FIELDS };

static json_t *encode_account(struct bank_tables *b, const struct sepa_holder *h)
{
    json_t *account = json_pack("{s:s,s:s*}", "party", h->party, "signed",
                                h->mandate[0] == '\0' ? NULL : bank_tables_day(b, h->signed_day));
    for (size_t i = 0; i < ACCOUNT_FIELD_COUNT; i++) {
        const char *text = (const char *)h + ACCOUNT_FIELDS[i].offset;
        if (text[0] != '\0') {
            json_set_text(account, ACCOUNT_FIELDS[i].name, text);
        }
    }
    return account;
}

static json_t *encode_payment(struct bank_tables *b, const struct bank_payment *p)
{
    const struct pain_amendment *amendment = &p->pain.amendment;
    json_t *releases = p->release_count == 0 ? NULL : json_array();
    for (size_t i = 0; i < p->release_count; i++) {
        json_array_append_new(releases, json_string(p->releases[i]));
    }
    return json_pack("{s:s,s:s,s:I,s:s,s:o,s:o*,s:s*,s:s*,s:o*,s:o*}", "id", p->pain.id, "who",
                     p->who, "cents", (json_int_t)p->pain.cents, "text", p->pain.text, "account",
                     encode_account(b, p->pain.holder), "new_account",
                     amendment->new_account ? json_true() : NULL, "original_creditor",
                     amendment->creditor, "original_creditor_name", amendment->creditor_name,
                     "released", p->released ? json_true() : NULL, "releases", releases);
}

static json_t *encode(struct bank_tables *b, const struct bank_file *file)
{
    json_t *payments = json_array();
    for (size_t i = 0; i < file->count; i++) {
        json_array_append_new(payments, encode_payment(b, &file->payments[i]));
    }
    require(json_array_size(payments) == file->count);
    return json_pack("{s:s,s:s,s:o,s:o}", "format", pain_name(file->edition, file->batch->collects),
                     "text", file->text, "account", encode_account(b, file->own), "payments",
                     payments);
}

static struct bytes text_of(const json_t *object, const char *name)
{
    return session_text(json_get_text_or_null(object, name));
}

/* NULL: pain_write could not use it. */
static const struct sepa_holder *decode_account(const json_t *account, struct arena *a)
{
    struct sepa_holder *h = arena_new(a, 1, sizeof *h);
    h->party = arena_text(a, text_of(account, "party"));
    for (size_t i = 0; i < ACCOUNT_FIELD_COUNT; i++) {
        const char *text = json_get_text_or_null(account, ACCOUNT_FIELDS[i].name);
        if (text == NULL) {
            continue;
        }
        if (strlen(text) >= ACCOUNT_FIELDS[i].size || strpbrk(text, "<&") != NULL) {
            return NULL;
        }
        memcpy((char *)h + ACCOUNT_FIELDS[i].offset, text, strlen(text) + 1);
    }
    if (h->mandate[0] != '\0' && !rules_day_parse(text_of(account, "signed"), &h->signed_day)) {
        return NULL;
    }
    return h->name[0] != '\0' && h->iban[0] != '\0' ? h : NULL;
}

/* *ret is NULL if there is none. False: pain_write could not use it. */
static bool decode_optional(const json_t *object, const char *name, struct arena *a,
                            const char **ret)
{
    const struct bytes text = text_of(object, name);
    *ret = text.size == 0 ? NULL : arena_text(a, text);
    return *ret == NULL || strpbrk(*ret, "<&") == NULL;
}

static bool decode_payment(const json_t *one, struct arena *a, struct bank_payment *ret)
{
    const json_t *releases = json_object_get(one, "releases");
    const size_t count = json_array_size(releases);
    const char **ids = count == 0 ? NULL : arena_new(a, count, sizeof *ids);
    for (size_t i = 0; i < count; i++) {
        ids[i] = arena_text(a, session_text(json_string_value(json_array_get(releases, i))));
    }
    *ret =
        (struct bank_payment){.pain = {.id = arena_text(a, text_of(one, "id")),
                                       .cents = json_get_int(one, "cents"),
                                       .holder = decode_account(json_object_get(one, "account"), a),
                                       .text = arena_text(a, text_of(one, "text")),
                                       .amendment.new_account = json_get_bool(one, "new_account")},
                              .who = arena_text(a, text_of(one, "who")),
                              .released = json_get_bool(one, "released"),
                              .releases = ids,
                              .release_count = count};
    struct pain_amendment *amendment = &ret->pain.amendment;
    return ret->pain.holder != NULL &&
           decode_optional(one, "original_creditor", a, &amendment->creditor) &&
           decode_optional(one, "original_creditor_name", a, &amendment->creditor_name);
}

static bool decode(struct bank_file *file, struct arena *a)
{
    const json_t *details = file->entry.details;
    const json_t *payments = json_object_get(details, "payments");
    const bool collects = file->batch->collects;
    const struct bytes format_2009 = bytes_text(pain_name(PAIN_2009, collects));
    file->edition = bytes_equal(text_of(details, "format"), format_2009) ? PAIN_2009 : PAIN_2019;
    file->text = arena_text(a, text_of(details, "text"));
    file->own = decode_account(json_object_get(details, "account"), a);
    file->count = json_array_size(payments);
    file->payments = arena_new(a, file->count + 1, sizeof *file->payments);
    for (size_t i = 0; i < file->count; i++) {
        struct bank_payment *p = &file->payments[i];
        if (!decode_payment(json_array_get(payments, i), a, p) ||
            (collects && p->pain.holder->mandate[0] == '\0')) {
            return false;
        }
        (void)map_put(&file->by_id, bytes_text(p->pain.id), p);
    }
    return file->own != NULL && (!collects || file->own->creditor[0] != '\0');
}

/* The time of ordering is not among the facts: a batch that a disaster recovery has lost is
 * recorded again, and keeps its file. */
static struct archive_id id_of(struct bank_tables *b, const struct bank_file *file)
{
    const struct bank_tables_batch *batch = file->batch;
    return (struct archive_id){.kind = BANK_FILE_KIND,
                               .number = batch->name,
                               .who = file->signer,
                               .facts = arena_printf(&b->arena, "%s, due %s",
                                                     batch->collects ? "collect" : "pay",
                                                     bank_tables_day(b, batch->due))};
}

static err find_signer(struct bank_tables *b, const struct bank_tables_batch *batch,
                       const char **ret)
{
    const struct rules_program *version = law_today(&b->law);
    if (batch->made_s != BANK_NOT_ORDERED) {
        TRY(law_in_force(&b->law, bank_tables_day_ordered(b, batch), &version));
    }
    const struct rules_event_facts *event =
        rules_program_event_find(version, bytes_text("bank_order"));
    *ret = event != NULL && event->signer_count == 1 ? arena_text(&b->arena, event->signers[0])
                                                     : b->issuer;
    return err_ok();
}

/* On the day of a handover, the date does not tell who signed a batch. The archive does. */
static err find_under_predecessor(struct bank_tables *b, struct archive *archive,
                                  struct bank_file *file)
{
    const struct errtext conflict = b->session.why;
    struct law_parties earlier;
    TRY(law_predecessors(&b->law, bytes_text(b->issuer), &earlier));
    for (size_t i = 0; i < earlier.count; i++) {
        struct bank_file hers = {.batch = file->batch,
                                 .signer = arena_text(&b->arena, earlier.names[i])};
        const struct archive_id id = id_of(b, &hers);
        const err e = archive_find(archive, &id, &hers.entry);
        if (!failed(e) && hers.entry.state == ARCHIVE_FOUND) {
            archive_entry_done(&file->entry);
            file->entry = hers.entry;
            file->signer = hers.signer;
            return err_ok();
        }
        archive_entry_done(&hers.entry);
        TRY(e);
    }
    b->session.why = conflict;
    return err_ok();
}

err bank_file_find(struct bank_tables *b, struct archive *archive,
                   const struct bank_tables_batch *batch, struct bank_file *ret)
{
    *ret = (struct bank_file){.batch = batch};
    map_init(&ret->by_id, 0, 0);
    TRY(find_signer(b, batch, &ret->signer));
    if (!archive->as_issuer && !b->reads_visible) {
        return err_ok();
    }
    const struct archive_id id = id_of(b, ret);
    TRY(archive_find(archive, &id, &ret->entry));
    if (ret->entry.state == ARCHIVE_CONFLICT) {
        TRY(find_under_predecessor(b, archive, ret));
    }
    if (ret->entry.state == ARCHIVE_FOUND && !decode(ret, &b->arena)) {
        return err_fail(
            &b->session.why, ERR_CORRUPT,
            "the archived details of %s are damaged; restore the directory from its backup",
            batch->name);
    }
    return err_ok();
}

const struct bank_payment *bank_file_payment(const struct bank_file *file,
                                             const struct match_order *order)
{
    const struct bank_payment *p = map_get(&file->by_id, bytes_text(order->id));
    for (size_t i = 0; i < file->count && p == NULL && order->id[0] == '\0'; i++) {
        p = strcmp(file->payments[i].who, order->who) == 0 ? &file->payments[i] : NULL;
    }
    if (p == NULL || strcmp(p->who, order->who) != 0 || p->pain.cents != llabs(order->cents)) {
        return NULL;
    }
    return p;
}

/* The caller frees *ret_payments, to which the result refers. */
static struct pain_batch as_pain(const struct bank_file *file, struct pain_payment **ret_payments)
{
    require(file->count > 0);
    struct pain_payment *payments = mem_new(file->count, sizeof *payments);
    for (size_t i = 0; i < file->count; i++) {
        payments[i] = file->payments[i].pain;
    }
    *ret_payments = payments;
    return (struct pain_batch){.edition = file->edition,
                               .collects = file->batch->collects,
                               .id = file->batch->name,
                               .made_s = file->batch->made_s,
                               .due = file->batch->due,
                               .own = file->own,
                               .payments = payments,
                               .count = file->count};
}

bool bank_file_add_payer_address(struct bank_tables *b, struct bank_file *file)
{
    SCOPED_FREE struct pain_payment *payments = NULL;
    const struct pain_batch batch = as_pain(file, &payments);
    const bool needed = pain_needs_payer_address(&batch);
    if (!needed) {
        return true;
    }
    struct sepa_holder *own = arena_new(&b->arena, 1, sizeof *own);
    if (!holders_with_address(&b->holders, file->own, own)) {
        return false;
    }
    file->own = own;
    return true;
}

void bank_file_render(const struct bank_file *file, struct buf *out)
{
    SCOPED_FREE struct pain_payment *payments = NULL;
    const struct pain_batch batch = as_pain(file, &payments);
    pain_write(&batch, out);
}

err bank_file_issue(struct bank_tables *b, struct archive *archive, struct bank_file *file,
                    struct buf *ret)
{
    require(file->entry.state == ARCHIVE_NEW);
    bank_file_render(file, ret);
    if (ret->overflow || !archive->as_issuer) {
        return err_ok();
    }
    const struct archive_id id = id_of(b, file);
    const struct archive_file issued = {
        .extension = "xml", .content = buf_bytes(ret), .details = encode(b, file)};
    const err e = archive_issue(archive, &id, &issued, &file->entry);
    json_decref(issued.details);
    return e;
}

void bank_file_done(struct bank_file *file)
{
    archive_entry_done(&file->entry);
    map_done(&file->by_id);
}
