/* The labels of the presentation files that match a contract (docs/reference/presentation.md). */
#ifndef APPS_COMMON_LETTERS_LABELS_H
#define APPS_COMMON_LETTERS_LABELS_H

#include <jansson.h>

#include "apps/formats/text/locale.h"
#include "rules/rules.h"

#define PRESENTATION_OPTION                                                                        \
    {"presentation", "FILE", "NAME.ui.json, with the labels of a contract's own documents", false}

struct labels {
    json_t *by_key, *phrases; /* owned; NULL: none */
};

/* The file has one presentation, or a list of which those that match apply. `path` may be NULL. The
 * caller frees *ret either way. INVALID, IO. */
err labels_read(const char *path, const struct rules_program *program, struct labels *ret,
                struct errtext *reterr) ERR_MUST_USE;

/* The same, followed by the delivered files. A file for another contract is no error. */
err labels_read_with_delivered(const char *path, const struct rules_program *program,
                               struct labels *ret, struct errtext *reterr) ERR_MUST_USE;

/* The translation of a title or reason in the contract's source, or else that text itself. */
const char *labels_phrase(const struct labels *labels, const struct locale *locale,
                          const char *source);

/* The same, with the values that the program's terms have on that day in its placeholders. */
const char *labels_phrase_filled(const struct labels *labels, const struct locale *locale,
                                 struct bytes source, const struct rules_program *program,
                                 int32_t day);

/* In the locale's language, or else in English, or else in any. Returns NULL if there is no such
 * label. */
const char *labels_find(const struct labels *labels, const struct locale *locale, const char *key);

void labels_done(struct labels *labels);

#endif
