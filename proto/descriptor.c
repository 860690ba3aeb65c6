#include "proto/descriptor.h"

static bool is(struct bytes given, const char *name)
{
    return bytes_equal(given, bytes_text(name));
}

const struct descriptor_message *descriptor_find_message(struct bytes name)
{
    for (size_t i = 0; i < descriptor_message_count; i++) {
        if (is(name, descriptor_messages[i].name)) {
            return &descriptor_messages[i];
        }
    }
    return NULL;
}

const struct descriptor_method *descriptor_find_method(struct bytes path)
{
    for (size_t i = 0; i < descriptor_method_count; i++) {
        if (is(path, descriptor_methods[i].path)) {
            return &descriptor_methods[i];
        }
    }
    return NULL;
}

const struct descriptor_file *descriptor_find_file(struct bytes name)
{
    for (size_t i = 0; i < descriptor_file_count; i++) {
        if (is(name, descriptor_files[i].name)) {
            return &descriptor_files[i];
        }
    }
    return NULL;
}

const struct descriptor_file *descriptor_find_file_of(struct bytes symbol)
{
    for (size_t i = 0; i < descriptor_file_count; i++) {
        for (const char *const *name = descriptor_files[i].symbols; *name != NULL; name++) {
            if (is(symbol, *name)) {
                return &descriptor_files[i];
            }
        }
    }
    return NULL;
}
