/* The checks of `concordat doctor`. Each tries one part of an installation, and adds findings
 * (clients/core/diagnosis.h). A part that depends on a broken one is left out. */
#ifndef CLI_DOCTOR_DOCTOR_H
#define CLI_DOCTOR_DOCTOR_H

#include "cli/common/applications.h"
#include "clients/core/diagnosis.h"
#include "server/config/config.h"

enum { HOUR_S = 3600 };

struct doctor {
    const struct applications *applications; /* NULL in a build of the ledger alone */
    json_t *findings;
    struct arena arena;
    const char *instance;      /* "": the first ledger, or files that the user has named */
    const char *installed;     /* the instance whose installed file is being checked; or NULL */
    const char *profile;       /* the file with which the ledger was asked; NULL: none */
    const char *lists_profile; /* one that reads as the lists' owners; NULL: none */
    const char *own_directory; /* that of the user's profile; NULL: it has none */
    bool has_gateway_directory;
    uint32_t level;  /* the ledger's feature level; 0: no node has answered */
    bool is_lab;     /* the profile is that of a test ledger (lab.h) */
    bool is_removed; /* this machine's node was removed from the ledger */
};

static inline struct diagnosis doctor_part(const struct doctor *d, const char *part)
{
    return (struct diagnosis){d->findings, part};
}

/* The profile's credential, each node, the alarms and this machine's clock. */
void doctor_check_ledger(struct doctor *d, const struct profile *p);

/* Sets is_removed, which the other checks use. The profile may be NULL. */
void doctor_find_removal(struct doctor *d, const char *config, const struct profile *p);

/* This machine's node, with its backups. */
void doctor_check_node(struct doctor *d, const char *config);
void doctor_check_backups(struct doctor *d, const struct config *c);

/* This machine's gateway, with its proxy, sign-up and directory. */
void doctor_check_gateway(struct doctor *d, const char *config);

/* Reports it if the systemd timer of an installed service is stopped. */
void doctor_check_timer(struct doctor *d, const char *service);

void doctor_check_mail(struct doctor *d, const char *config);

#endif
