/* Parses the events and times entered in `concordat contract try`. */
#ifndef CLI_AUTHORING_REPL_PARSE_H
#define CLI_AUTHORING_REPL_PARSE_H

#include "cli/authoring/sandbox.h"

/* An event that was typed. Texts are in the arena. */
struct repl_parse_event {
    const char *line; /* of an events file */
    struct rules_time now;
    const char *rejected; /* the clause that is expected, or "" */
};

/* The text begins with the name of an event of the contract, and goes on in one of two ways:
 *   pay_in who=ann amount=12 EUR    or    pay_in(who: "ann", amount: 12 EUR)
 * then, each if wanted: by PARTY, PARTY   at TIME   rejected by clause N
 * Without `by` those sign whom the contract names. INVALID, with the right form. */
err repl_parse_event(const struct sandbox *s, const char *text, struct arena *a,
                     struct repl_parse_event *ret, struct errtext *reterr) ERR_MUST_USE;

/* "2026-10-01" (its noon), "2026-10-01 08:30", "18:00", all in the contract's zone;
 * "2026-10-01T08:30:00Z"; "3 days" from now; or an expression of a test. Fails with INVALID. */
err repl_parse_time(const struct sandbox *s, const char *text, struct arena *a,
                    struct rules_time *ret, struct errtext *reterr) ERR_MUST_USE;

/* How many more brackets are opened than closed, outside quotes. */
int repl_parse_open_brackets(const char *text);

/* Ends the text before a note that stands outside quotes, and before blanks at its end. */
void repl_parse_trim(char *text);

#endif
