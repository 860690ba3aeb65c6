#include "proto/reflection.h"

#include "base/require.h"
#include "proto/descriptor.h"
#include "proto/wire.h"

/* Numbers of fields in ServerReflectionRequest and ServerReflectionResponse. */
enum { ASK_HOST = 1, ASK_FILE = 3, ASK_SYMBOL, ASK_EXTENSION, ASK_EXTENSIONS, ASK_SERVICES };
enum { TELL_HOST = 1, TELL_QUESTION, TELL_FILES = 4, TELL_EXTENSIONS, TELL_SERVICES, TELL_ERROR };
enum { STATUS_NOT_FOUND = 5 };

/* Each of these appends a member of message_response and answers its number. */

static uint32_t put_not_found(struct buf *b, const char *text)
{
    wire_put_uint(b, 1, STATUS_NOT_FOUND);
    wire_put_bytes(b, 2, bytes_text(text));
    return TELL_ERROR;
}

static uint32_t put_files(struct buf *b, const struct descriptor_file *file, const char *if_none)
{
    if (file == NULL) {
        return put_not_found(b, if_none);
    }
    wire_put_bytes(b, 1, file->encoded);
    for (const char *const *name = file->imports; *name != NULL; name++) {
        const struct descriptor_file *imported = descriptor_find_file(bytes_text(*name));
        require(imported != NULL);
        wire_put_bytes(b, 1, imported->encoded);
    }
    return TELL_FILES;
}

static uint32_t put_extensions(struct buf *b, struct bytes type)
{
    if (descriptor_find_message(type) == NULL) {
        return put_not_found(b, "no such message; give its full name, as in concordat.v1.At");
    }
    wire_put_bytes(b, 1, type);
    return TELL_EXTENSIONS;
}

static uint32_t put_services(struct buf *b)
{
    for (size_t i = 0; i < descriptor_service_count; i++) {
        const struct bytes name = bytes_text(descriptor_services[i]);
        wire_put_tag(b, 1, WIRE_BYTES);
        wire_put_varint(b, wire_bytes_size(1, name.size));
        wire_put_bytes(b, 1, name);
    }
    return TELL_SERVICES;
}

static uint32_t put_response(struct buf *b, const struct wire_field *asked)
{
    switch (asked->number) {
    case ASK_FILE:
        return put_files(b, descriptor_find_file(asked->bytes),
                         "no such file; give its whole path, as in concordat/v1/ledger.proto");
    case ASK_SYMBOL:
        return put_files(b, descriptor_find_file_of(asked->bytes),
                         "no such symbol; give its full name, as in concordat.v1.Ledger");
    case ASK_EXTENSION:
        return put_not_found(b, "no message here has extensions");
    case ASK_EXTENSIONS:
        return put_extensions(b, asked->bytes);
    default:
        return put_services(b);
    }
}

err reflection_answer(struct bytes question, struct buf *ret)
{
    struct cursor c = cursor_of(question);
    struct wire_field field, asked = {0};
    struct bytes host = {0};
    while (wire_next(&c, &field)) {
        const bool asks = field.number >= ASK_FILE && field.number <= ASK_SERVICES;
        if ((asks || field.number == ASK_HOST) &&
            (field.type != WIRE_BYTES ||
             (field.number != ASK_EXTENSION && !wire_text_valid(field.bytes)))) {
            cursor_fail(&c);
        }
        asked = asks ? field : asked;
        host = field.number == ASK_HOST ? field.bytes : host;
    }
    if (!cursor_ok(&c) || asked.number == 0) {
        return (err){ERR_INVALID};
    }
    struct buf response;
    buf_init(&response, ret->size_max);
    const uint32_t number = put_response(&response, &asked);
    wire_put_bytes(ret, TELL_HOST, host);
    wire_put_bytes(ret, TELL_QUESTION, question);
    wire_put_bytes(ret, number, buf_bytes(&response));
    require(!response.overflow && !ret->overflow);
    buf_done(&response);
    return err_ok();
}
