#include "rules/tools/reach.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "rules/model/lex.h"
#include "rules/model/program.h"

/* An event or a definition: the tokens [name, end). */
struct declaration {
    uint32_t name, end;
};

/* The first `reached` of `all` are known to be reached. */
struct search {
    const struct token *tokens;
    struct declaration *all;
    size_t count, reached;
};

static uint32_t end_of_event(const struct rules_program *p, uint32_t at)
{
    for (; p->tokens[at].role != ROLE_BLOCK; at++) {
        require(at + 1 < p->token_count);
    }
    int depth = 0;
    do {
        require(at < p->token_count);
        depth += token_is(&p->tokens[at], "{") - token_is(&p->tokens[at], "}");
        at++;
    } while (depth > 0);
    return at;
}

static void follow_name(struct search *s, const struct token *t)
{
    for (size_t i = s->reached; t->kind == TOKEN_NAME && i < s->count; i++) {
        const struct declaration found = s->all[i];
        if (bytes_equal(s->tokens[found.name].text, t->text)) {
            s->all[i] = s->all[s->reached];
            s->all[s->reached++] = found;
        }
    }
}

bool *reach_of_tests(const struct rules_program *program)
{
    struct search s = {.tokens = program->tokens};
    s.all = mem_new(program->definition_count + program->event_count, sizeof *s.all);
    for (size_t i = 0; i < program->definition_count; i++) {
        const struct definition *d = program->definitions[i];
        s.all[s.count++] = (struct declaration){d->token, d->end};
    }
    for (size_t i = 0; i < program->event_count; i++) {
        const uint32_t name = program->events[i]->token;
        s.all[s.count++] = (struct declaration){name, end_of_event(program, name)};
    }
    bool *reached = mem_new(program->token_count, sizeof *reached);
    memset(reached, true, program->token_count * sizeof *reached);
    for (const struct declaration *d = s.all; d < s.all + s.count; d++) {
        memset(reached + d->name, false, (d->end - d->name) * sizeof *reached);
    }
    for (size_t at = 0; at < program->token_count; at++) {
        if (reached[at]) {
            follow_name(&s, &s.tokens[at]);
        }
    }
    for (size_t i = 0; i < s.reached; i++) {
        for (uint32_t at = s.all[i].name; at < s.all[i].end; at++) {
            reached[at] = true;
            follow_name(&s, &s.tokens[at]);
        }
    }
    free(s.all);
    return reached;
}
