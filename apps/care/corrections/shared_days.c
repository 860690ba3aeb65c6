#include "apps/care/corrections/shared_days.h"

#include <string.h>

#include "clients/core/row_fields.h"

static void take_counted_day(void *days, struct table_row *row)
{
    if (field_int(row, "minutes") > 0) {
        json_object_set_new(days, field_text(row, "day"), json_true());
    }
}

static bool may_share_days(const struct care_claim *claim, const struct care_claim *other)
{
    return strcmp(claim->agreement, other->agreement) != 0 &&
           strcmp(claim->caregiver, other->caregiver) == 0 && claim->from <= other->through &&
           other->from <= claim->through && (other->is_open || other->paid + other->own > 0);
}

static err compare(struct casebook *book, struct care_claim *claim, const struct care_claim *other)
{
    json_auto_t *ours = json_object();
    json_auto_t *theirs = json_object();
    err e = casebook_scan(book, "line", claim->id, take_counted_day, ours);
    if (!failed(e)) {
        e = casebook_scan(book, "line", other->id, take_counted_day, theirs);
    }
    for (void *i = json_object_iter(ours); i != NULL; i = json_object_iter_next(ours, i)) {
        const char *day = json_object_iter_key(i);
        if (claim->shared_day.claim == NULL && json_object_get(theirs, day) != NULL) {
            claim->shared_day =
                (struct shared_day){other->id, arena_text(&book->arena, bytes_text(day))};
        }
    }
    return e;
}

err shared_days_find(struct casebook *book)
{
    for (size_t i = 0; i < book->count; i++) {
        struct care_claim *claim = book->claims[i];
        for (const struct care_claim *other = claim->first_of_client;
             other != NULL && claim->review != NULL; other = other->next_of_client) {
            if (may_share_days(claim, other)) {
                TRY(compare(book, claim, other));
            }
        }
    }
    return err_ok();
}
