#include "rules/syntax/tokenize.h"

#include "rules/model/compile.h"

err tokenize(struct bytes text, struct arena *a, struct tokenized *ret, struct rules_diag *reterr)
{
    static const struct rules_env ENV = {.level = RULES_LEVEL_LAST};
    struct compile *c = compile_begin(a);
    c->env = &ENV;
    c->text = text;
    c->diag = reterr;
    *reterr = (struct rules_diag){.line = 0};
    if (setjmp(c->fail) != 0) {
        return (err){c->code};
    }
    lex_run(c);
    *ret = (struct tokenized){c->tokens, c->token_count - 1};
    return err_ok();
}

struct bytes optional_line_mark(struct bytes text)
{
    const struct bytes start = bytes_text("//+");
    size_t size = start.size;
    if (!bytes_has_prefix(text, start)) {
        return (struct bytes){0};
    }
    while (size < text.size && text.data[size] >= 'a' && text.data[size] <= 'z') {
        size++;
    }
    return size < text.size && text.data[size] == ' ' ? bytes_of(text.data, size + 1)
                                                      : (struct bytes){0};
}
