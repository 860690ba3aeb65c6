#include "cli/template/optional.h"

#include <string.h>

#include "base/buf.h"
#include "base/require.h"
#include "rules/syntax/tokenize.h"

static struct bytes rewrite(struct bytes text, bool enable, struct arena *a)
{
    struct buf out;
    buf_init_in(&out, a, text.size + 1);
    for (const char *line = arena_text(a, text); *line != '\0';) {
        const size_t length = strcspn(line, "\n");
        const char *next = line + length + (line[length] == '\n');
        const size_t indent = strspn(line, " ");
        if (strncmp(line + indent, OPTIONAL_LINE_MARK, strlen(OPTIONAL_LINE_MARK)) != 0) {
            buf_put(&out, line, (size_t)(next - line));
        } else if (enable) {
            const char *code = line + indent + strlen(OPTIONAL_LINE_MARK);
            buf_put(&out, line, indent);
            buf_put(&out, code, (size_t)(next - code));
        }
        line = next;
    }
    require(!out.overflow);
    return buf_bytes(&out);
}

struct bytes optional_lines_enabled(struct bytes text, struct arena *a)
{
    return rewrite(text, true, a);
}

struct bytes optional_lines_removed(struct bytes text, struct arena *a)
{
    return rewrite(text, false, a);
}
