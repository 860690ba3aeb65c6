/* gateway/json/json.h for json_test.py. Each question on standard input is
 *   u8 'w' (to wire) or 'j' (to JSON) | u32 room | sized name of a message | sized bytes
 * and each answer
 *   u8 err | sized bytes, or the fault as lines
 * With any argument it prints gateway/openapi.h's text. */
#include <stdio.h>

#include "base/cursor.h"
#include "base/require.h"
#include "gateway/json/json.h"
#include "gateway/openapi.h"

static const char BEFORE[] = "[what was there";

static void answer(struct cursor *c, struct buf *ret)
{
    const bool to_wire = cursor_u8(c) == 'w';
    const size_t room = cursor_u32(c), before = strlen(BEFORE);
    const struct descriptor_message *type = descriptor_find_message(cursor_sized(c, 256));
    const struct bytes given = cursor_sized(c, UINT32_MAX);
    struct json_fault fault = {.line = 0};
    struct errtext why = {""};
    struct buf made;
    require(cursor_ok(c) && type != NULL);
    buf_init(&made, before + room);
    buf_put_text(&made, BEFORE);
    const err e = to_wire ? json_to_wire(type, given, &made, &fault)
                          : json_from_wire(type, given, &made, &why);
    require(!made.overflow && (!failed(e) || made.size == before));
    require(bytes_has_prefix(buf_bytes(&made), bytes_text(BEFORE)));
    buf_consume(&made, before);
    if (failed(e)) {
        made.size_max = SIZE_MAX;
        buf_printf(&made, "%s\n%s%s\n%s\n%zu:%zu", fault.path, fault.cause, why.text, fault.remedy,
                   fault.line, fault.column);
    }
    buf_put_u8(ret, (uint8_t)e.code);
    buf_put_sized(ret, buf_bytes(&made));
    buf_done(&made);
}

int main(int argc, char **argv)
{
    if (argc > 1) {
        return fwrite(openapi_json.data, openapi_json.size, 1, stdout) == 1 ? 0 : 1;
    }
    struct buf in, out;
    uint8_t piece[4096];
    buf_init(&in, SIZE_MAX);
    buf_init(&out, SIZE_MAX);
    for (size_t size = 0; (size = fread(piece, 1, sizeof piece, stdin)) > 0;) {
        buf_put(&in, piece, size);
    }
    for (struct cursor c = cursor_of(buf_bytes(&in)); cursor_left(&c) > 0;) {
        answer(&c, &out);
    }
    const bool written = out.size == 0 || fwrite(out.data, out.size, 1, stdout) == 1;
    buf_done(&in);
    buf_done(&out);
    return written ? 0 : 1;
}
