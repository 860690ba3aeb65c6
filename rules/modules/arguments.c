#include "rules/modules/arguments.h"

#include "base/require.h"
#include "rules/model/compile.h"

/* needs LEFT (== | !=) RIGHT else REASON */
struct comparison {
    struct span left, right;
    bool wants_same;
    const struct piece *reason;
};

static bool is_spelled_alike(struct span a, struct span b)
{
    while (a.first < a.end && b.first < b.end && bytes_equal(a.first->text, b.first->text)) {
        a.first = piece_next(a.first);
        b.first = piece_next(b.first);
    }
    return a.first >= a.end && b.first >= b.end;
}

/* After the value that begins at p. It has the operators that an argument may have. */
static const struct piece *end_of_value(const struct piece *p)
{
    while (p->kind != PIECE_END && !piece_is(p, "else") &&
           (p->kind != PIECE_OPERATOR || strchr("([|./-", p->text.data[0]) != NULL)) {
        p = piece_after(p);
    }
    return p;
}

static err read_comparison(struct expander *x, const struct piece *needs, struct comparison *ret)
{
    require(needs->use == USE_COMPARISON);
    const struct piece *sign = end_of_value(piece_next(needs));
    const struct piece *otherwise = end_of_value(piece_next(sign));
    *ret = (struct comparison){.left = {piece_next(needs), sign},
                               .right = {piece_next(sign), otherwise},
                               .wants_same = piece_is(sign, "=="),
                               .reason = piece_next(otherwise)};
    if (!(ret->wants_same || piece_is(sign, "!=")) || ret->right.first == otherwise ||
        !piece_is(otherwise, "else") || ret->reason->kind != PIECE_TEXT) {
        return expander_fail(x, needs,
                             "expected `needs PARAMETER == VALUE else \"REASON\"`, or !=");
    }
    if (!ret->left.first->is_argument) {
        return expander_fail(x, ret->left.first, "'%.*s' is not a parameter of the module",
                             BYTES_ARG(ret->left.first->text));
    }
    return err_ok();
}

/* An `if` among declarations is still there only if its condition was no Boolean literal. */
static err check_flag(struct expander *x, const struct piece *at_if)
{
    const struct piece *flag = piece_next(at_if);
    while (piece_is(flag, "!")) {
        flag = piece_next(flag);
    }
    if (flag->is_argument && !piece_is(flag, "true") && !piece_is(flag, "false")) {
        return expander_fail(x, flag,
                             "expected `true` or `false`; the module chooses declarations by it");
    }
    return err_ok();
}

err arguments_check(struct expander *x, const struct piece *include, struct span *module)
{
    struct pieces out = {0};
    for (const struct piece *p = module->first; p < module->end;) {
        if (p->use != USE_COMPARISON) {
            const struct span part = {p, piece_after(p)};
            TRY(piece_is(p, "if") ? check_flag(x, p) : err_ok());
            TRY(pieces_add_span(x, &out, part));
            p = part.end;
            continue;
        }
        struct comparison c;
        TRY(read_comparison(x, p, &c));
        if (is_spelled_alike(c.left, c.right) != c.wants_same) {
            const struct bytes quoted = c.reason->text;
            return expander_fail(x, include, "%.*s", (int)quoted.size - 2,
                                 (const char *)quoted.data + 1);
        }
        p = pieces_omit(&out, p, c.reason + 1);
    }
    return pieces_finish(x, &out, module->end, module);
}
