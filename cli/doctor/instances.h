/* The ledgers that are installed on this machine. An instance's units and directories end in
 * @NAME (deploy/systemd/template.sed); the first ledger's name is "". */
#ifndef CLI_DOCTOR_INSTANCES_H
#define CLI_DOCTOR_INSTANCES_H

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

/* A remedy whose `systemctl` and `journalctl` commands name the units of that instance. */
const char *instance_remedy(struct arena *a, const char *remedy, const char *instance);

#endif
