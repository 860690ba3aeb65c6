/* Shapes: how a plain struct lies beside its protobuf message. One table drives checking, decoding
 * and encoding of every message. Internal to proto/; only .c files of this folder include it.
 *
 *   wire --shape_check--> UTF-8, no NUL, known types
 *        --protobuf-c unpack--> message --copy--> struct
 *   struct --fields in order--> wire
 *
 * A shape lists its fields in the order of the message's descriptor (ascending numbers), so that
 * field i of one is field i of the other; a unit test compares every shape with its descriptor. */
#ifndef PROTO_SHAPE_H
#define PROTO_SHAPE_H

#include <protobuf-c/protobuf-c.h>

#include "base/arena.h"
#include "base/buf.h"
#include "base/bytes.h"
#include "base/err.h"

enum shape_kind {
    SHAPE_VALUE,  /* a scalar, a text or bytes (struct bytes), or a message in place */
    SHAPE_FIXED,  /* bytes of one size (uint8_t[size]); absent reads as zeros */
    SHAPE_EXACT,  /* the same, but absent is an error */
    SHAPE_LIST,   /* messages: pointer at offset, size_t count at aux */
    SHAPE_ITEMS,  /* struct bytes or enums: pointer at offset, size_t count at aux */
    SHAPE_OPTION, /* a scalar in a one-member oneof: bool at aux says that it is there */
};

struct shape;
struct shape_field {
    enum shape_kind kind;
    size_t offset, size, aux;
    const struct shape *sub; /* of a message */
};

struct shape {
    const ProtobufCMessageDescriptor *message;
    const struct shape_field *fields;
    unsigned count;
    size_t size; /* of the struct */
};

#define SHAPE_SIZE(type, member) sizeof(((struct type *)0)->member)
#define F_VALUE(type, member)                                                                      \
    {                                                                                              \
        SHAPE_VALUE, offsetof(struct type, member), SHAPE_SIZE(type, member), 0, NULL              \
    }
#define F_FIXED(type, member)                                                                      \
    {                                                                                              \
        SHAPE_FIXED, offsetof(struct type, member), SHAPE_SIZE(type, member), 0, NULL              \
    }
#define F_EXACT(type, member)                                                                      \
    {                                                                                              \
        SHAPE_EXACT, offsetof(struct type, member), SHAPE_SIZE(type, member), 0, NULL              \
    }
#define F_INNER(type, member, shape)                                                               \
    {                                                                                              \
        SHAPE_VALUE, offsetof(struct type, member), SHAPE_SIZE(type, member), 0, shape             \
    }
#define F_LIST(type, member, count, shape)                                                         \
    {                                                                                              \
        SHAPE_LIST, offsetof(struct type, member), SHAPE_SIZE(type, member),                       \
            offsetof(struct type, count), shape                                                    \
    }
#define F_ITEMS(type, member, count)                                                               \
    {                                                                                              \
        SHAPE_ITEMS, offsetof(struct type, member), sizeof(*((struct type *)0)->member),           \
            offsetof(struct type, count), NULL                                                     \
    }
#define F_OPTION(type, member, has)                                                                \
    {                                                                                              \
        SHAPE_OPTION, offsetof(struct type, member), SHAPE_SIZE(type, member),                     \
            offsetof(struct type, has), NULL                                                       \
    }

/* Messages inside messages, at most: our own .proto files; the unit test computes the same. */
enum { SHAPE_DEPTH_MAX = 4 };

/* Decodes into a new struct of the arena. INVALID, LIMIT. *ret is written only on success. */
err shape_decode(const struct shape *shape, struct bytes wire, struct arena *a, void **ret,
                 struct errtext *reterr) ERR_MUST_USE;

/* Appends the message of a struct. */
void shape_encode(const struct shape *shape, const void *message, struct buf *buf);

/* Defines NAME_decode and NAME_encode by SHAPE_NAME. */
#define SHAPE_CODEC(name)                                                                          \
    err name##_decode(struct bytes wire, struct arena *a, struct name **ret,                       \
                      struct errtext *reterr)                                                      \
    {                                                                                              \
        require(ret != NULL);                                                                      \
        void *message = NULL;                                                                      \
        TRY(shape_decode(&SHAPE_##name, wire, a, &message, reterr));                               \
        *ret = message;                                                                            \
        return err_ok();                                                                           \
    }                                                                                              \
    void name##_encode(const struct name *message, struct buf *buf)                                \
    {                                                                                              \
        shape_encode(&SHAPE_##name, message, buf);                                                 \
    }

/* SHAPE_name, of the struct and the FIELDS_ of that name. */
#define SHAPE_DEFINE(name, descriptor)                                                             \
    const struct shape SHAPE_##name = {&descriptor, FIELDS_##name,                                 \
                                       sizeof(FIELDS_##name) / sizeof(FIELDS_##name[0]),           \
                                       sizeof(struct name)}

/* Parts of many messages. */
extern const struct shape SHAPE_at, SHAPE_event_outcome, SHAPE_contract_info;

/* The shape of message number index of SERVICE_MESSAGES, or NULL: for tests over all of them. */
const struct shape *service_shape(unsigned index);

#endif
