/* A term can make a contract record its data in a newer form. A script that reads the tables or
 * events of the older form must then not take an empty answer for the absence of data. */
#ifndef CLI_COMMON_REPLACEMENT_H
#define CLI_COMMON_REPLACEMENT_H

#include "cli/common/session.h"

/* Each list ends with NULL. */
struct replaced_form {
    const char *term, *new_value, *old_value;
    const char *const *old_tables, *const *old_events;
    const char *const *new_tables; /* a row in any of them shows that the newer form is in use */
    const char *new_event;
    const char *advice; /* how to read the newer form */
};

enum replacement_answer {
    REPLACEMENT_ANSWER_EMPTY,
    REPLACEMENT_ANSWER_FOUND,
    REPLACEMENT_ANSWER_AWAITED, /* a stream that has no end is about to begin */
};

struct replacement_read {
    struct bytes contract; /* empty: all */
    struct bytes name;     /* of the table or event */
    bool is_event;
    enum replacement_answer answer;
};

/* Checks a read of any table or event; only the older form costs a call. Fails with DENIED if the
 * answer is empty, or would stay so, although there are data in the newer form. Warns if it is
 * incomplete. */
err replacement_check(struct session *s, const struct replaced_form *r,
                      const struct replacement_read *read) ERR_MUST_USE;

#endif
