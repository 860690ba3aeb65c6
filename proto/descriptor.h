/* Descriptors of the .proto files, as static tables that proto/descriptor.py generates at build
 * time, so a new field or method is known here without further code. Names are full and have no
 * leading dot ("concordat.v1.At"). Any thread. */
#ifndef PROTO_DESCRIPTOR_H
#define PROTO_DESCRIPTOR_H

#include "base/bytes.h"

/* The types that our files may use: the build refuses floats, maps and groups. */
enum descriptor_type {
    DESCRIPTOR_BOOL,
    DESCRIPTOR_INT32,
    DESCRIPTOR_INT64,
    DESCRIPTOR_UINT32,
    DESCRIPTOR_UINT64,
    DESCRIPTOR_SINT32,
    DESCRIPTOR_SINT64,
    DESCRIPTOR_FIXED32,
    DESCRIPTOR_FIXED64,
    DESCRIPTOR_SFIXED32,
    DESCRIPTOR_SFIXED64,
    DESCRIPTOR_ENUM,
    DESCRIPTOR_STRING,
    DESCRIPTOR_BYTES,
    DESCRIPTOR_MESSAGE,
};

enum { DESCRIPTOR_FIELDS_MAX = 128 }; /* of a message; the build checks it */

struct descriptor_value {
    const char *name;
    int32_t number;
};

struct descriptor_enum {
    const char *name;
    const struct descriptor_value *values;
    size_t value_count;
};

struct descriptor_field {
    const char *name, *json_name; /* "page_size", "pageSize" */
    uint32_t number;
    enum descriptor_type type;
    bool repeated;
    uint32_t oneof; /* the same for all members of one, from 1; 0: in none */
    const struct descriptor_message *message;  /* of DESCRIPTOR_MESSAGE */
    const struct descriptor_enum *enumeration; /* of DESCRIPTOR_ENUM */
};

struct descriptor_message {
    const char *name;
    const struct descriptor_field *fields; /* ascending by number */
    size_t field_count;
};

struct descriptor_method {
    const char *path; /* "/concordat.v1.Ledger/Submit" */
    const struct descriptor_message *input, *output;
    bool client_streams, server_streams;
};

struct descriptor_file {
    const char *name;           /* "concordat/v1/ledger.proto" */
    struct bytes encoded;       /* a FileDescriptorProto, with the comments */
    const char *const *symbols; /* all that it declares, down to fields; ends with NULL */
    const char *const *imports; /* names of files, also of those they import; ends with NULL */
};

extern const struct descriptor_message descriptor_messages[];
extern const struct descriptor_method descriptor_methods[];
extern const struct descriptor_file descriptor_files[];
extern const char *const descriptor_services[];
extern const size_t descriptor_message_count, descriptor_method_count, descriptor_file_count,
    descriptor_service_count;

/* These return NULL if the name is unknown. */
const struct descriptor_message *descriptor_find_message(struct bytes name);
const struct descriptor_method *descriptor_find_method(struct bytes path);
const struct descriptor_file *descriptor_find_file(struct bytes name);
const struct descriptor_file *descriptor_find_file_of(struct bytes symbol);

#endif
