/* The ledgers that are installed on this machine (base/instance.h). */
#ifndef CLI_DOCTOR_INSTANCES_H
#define CLI_DOCTOR_INSTANCES_H

#include <jansson.h>

#include "base/arena.h"

#define INSTANCE_NODE_DIR "/etc/concordat"
#define INSTANCE_GATEWAY_DIR "/etc/concordat-gateway"
#define INSTANCE_MAIL_DIR "/etc/concordat-mail"

struct instances {
    const char **names;
    size_t count;
};

/* Those with a configuration of any service, in the order of their names. */
struct instances instances_find(struct arena *a);

/* A directory or unit of that instance. */
const char *instance_name(struct arena *a, const char *plain, const char *instance);

/* A file in such a directory; NULL if there is none. One that the user may not look for counts, so
 * that its reader says why it cannot be read. */
const char *instance_file(struct arena *a, const char *dir, const char *instance, const char *file);

/* That of the calling service, of the profile's directory in /etc, or of the settings.yaml beside
 * the profile; else "". */
const char *instance_of_profile(struct arena *a, const char *path);

/* Applies instance_remedy to the "remedy" of each finding. */
void instance_adapt_remedies(struct arena *a, json_t *findings, const char *instance);

#endif
