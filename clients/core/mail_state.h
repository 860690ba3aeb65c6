/* The state of the mail service, and the one rule for when it is a problem. The gateway's status
 * and metrics, `concordat status`, `doctor` and the letters to post all use it. */
#ifndef CLIENTS_CORE_MAIL_STATE_H
#define CLIENTS_CORE_MAIL_STATE_H

#include <jansson.h>

/* The member `mail` of GET /status (docs/reference/http-api.md), from the service's status file
 * (docs/reference/mail.md). Ages are by this machine's clock, which the service shares. Only
 * numbers pass, so nothing personal can. All members are null if `file` is NULL. */
json_t *mail_state_new(const json_t *file);

/* The same from a path. A missing or damaged file counts as NULL. Blocks. */
json_t *mail_state_read(const char *path);

enum mail_problem { MAIL_STOPPED, MAIL_STUCK, MAIL_WARNING_FAILED, MAIL_PROBLEM_COUNT };

bool mail_has_problem(const json_t *state, enum mail_problem problem);

/* Returns the code in docs/reference/status.md, such as "mail-stuck". */
const char *mail_problem_code(enum mail_problem problem);

#endif
