#include "apps/formats/bank/kept.h"

#include <stddef.h>
#include <stdio.h>

#include "apps/formats/bank/statement.h"
#include "input/json_access.h"
#include "rules/model/civil.h"

/* The members of a struct camt_payment. Those that are empty, false or 0 are not written. */
enum kind { TEXT, FLAG, CENTS };
#define MEMBER(name, kind)                                                                         \
    {#name, kind, offsetof(struct camt_payment, name), sizeof((struct camt_payment){0}.name)}
static const struct member {
    const char *name;
    enum kind kind;
    size_t offset, size;
} MEMBERS[] = {
    MEMBER(cents, CENTS),     MEMBER(instructed, CENTS),    MEMBER(charges, CENTS),
    MEMBER(end_to_end, TEXT), MEMBER(mandate, TEXT),        MEMBER(batch, TEXT),
    MEMBER(message, TEXT),    MEMBER(iban, TEXT),           MEMBER(name, TEXT),
    MEMBER(text, TEXT),       MEMBER(reason, TEXT),         MEMBER(returned, FLAG),
    MEMBER(fee, FLAG),        MEMBER(return_in_text, FLAG), MEMBER(ordered, FLAG),
    MEMBER(untyped, FLAG),    MEMBER(appended, CENTS),
};
#define MEMBERS_END (MEMBERS + sizeof MEMBERS / sizeof *MEMBERS)

/* ---- writing ---- */

/* A text of a damaged file may not be UTF-8. */
static json_t *text_json(const char *text)
{
    json_t *valid = json_string(text);
    return valid != NULL ? valid : json_string("?");
}

static json_t *member_json(const struct camt_payment *p, const struct member *member)
{
    const char *at = (const char *)p + member->offset;
    int64_t cents = 0;
    switch (member->kind) {
    case TEXT:
        return *at == '\0' ? NULL : text_json(at);
    case FLAG:
        return *at == 0 ? NULL : json_true();
    case CENTS:
        memcpy(&cents, at, sizeof cents);
        break;
    }
    return cents == 0 ? NULL : json_integer(cents);
}

json_t *kept_payment(const struct camt_payment *p, uint32_t no)
{
    json_t *payment = json_pack("{s:I}", "no", (json_int_t)no);
    for (const struct member *member = MEMBERS; member < MEMBERS_END; member++) {
        json_t *value = member_json(p, member);
        if (value != NULL) {
            json_object_set_new(payment, member->name, value);
        }
    }
    return payment;
}

/* ---- reading ---- */

bool kept_read_day(const json_t *object, const char *name, int32_t *ret)
{
    const char *text = json_get_text_or_null(object, name);
    return text != NULL && civil_day_parse(bytes_text(text), ret) == NUM_OK;
}

bool kept_read_cents(const json_t *object, const char *name, int64_t *ret)
{
    const json_t *value = json_object_get(object, name);
    *ret = json_integer_value(value);
    return (value == NULL || json_is_integer(value)) && *ret >= -STATEMENT_CENTS_MAX &&
           *ret <= STATEMENT_CENTS_MAX;
}

/* A missing one is "". */
static bool read_text(const json_t *object, const char *name, char *ret, size_t size)
{
    const json_t *value = json_object_get(object, name);
    const char *text = value == NULL ? "" : json_string_value(value);
    return text != NULL && (size_t)snprintf(ret, size, "%s", text) < size;
}

static bool read_member(const json_t *payment, const struct member *member, struct camt_payment *p)
{
    char *at = (char *)p + member->offset;
    const bool flag = json_get_bool(payment, member->name);
    int64_t cents = 0;
    switch (member->kind) {
    case TEXT:
        return read_text(payment, member->name, at, member->size);
    case FLAG:
        memcpy(at, &flag, sizeof flag);
        return true;
    case CENTS:
        break;
    }
    const bool valid = kept_read_cents(payment, member->name, &cents);
    memcpy(at, &cents, sizeof cents);
    return valid;
}

bool kept_read_payment(const json_t *payment, struct camt_payment *ret)
{
    const json_int_t no = json_get_int(payment, "no");
    bool valid = no > 0 && no <= CAMT_ITEMS_MAX;
    *ret = (struct camt_payment){.no = (uint32_t)no};
    for (const struct member *member = MEMBERS; member < MEMBERS_END; member++) {
        valid = valid && read_member(payment, member, ret);
    }
    return valid && ret->cents != 0 && ret->charges >= 0;
}
