/* A procedure sees its parameters and the header, never its caller's variables. A name or literal
 * is passed as it is: the compiler must still see that it is the signer, or an optional argument.
 * Any other argument is computed once, before the first statement. */
#include "rules/modules/procedure.h"

#include "base/require.h"
#include "rules/model/compile.h"
#include "rules/modules/condition.h"
#include "rules/modules/needs.h"
#include "rules/modules/scope.h"

struct procedure {
    const struct piece *name, *parameters;
    struct span body; /* empty for an optional one that the contract leaves out */
    bool is_declared; /* otherwise a module only needs it */
    bool is_wanted;   /* a module needs it, or a `do` names it */
    bool is_called;
    struct procedure *next;
};

struct inserter {
    struct expander *x;
    struct procedure *procedures;
    size_t procedure_count;
    struct scope scope; /* of the current event */
};

/* A parameter or variable of the procedure, and the piece that stands for it in one call. */
struct binding {
    struct bytes name;
    struct piece value;
    bool is_parameter;
};

struct call {
    const struct piece *site;
    const struct source_place *place;
    struct procedure *procedure;
    const struct call *outer; /* NULL: an event makes it */
    struct binding *bindings;
    size_t binding_count;
};

static err insert_calls(struct inserter *in, struct span text, const struct call *outer,
                        struct pieces *out);

/* ---- declarations ---- */

static err find_procedure(struct inserter *in, const struct piece *name, struct procedure **ret)
{
    TRY(expander_spend(in->x, name, in->procedure_count));
    for (*ret = in->procedures; *ret != NULL && !bytes_equal((*ret)->name->text, name->text);) {
        *ret = (*ret)->next;
    }
    return err_ok();
}

static err find_or_add(struct inserter *in, const struct piece *name, struct procedure **ret)
{
    void *room = NULL;
    TRY(find_procedure(in, name, ret));
    if (*ret == NULL) {
        TRY(expander_new(in->x, name, 1, sizeof **ret, &room));
        *ret = room;
        **ret = (struct procedure){
            .name = name, .parameters = piece_next(name), .next = in->procedures};
        in->procedures = *ret;
        in->procedure_count++;
    }
    return err_ok();
}

static err check_parameters(struct expander *x, const struct piece *bracket)
{
    struct span list = piece_inside(bracket);
    for (struct span item; span_take_item(&list, &item);) {
        if (item.first->use != USE_VALUE || item.first + 1 != item.end) {
            return expander_fail(x, item.first,
                                 "a parameter of a procedure is a name without a type, and no "
                                 "keyword or parameter of the module");
        }
    }
    return err_ok();
}

/* procedure NAME(PARAMETERS) BLOCK */
static err declare(struct inserter *in, const struct piece *keyword, const struct piece **ret_end)
{
    const struct piece *name = piece_next(keyword);
    const struct piece *block = piece_code(piece_after(piece_next(name)));
    struct procedure *p = NULL;
    TRY(check_parameters(in->x, piece_next(name)));
    if (!piece_is(block, "{")) {
        return expander_fail(in->x, block, "expected '{' and the statements of '%.*s'",
                             BYTES_ARG(name->text));
    }
    TRY(find_or_add(in, name, &p));
    if (p->is_declared) {
        return expander_fail(in->x, name, "the procedure '%.*s' is already declared at %s:%u",
                             BYTES_ARG(name->text), p->name->place.file->path, p->name->place.line);
    }
    p->name = name;
    p->parameters = piece_next(name);
    p->body = piece_inside(block);
    p->is_declared = true;
    *ret_end = p->body.end + 1;
    return err_ok();
}

static err take_need(struct inserter *in, const struct piece *keyword, const struct piece **ret_end)
{
    struct need need;
    struct procedure *p = NULL;
    TRY(need_read(in->x, keyword, &need));
    if (piece_is(need.kind, "procedure")) {
        TRY(find_or_add(in, need.name, &p));
        p->is_wanted = true;
    }
    *ret_end = need.end;
    return err_ok();
}

static err take_declarations(struct inserter *in, struct span text, struct span *ret_rest)
{
    struct pieces out = {0};
    for (const struct piece *p = text.first; p < text.end;) {
        const struct piece *end = NULL;
        if (p->use == USE_PROCEDURE || p->use == USE_NEEDS) {
            TRY(p->use == USE_NEEDS ? take_need(in, p, &end) : declare(in, p, &end));
            p = pieces_omit(&out, p, end);
        } else {
            TRY(pieces_add(in->x, &out, *p++));
        }
    }
    return pieces_finish(in->x, &out, text.end, ret_rest);
}

/* A misspelt name would otherwise drop an optional procedure without a word. */
static err check_all_wanted(const struct inserter *in)
{
    for (const struct procedure *p = in->procedures; p != NULL; p = p->next) {
        if (!p->is_wanted && p->name->place.via == NULL) {
            return expander_fail(
                in->x, p->name,
                "nothing calls the procedure '%.*s' with `do`, and no module needs it",
                BYTES_ARG(p->name->text));
        }
    }
    return err_ok();
}

/* ---- one call ---- */

static const struct binding *find_binding(const struct call *c, struct bytes name)
{
    for (size_t i = 0; i < c->binding_count; i++) {
        if (bytes_equal(c->bindings[i].name, name)) {
            return &c->bindings[i];
        }
    }
    return NULL;
}

static err check_call(struct inserter *in, const struct call *c)
{
    const struct piece *name = piece_next(c->site);
    struct procedure *p = c->procedure;
    const size_t count = count_items(p->parameters);
    if (count_items(piece_next(name)) != count) {
        const struct span heading = {p->name, piece_after(p->parameters)};
        return expander_fail(in->x, name, "`%s` takes %zu argument%s",
                             span_text(heading, in->x->arena), count, count == 1 ? "" : "s");
    }
    size_t depth = 1;
    for (const struct call *o = c->outer; o != NULL; o = o->outer, depth++) {
        if (o->procedure == p) {
            return expander_fail(in->x, name, "'%.*s' calls itself", BYTES_ARG(name->text));
        }
    }
    if (depth > EXPAND_DEPTH_MAX) {
        return expander_fail(in->x, name, "calls are nested more than %d deep", EXPAND_DEPTH_MAX);
    }
    return err_ok();
}

/* let NAME = VALUE, on a line of its own. */
static err add_let(struct expander *x, struct pieces *out, struct bytes name, struct span value)
{
    struct piece p = {.kind = PIECE_NAME, .place = value.first->place};
    const struct bytes words[] = {bytes_text("let"), name, bytes_text("=")};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        p.text = words[i];
        p.breaks = i == 0;
        p.blanks = 1;
        TRY(pieces_add(x, out, p));
    }
    for (const struct piece *v = value.first; v < value.end; v++) {
        p = *v;
        p.breaks = v > value.first && v->breaks > 0;
        p.blanks = v == value.first ? 1 : v->blanks;
        p.indent = 2 * PIECES_INDENT;
        p.option = (struct bytes){0};
        TRY(pieces_add(x, out, p));
    }
    return err_ok();
}

static err bind_arguments(struct inserter *in, struct call *c, struct pieces *out)
{
    struct span parameters = piece_inside(c->procedure->parameters);
    struct span arguments = piece_inside(piece_next(piece_next(c->site)));
    struct span parameter;
    for (struct span value; span_take_item(&arguments, &value);) {
        const bool has_parameter = span_take_item(&parameters, &parameter);
        require(has_parameter);
        struct binding b = {parameter.first->text, *value.first, true};
        if (value.first == value.end || value.first->use == USE_LABEL) {
            return expander_fail(in->x, value.first,
                                 "expected a value; a procedure takes its arguments by position");
        }
        if (find_binding(c, b.name) != NULL) {
            return expander_fail(in->x, parameter.first, "expected a new name for a parameter");
        }
        TRY(expander_spend(in->x, c->site,
                           (uint64_t)(c->procedure->body.end - c->procedure->name)));
        if (value.first + 1 < value.end && span_mentions(c->procedure->body, b.name, USE_VALUE)) {
            b.value.kind = PIECE_NAME;
            TRY(scope_add_fresh(in->x, &in->scope, parameter.first, false, &b.value.text));
            TRY(add_let(in->x, out, b.value.text, value));
        }
        c->bindings[c->binding_count++] = b;
    }
    return err_ok();
}

static err bind_variables(struct inserter *in, struct call *c)
{
    const struct span body = c->procedure->body;
    for (const struct piece *p = body.first; p < body.end; p++) {
        if (p->use != USE_BINDS && p->use != USE_BINDS_ITEM) {
            continue;
        }
        TRY(expander_spend(in->x, p, (uint64_t)(body.end - body.first)));
        const struct binding *known = find_binding(c, p->text);
        if (known != NULL && known->is_parameter) {
            return expander_fail(in->x, p, "'%.*s' is a parameter; choose another name",
                                 BYTES_ARG(p->text));
        }
        if (known == NULL) {
            struct binding b = {p->text, *p, false};
            const bool is_item = !span_mentions(body, p->text, USE_BINDS);
            TRY(scope_add_fresh(in->x, &in->scope, p, is_item, &b.value.text));
            c->bindings[c->binding_count++] = b;
        }
    }
    return err_ok();
}

static err replace_names(struct inserter *in, const struct call *c, struct piece *p,
                         const struct piece *end)
{
    for (; p < end; p++) {
        p->place.via = c->place;
        if (p->use != USE_VALUE && p->use != USE_BINDS && p->use != USE_BINDS_ITEM) {
            continue;
        }
        TRY(expander_spend(in->x, p, c->binding_count + in->scope.count));
        const struct binding *b = find_binding(c, p->text);
        if (b != NULL) {
            p->kind = b->value.kind;
            p->text = b->value.text;
            p->is_argument = b->is_parameter;
        } else if (scope_has_variable(&in->scope, p->text)) {
            return expander_fail(in->x, p,
                                 "'%.*s' belongs to the caller; make it a parameter of '%.*s'",
                                 BYTES_ARG(p->text), BYTES_ARG(c->procedure->name->text));
        } else {
            TRY(scope_reserve(in->x, &in->scope, p));
        }
    }
    return err_ok();
}

static bool begins_clause(const struct piece *p)
{
    return piece_is(p, "clause") && piece_next(p)->kind == PIECE_NUMBER;
}

/* Clause numbers are unique, so only the first call inserts the procedure's clauses. */
static err drop_repeated_clauses(struct inserter *in, const struct call *c, struct span *body)
{
    struct pieces out = {0};
    if (!c->procedure->is_called) {
        c->procedure->is_called = true;
        return err_ok();
    }
    for (const struct piece *p = body->first; p < body->end;) {
        if (begins_clause(p) && piece_next(piece_next(p))->kind == PIECE_TEXT) {
            p = pieces_omit(&out, p, piece_next(piece_next(p)) + 1);
        } else {
            TRY(pieces_add(in->x, &out, *p++));
        }
    }
    return pieces_finish(in->x, &out, c->site, body);
}

/* The procedure's statements for this call, with its own calls inserted too. */
static err instantiate(struct inserter *in, struct call *c, struct span *ret)
{
    struct expander *x = in->x;
    const struct procedure *p = c->procedure;
    struct pieces copy = {0};
    struct pieces out = {0};
    void *room = NULL;
    TRY(piece_keep_place(x, c->site, &c->place));
    TRY(expander_new(x, c->site, (size_t)(p->body.end - p->name), sizeof *c->bindings, &room));
    c->bindings = room;
    TRY(bind_arguments(in, c, &copy));
    TRY(bind_variables(in, c));
    const size_t let_count = copy.count;
    TRY(pieces_add_unindented(x, &copy, p->body));
    TRY(pieces_finish(x, &copy, c->site, ret));
    TRY(replace_names(in, c, copy.at + let_count, ret->end));
    TRY(conditions_resolve(x, *ret, ret));
    TRY(drop_repeated_clauses(in, c, ret));
    TRY(insert_calls(in, *ret, c, &out));
    return pieces_finish(x, &out, c->site, ret);
}

/* The inserted statements have no braces, so a neighbour could join the first or the last. */
static err check_is_statement(struct expander *x, const struct piece *before, struct span call)
{
    const struct piece *next = piece_code(call.end);
    const bool joins_before =
        before != NULL &&
        (piece_is(before, "else") ||
         (before->kind == PIECE_OPERATOR && !piece_closes(before) && !piece_is(before, "{")));
    const bool joins_next = piece_is(next, "else") || piece_is(next, "in") ||
                            piece_is(next, "from") ||
                            (next->kind == PIECE_OPERATOR && !piece_is(next, "}"));
    if (joins_before || joins_next) {
        return expander_fail(x, call.first,
                             "`do` is a whole statement and has no value; after `else`, it needs "
                             "braces");
    }
    return span_check_optional(x, call);
}

static err insert_calls(struct inserter *in, struct span text, const struct call *outer,
                        struct pieces *out)
{
    const struct piece *before = NULL; /* the last piece that is no comment */
    for (const struct piece *p = text.first; p < text.end;) {
        if (p->use != USE_DO) {
            before = p->kind == PIECE_COMMENT ? before : p;
            TRY(pieces_add(in->x, out, *p++));
            continue;
        }
        const struct piece *name = piece_next(p);
        const struct piece *end = piece_after(piece_next(name));
        struct call c = {.site = p, .outer = outer};
        struct span body = {NULL, NULL};
        TRY(check_is_statement(in->x, before, (struct span){p, end}));
        TRY(find_procedure(in, name, &c.procedure));
        if (c.procedure == NULL) {
            return expander_fail(in->x, name, "there is no procedure '%.*s'",
                                 BYTES_ARG(name->text));
        }
        c.procedure->is_wanted = true;
        TRY(check_call(in, &c));
        TRY(c.procedure->is_declared ? instantiate(in, &c, &body) : err_ok());
        if (body.first == NULL || piece_code(body.first) == body.end) {
            p = pieces_omit(out, p, end);
        } else {
            TRY(pieces_add_at_site(in->x, out, body, p));
            p = end;
        }
    }
    return err_ok();
}

/* ---- events ---- */

/* After the event that begins at p; NULL if none does. */
static const struct piece *end_of_event(const struct piece *p)
{
    if (!piece_is(p, "on") || !piece_is(piece_next(piece_next(p)), "(")) {
        return NULL;
    }
    const struct piece *block = piece_find_block(p);
    return piece_is(block, "{") ? piece_after(block) : NULL;
}

err procedures_insert(struct expander *x, struct span text, struct span *ret)
{
    struct inserter in = {.x = x};
    struct pieces out = {0};
    struct scope header;
    TRY(take_declarations(&in, text, &text));
    TRY(scope_of_header(x, text, &header));
    for (const struct piece *p = text.first; p < text.end;) {
        const struct span event = {p, end_of_event(p)};
        if (event.end != NULL) {
            in.scope = header;
            TRY(scope_add_event(x, &in.scope, event));
            TRY(insert_calls(&in, event, NULL, &out));
            p = event.end;
        } else if (p->use == USE_DO) {
            return expander_fail(x, p, "`do` is a statement of an event or a procedure");
        } else {
            TRY(pieces_add(x, &out, *p++));
        }
    }
    TRY(check_all_wanted(&in));
    return pieces_finish(x, &out, text.end, ret);
}
