#include "apps/common/bank/tables/bank_plans.h"

#include <stdlib.h>

#include "apps/common/directory/planned_accounts.h"
#include "base/hex.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "crypto/sha256.h"
#include "input/json_access.h"

static json_t *fingerprint(const char *batch, const struct sepa_holder *account)
{
    require(account != NULL);
    const struct bytes parts[] = {bytes_of(batch, strlen(batch) + 1),
                                  bytes_of(account->iban, strlen(account->iban) + 1),
                                  bytes_text(account->mandate)};
    uint8_t hash[SHA256_SIZE];
    char text[2 * SHA256_SIZE + 1];
    sha256_tagged("concordat/bank-plan/v1\n", parts, sizeof parts / sizeof *parts, hash);
    hex_encode(bytes_of(hash, sizeof hash), text);
    return json_string(text);
}

static err damaged(struct bank_tables *b, const char *path)
{
    return err_fail(&b->session.why, ERR_CORRUPT,
                    "%s is unreadable or damaged; restore it, or delete it and check the accounts "
                    "in the next bank file",
                    path);
}

err bank_plans_read(struct bank_tables *b, int32_t today, struct bank_plans *ret)
{
    char path[PATH_MAX];
    const bool exists = folder_find(&b->folder, PLANNED_ACCOUNTS_FILE, path);
    *ret = (struct bank_plans){.batches = exists ? json_load_file(path, 0, NULL) : json_object()};
    if (!json_is_object(ret->batches)) {
        return damaged(b, path);
    }
    const char *name;
    json_t *plan;
    void *next;
    json_object_foreach_safe(ret->batches, next, name, plan)
    {
        int32_t due = 0;
        if (!rules_day_parse(session_text(json_get_text_or_null(plan, "due")), &due) ||
            !json_is_object(json_object_get(plan, "accounts"))) {
            return damaged(b, path);
        }
        if (due < today && bank_tables_batch(b, name) == NULL) {
            bank_plans_remove(ret, name);
        }
    }
    return err_ok();
}

enum bank_plan_match bank_plans_compare(const struct bank_plans *plans, const struct bank_tables *b,
                                        const char *batch, const struct sepa_holder *account)
{
    const json_t *plan = json_object_get(plans->batches, batch);
    const json_t *planned =
        account == b->own ? json_object_get(plan, "own")
                          : json_object_get(json_object_get(plan, "accounts"), account->party);
    if (planned == NULL) {
        return BANK_PLAN_NONE;
    }
    json_auto_t *current = fingerprint(batch, account);
    const bool same = json_equal(planned, current);
    return same ? BANK_PLAN_SAME : BANK_PLAN_DIFFERS;
}

bool bank_plans_add(struct bank_plans *plans, struct bank_tables *b,
                    const struct bank_tables_batch *batch, const struct match_order *orders)
{
    if (bank_plans_compare(plans, b, batch->name, b->own) == BANK_PLAN_DIFFERS) {
        return false;
    }
    for (size_t i = 0; i < batch->count; i++) {
        const struct sepa_holder *account = holders_find(&b->holders, orders[i].holder);
        if (bank_plans_compare(plans, b, batch->name, account) == BANK_PLAN_DIFFERS) {
            return false;
        }
    }

    if (json_object_get(plans->batches, batch->name) == NULL) {
        json_object_set_new(plans->batches, batch->name,
                            json_pack("{s:s,s:s,s:o,s:{}}", "owner", b->own->party, "due",
                                      bank_tables_day(b, batch->due), "own",
                                      fingerprint(batch->name, b->own), "accounts"));
    }
    json_t *accounts = json_object_get(json_object_get(plans->batches, batch->name), "accounts");
    for (size_t i = 0; i < batch->count; i++) {
        json_object_set_new(accounts, orders[i].holder,
                            fingerprint(batch->name, holders_find(&b->holders, orders[i].holder)));
    }
    plans->modified = true;
    return true;
}

void bank_plans_set_format(struct bank_plans *plans, const char *batch,
                           struct bank_plan_format format)
{
    json_t *plan = json_object_get(plans->batches, batch);
    if (plan == NULL) {
        return;
    }
    json_object_del(plan, "edition");
    json_object_del(plan, "text");
    if (format.edition == PAIN_2009) {
        json_set_text(plan, "edition", "2009");
    }
    if (format.text != NULL) {
        json_object_set_new(plan, "text", show_text(bytes_text(format.text)));
    }
    plans->modified = true;
}

struct bank_plan_format bank_plans_format(const struct bank_plans *plans, struct bank_tables *b,
                                          const char *batch)
{
    const json_t *plan = json_object_get(plans->batches, batch);
    const struct bytes edition = session_text(json_get_text_or_null(plan, "edition"));
    const char *text = json_get_text_or_null(plan, "text");
    return (struct bank_plan_format){
        .edition = bytes_equal(edition, bytes_text("2009")) ? PAIN_2009 : PAIN_2019,
        .text = text == NULL ? NULL : arena_text(&b->arena, bytes_text(text))};
}

bool bank_plans_has(const struct bank_plans *plans, const char *batch)
{
    return json_object_get(plans->batches, batch) != NULL;
}

void bank_plans_remove(struct bank_plans *plans, const char *batch)
{
    if (json_object_del(plans->batches, batch) == 0) {
        plans->modified = true;
    }
}

err bank_plans_store(struct bank_plans *plans, struct bank_tables *b)
{
    if (!plans->modified) {
        return err_ok();
    }
    SCOPED_FREE char *text = json_dumps(plans->batches, JSON_COMPACT);
    require(text != NULL);
    const err e = folder_put(&b->folder, PLANNED_ACCOUNTS_FILE, bytes_text(text), &b->session.why);
    plans->modified = failed(e);
    return e;
}

void bank_plans_done(struct bank_plans *plans)
{
    json_decref(plans->batches);
    *plans = (struct bank_plans){0};
}
