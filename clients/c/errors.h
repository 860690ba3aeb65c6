/* Making the errors of concordat.h, and the checks that its functions begin with. */
#ifndef CLIENTS_C_ERRORS_H
#define CLIENTS_C_ERRORS_H

#include "base/err.h"
#include "clients/c/concordat.h"

enum { ERROR_TEXT_BYTES_MAX = 4096 }; /* of a name, a key or an id that a program passes */

/* What an error says besides its cause. */
struct error_facts {
    enum concordat_kind kind;
    const char *remedy;
    const char *reason, *path;   /* may be NULL */
    struct concordat_done *done; /* becomes the error's; may be NULL */
};

/* Sets *error, which is NULL. Returns false. */
bool error_set(struct concordat_error **error, const struct error_facts *facts, const char *fmt,
               ...) ERR_PRINTF(3, 4);

/* The same with kind and remedy alone. */
#define ERROR_SET(error, what, advice, ...)                                                        \
    error_set((error), &(struct error_facts){.kind = (what), .remedy = (advice)}, __VA_ARGS__)

/* The same for a call that the manual does not allow. */
#define ERROR_MISUSE(error, ...)                                                                   \
    ERROR_SET((error), CONCORDAT_ERROR, "correct the call: see libconcordat(3)", __VA_ARGS__)

/* Each of these answers whether the function may go on: no error is set, and it sets none. */

/* What has that name is not NULL. */
bool error_unless_given(struct concordat_error **error, const void *pointer, const char *name);

/* It is a text of UTF-8, and not too long. */
bool error_unless_text(struct concordat_error **error, const char *text, const char *name);

/* No member is set that only a later library knows. */
bool error_unless_zero(struct concordat_error **error, const void *const reserved[], size_t size);

#define REMEDY_REUSED_ID                                                                           \
    "check the first request with concordat_outcome_of: if it was accepted, a retry under a "      \
    "new request id would be recorded twice"

#endif
