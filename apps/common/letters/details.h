/* Copies a document's details between structs and the JSON object in its archive record. One
 * function lists the fields for both directions. Their names are a stored format. */
#ifndef APPS_COMMON_LETTERS_DETAILS_H
#define APPS_COMMON_LETTERS_DETAILS_H

#include <jansson.h>

#include "apps/formats/document/contact.h"

struct details {
    json_t *object;
    bool restoring; /* texts then refer to the object; what it lacks is NULL or 0 */
};

/* A nested object. */
struct details details_part(struct details d, const char *name);

void details_text(struct details d, const char *name, const char **text);
void details_number(struct details d, const char *name, int64_t *number);
void details_day(struct details d, const char *name, int32_t *day);
void details_language(struct details d, enum rules_language *language);
void details_contact(struct details d, const char *name, struct contact *contact);

#endif
