/* The settings file of a care scheme (docs/reference/care-scheme.md). No ledger access.
 * Days are checked texts of the form YYYY-MM-DD, so strcmp orders them. */
#ifndef APPS_CARE_APPLY_SCHEME_FILE_H
#define APPS_CARE_APPLY_SCHEME_FILE_H

#include "cli/template/settings.h"

/* In the order of deployment: each reads only earlier ones. */
enum care_contract {
    CONTRACT_MANDATES,
    CONTRACT_DOCUMENTS,
    CONTRACT_REGISTERS,
    CONTRACT_CARE,
    CONTRACT_RECOVERY,
    CARE_CONTRACTS,
};

struct care_template {
    const char *name;
    const char *used_as; /* its contract's name in the other templates */
    const char *suffix;  /* of the default name */
};

extern const struct care_template CARE_TEMPLATES[CARE_CONTRACTS];

enum care_role {
    ROLE_OFFICE,
    ROLE_CITY,
    ROLE_COUNCIL,
    ROLE_COURT,
    ROLE_AUDITOR,
    ROLE_PAYER,
    CARE_ROLES,
};

enum { MANDATE_TYPE_COUNT = 6 };

extern const char *const CARE_ROLE_NAMES[CARE_ROLES];
extern const char *const MANDATE_TYPES[MANDATE_TYPE_COUNT];

/* An officer and her last day, a holiday and its name, or a people list. */
struct file_entry {
    const char *key, *value;
    struct file_entry *next;
};

struct file_funder {
    const char *party;
    const char *until; /* its last day for new budgets, or NULL */
    bool attests[MANDATE_TYPE_COUNT];
    struct file_entry *officers;
    struct file_funder *next;
};

struct file_rate {
    const char *law, *kind;
    const char *amount; /* in canonical spelling */
    const char *since;
    size_t line;
    struct file_rate *next; /* the rates of one law and kind are adjacent, latest first */
};

struct file_party {
    const char *party;
    const char *institution, *key; /* each may be NULL */
    size_t line;
    struct file_party *next;
};

/* A text is NULL if the file omits it. */
struct scheme_file {
    const char *name, *zone, *effective; /* required */
    const char *laws;                    /* required: "Wlz | Wmo" */
    const char *title, *institution, *board, *checker;
    const char *roles[CARE_ROLES];         /* the payer is required */
    const char *contracts[CARE_CONTRACTS]; /* never NULL */
    const char *titles[CARE_CONTRACTS];    /* NULL: it follows from `title` */
    struct template_settings terms[CARE_CONTRACTS];
    struct file_funder *funders; /* at least one */
    struct file_rate *rates;
    struct file_entry *holidays, *people;
    struct file_party *parties;
};

/* The result is in the arena. The templates check its terms. INVALID or LIMIT, with the line. */
err scheme_file_parse(struct bytes yaml, struct arena *a, struct scheme_file **ret,
                      struct errtext *reterr) ERR_MUST_USE;

bool scheme_name_valid(const char *name);

/* Each returns NULL if there is none. */
const struct file_funder *scheme_file_funder(const struct scheme_file *file, const char *party);
const struct file_party *scheme_file_party(const struct scheme_file *file, const char *party);
const struct file_funder *scheme_file_employer(const struct scheme_file *file, const char *officer);
const struct file_entry *file_entry_find(const struct file_entry *first, const char *key);

#endif
