/* A contract on a state in memory with a clock, for `concordat contract try`. All that changes the
 * state is a line of an events file (docs/reference/language/commands.md) and is kept, so a
 * session can be saved, and is taken back by playing the rest again. */
#ifndef CLI_AUTHORING_SANDBOX_H
#define CLI_AUTHORING_SANDBOX_H

#include "rules/explain/explain.h"
#include "rules/model/civil.h"

/* GIVEN: all lines that leave the clock alone, so a retry too. */
enum move_kind { MOVE_EVENT, MOVE_GIVEN, MOVE_TICK, MOVE_THEN };

struct move {
    enum move_kind kind;
    char *line;            /* owned; of a THEN the step as typed */
    char *rejected;        /* owned: the clause that rejected an EVENT, or NULL */
    struct rules_time now; /* the clock after it */
    size_t turn;           /* moves of one typed line are undone together */
};

struct sandbox {
    const struct rules_program *program; /* not owned */
    struct rules_run *run;
    struct rules_time now;
    struct move *moves;
    size_t count, turn;
    enum rules_language language;
    bool json, quiet;
    const char *zone_name; /* the first that the text names, else UTC; a view into the program */
    struct civil_zone zone;
    struct buf why;     /* the last decision, told in full */
    enum rules_end end; /* of the last event; */
    char clause[16];    /* and its clause */
};

void sandbox_init(struct sandbox *s, const struct rules_program *program);
void sandbox_done(struct sandbox *s);

/* Plays a line of an events file and prints what is decided. INVALID: malformed. */
err sandbox_play(struct sandbox *s, const char *line, struct errtext *reterr) ERR_MUST_USE;

/* Sets the clock and fires the timers that become due. INVALID: back behind an event. */
err sandbox_wait(struct sandbox *s, struct rules_time until, struct errtext *reterr) ERR_MUST_USE;

/* Keeps a `then` that holds, for the test. */
void sandbox_note(struct sandbox *s, const char *step);

/* Takes the last turn back; there is one. */
void sandbox_undo(struct sandbox *s);

/* Plays all moves again under another text, and prints them. INVALID: it has no place for one of
 * them; then nothing has changed. */
err sandbox_reload(struct sandbox *s, const struct rules_program *program,
                   struct errtext *reterr) ERR_MUST_USE;

enum { SANDBOX_TIME_SIZE = 40 };

/* "2026-09-01 14:00" in the contract's zone, with seconds if there are any. */
void sandbox_time(const struct sandbox *s, struct rules_time time, char ret[SANDBOX_TIME_SIZE]);

/* ---- showing: sandbox_show.c ---- */

/* A value of the canonical JSON. */
void sandbox_show_value(const struct sandbox *s, struct bytes json);

/* The same as a text in the arena. */
const char *sandbox_words(const struct sandbox *s, struct bytes json, struct arena *a);

/* Those whose key begins with the prefix; all if it is empty. Each returns how many there are. */
size_t sandbox_show_balances(const struct sandbox *s, struct bytes prefix);
size_t sandbox_show_rows(const struct sandbox *s, struct bytes prefix);
size_t sandbox_show_timers(const struct sandbox *s);
void sandbox_show_events(const struct sandbox *s);

/* ---- saving: sandbox_save.c ---- */

void sandbox_as_events(const struct sandbox *s, struct buf *out);

/* Appends the session as a test that ends with all balances. INVALID, with the reason: the contract
 * would not pass it; it is appended all the same. */
err sandbox_as_test(const struct sandbox *s, const char *title, struct buf *out,
                    struct errtext *reterr) ERR_MUST_USE;

#endif
