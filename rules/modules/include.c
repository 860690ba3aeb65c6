#include "rules/modules/include.h"

#include "base/require.h"
#include "rules/model/compile.h"
#include "rules/modules/arguments.h"
#include "rules/modules/condition.h"
#include "rules/modules/needs.h"
#include "rules/modules/read.h"
#include "rules/syntax/roles.h"

enum { PARAMETERS_MAX = 60, CLAUSE_NUMBER_MAX = 99999 };

/* include NAME(PARAMETER: VALUE, ...) [from clause N] [with LABEL] */
struct inclusion {
    const struct piece *site, *name;
    const struct piece *first_clause; /* NULL: the module keeps its numbers */
    const struct piece *label;        /* of the optional lines that become code, or NULL */
    const struct piece *end;
    const struct inclusion *outer; /* of the module that has this `include`, or NULL */
    struct replacement parameters[PARAMETERS_MAX];
    bool is_given[PARAMETERS_MAX];
    size_t parameter_count;
};

static err insert_all(struct expander *x, struct span text, const struct inclusion *outer,
                      struct span *ret);

static err read_include(struct expander *x, const struct piece *site, struct inclusion *in)
{
    in->site = site;
    in->name = piece_next(site);
    in->end = piece_after(piece_next(in->name));
    const struct piece *from = piece_code(in->end);
    if (piece_is(from, "from")) {
        in->first_clause = piece_next(piece_next(from));
        if (!piece_is(piece_next(from), "clause") || in->first_clause->kind != PIECE_NUMBER) {
            return expander_fail(x, from, "expected `from clause N`, such as `from clause 60`");
        }
        in->end = in->first_clause + 1;
    }
    if (piece_is(piece_code(in->end), "with")) {
        in->label = piece_next(piece_code(in->end));
        if (in->label->kind != PIECE_NAME) {
            return expander_fail(x, in->label, "expected a label, such as `with holds`");
        }
        in->end = in->label + 1;
    }
    TRY(span_check_optional(x, (struct span){site, in->end}));
    size_t depth = 1;
    for (const struct inclusion *o = in->outer; o != NULL; o = o->outer, depth++) {
        if (bytes_equal(o->name->text, in->name->text)) {
            return expander_fail(x, in->name, "the module '%.*s' includes itself",
                                 BYTES_ARG(in->name->text));
        }
    }
    if (depth > EXPAND_DEPTH_MAX || x->module_count == EXPAND_MODULES_MAX) {
        return expander_fail(x, site, "a source includes at most %d modules, %d levels deep",
                             EXPAND_MODULES_MAX, EXPAND_DEPTH_MAX);
    }
    return err_ok();
}

static err load_module(struct expander *x, const struct inclusion *in, struct span *ret)
{
    const struct expand_request *request = x->request;
    const char *name = arena_text(x->arena, in->name->text);
    struct source_file *file = arena_new(x->arena, 1, sizeof *file);
    const struct source_place *via = NULL;
    const err e =
        request->find_module(request->ctx, name, in->site->place.file, file, &x->error->why);
    if (failed(e)) {
        x->error->place = in->name->place;
        return e;
    }
    x->modules[x->module_count++] = (struct included_module){name, file};
    TRY(piece_keep_place(x, in->site, &via));
    return read_pieces(x, file, via, ret);
}

/* ---- parameters ---- */

static size_t find_parameter(const struct inclusion *in, struct bytes name)
{
    size_t i = 0;
    while (i < in->parameter_count && !bytes_equal(in->parameters[i].name, name)) {
        i++;
    }
    return i;
}

/* NAME: VALUE. A formula is refused: `rate * 2` must not become `a + b * 2`. */
static err read_value(struct expander *x, struct span item, struct span *ret)
{
    const struct piece *colon = piece_next(item.first);
    if (item.first->kind != PIECE_NAME || !piece_is(colon, ":") || piece_next(colon) >= item.end) {
        return expander_fail(x, item.first, "expected PARAMETER: VALUE, such as `signer: office`");
    }
    *ret = (struct span){piece_next(colon), item.end};
    for (const struct piece *p = ret->first; p < ret->end; p = piece_after(p)) {
        const bool in_unit =
            piece_is(p, "/") && roles_may_be_unit(p[-1].text) && roles_may_be_unit(p[1].text);
        const bool is_plain = piece_opens(p) || piece_is(p, "|") || piece_is(p, ".") || in_unit ||
                              (piece_is(p, "-") && p == ret->first);
        if ((p->kind == PIECE_OPERATOR && !is_plain) || piece_is(p, "in")) {
            return expander_fail(x, p,
                                 "a module takes names, values and types; put a formula in "
                                 "parentheses, and a comma between arguments");
        }
    }
    return err_ok();
}

/* Defaults are inserted as they stand, so such a name would mean the contract's. */
static err check_defaults(struct expander *x, const struct inclusion *in)
{
    for (size_t i = 0; i < in->parameter_count; i++) {
        const struct span value = in->parameters[i].value;
        for (const struct piece *p = value.first; p != value.end; p++) {
            const size_t other = p->use == USE_VALUE ? find_parameter(in, p->text) : i;
            if (other != i && other < in->parameter_count) {
                return expander_fail(x, p, "a default cannot name another parameter");
            }
        }
    }
    return err_ok();
}

/* module NAME(PARAMETER [: DEFAULT], ...). Leaves the rest in *module. */
static err read_heading(struct expander *x, struct inclusion *in, struct span *module)
{
    const struct piece *keyword = piece_code(module->first);
    const struct piece *name = piece_next(keyword);
    if (!piece_is(keyword, "module") || !bytes_equal(name->text, in->name->text) ||
        !piece_is(piece_next(name), "(")) {
        return expander_fail(x, keyword, "this file must begin with `module %.*s(…)`",
                             BYTES_ARG(in->name->text));
    }
    struct span list = piece_inside(piece_next(name));
    module->first = list.end + 1;
    module->first += module->first->kind == PIECE_COMMENT && module->first->breaks == 0;
    for (struct span item; span_take_item(&list, &item);) {
        struct replacement parameter = {.name = item.first->text};
        if (item.first->kind != PIECE_NAME || lex_reserved(false, parameter.name) ||
            find_parameter(in, parameter.name) < in->parameter_count) {
            return expander_fail(x, item.first, "expected a new name for a parameter");
        }
        if (in->parameter_count == PARAMETERS_MAX) {
            return expander_fail(x, item.first, "a module has at most %d parameters",
                                 PARAMETERS_MAX);
        }
        TRY(item.first + 1 == item.end ? err_ok() : read_value(x, item, &parameter.value));
        in->parameters[in->parameter_count++] = parameter;
    }
    return check_defaults(x, in);
}

static const char *parameter_names(struct expander *x, const struct inclusion *in)
{
    const char *names = "none";
    for (size_t i = 0; i < in->parameter_count; i++) {
        names = arena_printf(x->arena, "%s%s%.*s", i > 0 ? names : "", i > 0 ? ", " : "",
                             BYTES_ARG(in->parameters[i].name));
    }
    return names;
}

static err read_arguments(struct expander *x, struct inclusion *in)
{
    struct span list = piece_inside(piece_next(in->name));
    for (struct span item; span_take_item(&list, &item);) {
        struct span value;
        TRY(read_value(x, item, &value));
        const size_t i = find_parameter(in, item.first->text);
        if (i == in->parameter_count) {
            return expander_fail(x, item.first, "the module has no parameter '%.*s'; it has %s",
                                 BYTES_ARG(item.first->text), parameter_names(x, in));
        }
        if (in->is_given[i]) {
            return expander_fail(x, item.first, "'%.*s' is given twice",
                                 BYTES_ARG(item.first->text));
        }
        in->is_given[i] = true;
        in->parameters[i].value = value;
    }
    for (size_t i = 0; i < in->parameter_count; i++) {
        if (in->parameters[i].value.first == NULL) {
            return expander_fail(x, in->name, "the module '%.*s' needs the argument '%.*s'",
                                 BYTES_ARG(in->name->text), BYTES_ARG(in->parameters[i].name));
        }
    }
    return err_ok();
}

/* The value keeps its own place, so that a mistyped argument is reported where it was typed. */
static err add_value(struct expander *x, struct pieces *out, struct span value,
                     const struct piece *use)
{
    for (const struct piece *p = value.first; p < value.end; p = piece_next(p)) {
        struct piece copy = *use;
        copy.kind = p->kind;
        copy.text = p->text;
        copy.place = p->place;
        copy.use = USE_FIXED;
        copy.is_argument = true;
        if (p > value.first) {
            copy.breaks = 0;
            copy.blanks = p->breaks + p->blanks > 0 ? 1 : 0;
        }
        TRY(pieces_add(x, out, copy));
    }
    return err_ok();
}

/* If p begins an event or a definition, the end of its arguments; otherwise NULL. */
static const struct piece *end_of_arguments(const struct piece *p)
{
    const struct piece *bracket = piece_next(piece_next(p));
    const bool declares = (piece_is(p, "on") || piece_is(p, "define")) && p[-1].use != USE_NEEDS &&
                          piece_next(p)->kind == PIECE_NAME && piece_is(bracket, "(");
    return declares ? piece_after(bracket) : NULL;
}

static err replace_parameters(struct expander *x, const struct inclusion *in, struct span *module)
{
    struct pieces out = {0};
    const struct piece *arguments_end = module->first; /* before it, a label declares a variable */
    for (const struct piece *p = module->first; p < module->end; p++) {
        if (p->kind == PIECE_NAME && p >= arguments_end && end_of_arguments(p) != NULL) {
            arguments_end = end_of_arguments(p);
        }
        const bool may_be = p->kind == PIECE_NAME && p->use != USE_FIXED &&
                            (p->use != USE_LABEL || p < arguments_end);
        const size_t i = may_be ? find_parameter(in, p->text) : in->parameter_count;
        if (i == in->parameter_count) {
            TRY(pieces_add(x, &out, *p));
        } else if (p->use == USE_VALUE || p->use == USE_CALL) {
            TRY(add_value(x, &out, in->parameters[i].value, p));
        } else {
            return expander_fail(x, p, "'%.*s' is a parameter of the module; choose another name",
                                 BYTES_ARG(p->text));
        }
    }
    return pieces_finish(x, &out, module->end, module);
}

/* ---- clause numbers ---- */

/* The number after the word `clause` at p, in a statement or in a test's `rejected by`; or NULL. */
static const struct piece *clause_number(const struct piece *p)
{
    return piece_is(p, "clause") && piece_next(p)->kind == PIECE_NUMBER ? piece_next(p) : NULL;
}

/* The part before the point; -1 if it is too large or not decimal. */
static long whole_number(const struct piece *p, struct bytes *ret_rest)
{
    long number = 0;
    size_t at = 0;
    for (; at < p->text.size && p->text.data[at] != '.'; at++) {
        if (p->text.data[at] < '0' || p->text.data[at] > '9' || number > CLAUSE_NUMBER_MAX / 10) {
            return -1;
        }
        number = (number * 10) + (p->text.data[at] - '0');
    }
    *ret_rest = bytes_of(p->text.data + at, p->text.size - at);
    return number;
}

/* Lists the whole numbers of the clauses that the module has, or that its tests cite. */
static err list_clauses(struct expander *x, struct span module, bool cited, long **ret,
                        size_t *ret_count)
{
    void *room = NULL;
    TRY(expander_new(x, module.end, (size_t)(module.end - module.first), sizeof **ret, &room));
    *ret = room;
    *ret_count = 0;
    bool follows_by = false;
    for (const struct piece *p = piece_code(module.first); p < module.end; p = piece_next(p)) {
        struct bytes rest;
        const long number = clause_number(p) == NULL ? -1 : whole_number(clause_number(p), &rest);
        if (number > 0 && follows_by == cited) {
            (*ret)[(*ret_count)++] = number;
        }
        follows_by = piece_is(p, "by");
    }
    return err_ok();
}

static bool is_listed(const long *numbers, size_t count, long number)
{
    while (count > 0 && numbers[count - 1] != number) {
        count--;
    }
    return count > 0;
}

/* Moves all the module's clauses by the same distance, so that its lowest gets the given number.
 * Its tests may also name clauses of the ledger or the contract, which stay. A module without
 * clauses tests another one, so there the clauses that it cites move. */
static err renumber(struct expander *x, const struct inclusion *in, struct span *module)
{
    struct bytes rest = {0};
    const long first = whole_number(in->first_clause, &rest);
    if (first < 1 || rest.size > 0) {
        return expander_fail(x, in->first_clause, "expected a whole number from 1 to %d",
                             CLAUSE_NUMBER_MAX);
    }
    long *own = NULL;
    size_t count = 0;
    TRY(list_clauses(x, *module, false, &own, &count));
    TRY(count > 0 ? err_ok() : list_clauses(x, *module, true, &own, &count));
    long lowest = CLAUSE_NUMBER_MAX;
    for (size_t i = 0; i < count; i++) {
        lowest = own[i] < lowest ? own[i] : lowest;
    }
    struct pieces out = {0};
    const struct piece *next_number = NULL;
    for (const struct piece *p = module->first; p < module->end; p++) {
        const long number = p == next_number ? whole_number(p, &rest) : -1;
        struct piece copy = *p;
        TRY(expander_spend(x, p, number > 0 ? p->text.size + count : 0));
        if (number > 0 && is_listed(own, count, number)) {
            copy.text = bytes_text(
                arena_printf(x->arena, "%ld%.*s", number - lowest + first, BYTES_ARG(rest)));
        }
        next_number = piece_is(p, "clause") ? clause_number(p) : next_number;
        TRY(pieces_add(x, &out, copy));
    }
    return pieces_finish(x, &out, module->end, module);
}

/* ---- inserting ---- */

static err enable_optional_lines(struct expander *x, const struct piece *label, struct span *module)
{
    const struct bytes mark =
        bytes_text(arena_printf(x->arena, "//+%.*s ", BYTES_ARG(label->text)));
    struct pieces out = {0};
    bool found = false;
    for (const struct piece *p = module->first; p < module->end; p++) {
        struct piece copy = *p;
        if (bytes_equal(p->option, mark)) {
            copy.option = (struct bytes){0};
            found = true;
        }
        TRY(pieces_add(x, &out, copy));
    }
    if (!found) {
        return expander_fail(x, label, "no line of the module begins with //+%.*s",
                             BYTES_ARG(label->text));
    }
    return pieces_finish(x, &out, module->end, module);
}

static err expand_module(struct expander *x, struct inclusion *in, struct span *ret)
{
    TRY(load_module(x, in, ret));
    TRY(read_heading(x, in, ret));
    TRY(read_arguments(x, in));
    TRY(replace_parameters(x, in, ret));
    TRY(conditions_resolve(x, *ret, ret));
    TRY(arguments_check(x, in->site, ret));
    TRY(insert_all(x, *ret, in, ret));
    TRY(in->label == NULL ? err_ok() : enable_optional_lines(x, in->label, ret));
    return in->first_clause == NULL ? err_ok() : renumber(x, in, ret);
}

static err insert_all(struct expander *x, struct span text, const struct inclusion *outer,
                      struct span *ret)
{
    struct pieces out = {0};
    size_t depth = 0;
    for (const struct piece *p = text.first; p < text.end;) {
        if (depth > 0 &&
            (p->use == USE_INCLUDE || p->use == USE_NEEDS || p->use == USE_COMPARISON ||
             p->use == USE_PROCEDURE || p->use == USE_KEEP)) {
            return expander_fail(
                x, p,
                "`%.*s` is a declaration; it stands outside events and procedures, "
                "and in an `if` only on a Boolean parameter",
                BYTES_ARG(p->text));
        }
        if (p->use != USE_INCLUDE) {
            depth += piece_opens(p);
            depth -= piece_closes(p);
            TRY(pieces_add(x, &out, *p++));
            continue;
        }
        struct inclusion in = {.outer = outer};
        struct span module;
        TRY(read_include(x, p, &in));
        TRY(expand_module(x, &in, &module));
        TRY(module.first == module.end ? err_ok() : pieces_add_at_site(x, &out, module, p));
        p = in.end;
    }
    return pieces_finish(x, &out, text.end, ret);
}

err includes_insert(struct expander *x, struct span source, struct span *ret)
{
    require(source.end->kind == PIECE_END);
    TRY(insert_all(x, source, NULL, ret));
    return needs_check(x, *ret);
}
