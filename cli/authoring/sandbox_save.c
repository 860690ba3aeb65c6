/* A session of a sandbox as an events file, and as a test. */
#include "cli/authoring/sandbox.h"

#include <string.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "base/utf8.h"
#include "cli/common/law.h"
#include "rules/model/canon.h"
#include "rules/tools/interactive.h"
#include "rules/tools/memory.h"
#include "rules/tools/test_file.h"

enum { COLUMNS = 100, STEP_BYTES_MAX = 16 << 20 };

void sandbox_as_events(const struct sandbox *s, struct buf *out)
{
    for (size_t i = 0; i < s->count; i++) {
        if (s->moves[i].kind != MOVE_THEN) {
            buf_printf(out, "%s\n", s->moves[i].line);
        }
    }
}

/* Up to the next blank at which a step may go on in the next line, or to its end. */
static size_t piece_size(struct bytes rest)
{
    bool quoted = false;
    for (size_t i = 1; i < rest.size; i++) {
        const struct bytes here = bytes_of(rest.data + i, rest.size - i);
        if (!quoted && (bytes_has_prefix(here, bytes_text(" by \"")) ||
                        bytes_has_prefix(here, bytes_text(" rejected by")) ||
                        (here.data[0] == ' ' && rest.data[i - 1] == ','))) {
            return i;
        }
        quoted = quoted != (here.data[0] == '"');
        i += here.data[0] == '\\';
    }
    return rest.size;
}

/* In the common layout; clears the step. */
static void put_step(struct buf *step, bool wrapped, struct buf *out)
{
    size_t column = 2;
    buf_put_text(out, "  ");
    for (size_t at = 0; at < step->size;) {
        const struct bytes rest = bytes_of(step->data + at, step->size - at);
        const struct bytes piece = bytes_of(rest.data, wrapped ? piece_size(rest) : rest.size);
        if (at > 0 && column + utf8_count(piece) > COLUMNS) {
            buf_put_text(out, "\n     ");
            column = 5;
        }
        buf_put_bytes(out, piece);
        column += utf8_count(piece);
        at += piece.size;
    }
    buf_put_text(out, "\n");
    buf_clear(step);
}

static void put_moves(const struct sandbox *s, struct buf *step, struct buf *out)
{
    struct rules_time now = {(int64_t)s->program->facts.effective * 86400 + 43200, 0};
    for (size_t i = 0; i < s->count; i++) {
        const struct move *m = &s->moves[i];
        if (m->now.seconds != now.seconds || m->now.nanos != now.nanos) {
            now = m->now;
            buf_put_text(step, "wait timestamp(");
            canon_put_time(step, (struct civil_time){now.seconds, now.nanos});
            buf_put_text(step, ")");
            put_step(step, false, out);
        }
        if (m->kind == MOVE_THEN) {
            buf_put_text(step, m->line);
            put_step(step, false, out);
        } else if (m->kind != MOVE_TICK &&
                   rules_interactive_step(s->program, bytes_text(m->line), step)) {
            buf_printf(step, "%s%s", m->rejected == NULL ? "" : " rejected by clause ",
                       m->rejected == NULL ? "" : m->rejected);
            put_step(step, true, out);
        }
        buf_clear(step); /* what a test cannot say was rejected as input, and changed nothing */
    }
}

static err passes(const struct rules_program *p, struct bytes test, struct errtext *reterr)
{
    struct rules_program *with = NULL;
    struct rules_diag diag;
    struct rules_test_result r = {.passed = true};
    int64_t steps = RULES_TESTS_STEPS_MAX;
    const err e = rules_test_file_compile_at(p, p->env.level, test, &with, &diag);
    if (!failed(e)) {
        rules_test_run(with, 0, &steps, &r);
    }
    rules_program_free(with);
    if (failed(e)) {
        return err_fail(reterr, ERR_INVALID, "this test does not compile: %s", diag.message);
    }
    return r.passed ? err_ok()
                    : err_fail(reterr, ERR_INVALID,
                               "this test fails, as each does that has a fault or a rejected "
                               "timer: %.400s",
                               r.message);
}

err sandbox_as_test(const struct sandbox *s, const char *title, struct buf *out,
                    struct errtext *reterr)
{
    const struct rules_program *p = s->program;
    const size_t start = out->size;
    SCOPED(buf) step = buf_empty(STEP_BYTES_MAX);
    buf_put_text(out, "test ");
    canon_put_string(out, bytes_text(title));
    if (law_level_needed(&p->env, p->facts.text) > RULES_LEVEL_FIRST) { /* else it would raise it */
        char day[11];
        rules_day_print(p->facts.effective, day);
        buf_printf(out, " from %s", day);
    }
    buf_put_text(out, " {\n");
    put_moves(s, &step, out);
    for (const struct tree_node *n = tree_first(&run_state(s->run)->accounts); n != NULL;
         n = n->next) {
        buf_put_text(&step, "then ");
        if (rules_interactive_balance(p, n->key, *(const int64_t *)n->value, &step)) {
            put_step(&step, false, out);
        }
        buf_clear(&step);
    }
    buf_put_text(out, "}\n");
    return passes(p, bytes_of(out->data + start, out->size - start), reterr);
}
