/* The retention schedule of a ledger (docs/reference/contracts/retention.md).
 *
 *     schedule_read > JSON > schedule_document > text, HTML, PDF */
#ifndef APPS_COMMON_SCHEDULE_SCHEDULE_H
#define APPS_COMMON_SCHEDULE_SCHEDULE_H

#include <jansson.h>

#include "apps/common/letters/labels.h"
#include "apps/formats/document/document.h"
#include "cli/common/session.h"

struct schedule_request {
    const char *const *contracts; /* none: all that are deployed */
    size_t contract_count;
    const char *presentation; /* a file with translations that come first; may be NULL */
    struct locale locale;
};

/* Fills an empty object. It needs no read permission. The reason is in the session's `why`. Fails
 * with INVALID if there is no such contract. */
err schedule_read(struct session *s, const struct schedule_request *request,
                  json_t *schedule) ERR_MUST_USE;

/* A new entry of the schedule's `contracts`, with only what the text says on that day. */
json_t *schedule_of_version(const struct rules_program *program, const struct labels *labels,
                            const struct locale *locale, int32_t day);

/* `controller` is the name for its letterhead, or NULL. */
void schedule_document(const json_t *schedule, const struct locale *locale, const char *controller,
                       struct document *ret);

#endif
