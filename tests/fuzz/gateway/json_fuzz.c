/* Target: json_to_wire and json_from_wire of the message that the first byte names. What either
 * writes the other takes, and JSON that was written once stays as it is; jansson takes it too. */
#include <jansson.h>

#include "base/require.h"
#include "base/utf8.h"
#include "gateway/json/json.h"

static void check_round(const struct descriptor_message *type, struct bytes json)
{
    struct buf wire, again;
    buf_init(&wire, SIZE_MAX);
    buf_init(&again, SIZE_MAX);
    json_t *tree = json_loadb((const char *)json.data, json.size,
                              JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, NULL);
    require(tree != NULL);
    require(!failed(json_to_wire(type, json, &wire, NULL)));
    require(!failed(json_from_wire(type, buf_bytes(&wire), &again, NULL)));
    require(bytes_equal(json, buf_bytes(&again)));
    json_decref(tree);
    buf_done(&wire);
    buf_done(&again);
}

static void check_fault(const struct json_fault *fault)
{
    require(utf8_valid(bytes_text(fault->path)));
    require(utf8_valid(bytes_text(fault->cause)));
    require(fault->cause[0] != '\0' && fault->remedy[0] != '\0');
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        return 0;
    }
    const struct descriptor_message *type =
        &descriptor_messages[data[0] % descriptor_message_count];
    const struct bytes given = bytes_of(data + 1, size - 1);
    struct json_fault fault;
    struct buf wire, json;
    buf_init(&wire, SIZE_MAX);
    buf_init(&json, SIZE_MAX);
    if (!failed(json_from_wire(type, given, &json, NULL))) {
        check_round(type, buf_bytes(&json));
    }
    buf_clear(&json);
    if (failed(json_to_wire(type, given, &wire, &fault))) {
        check_fault(&fault);
    } else {
        require(!failed(json_from_wire(type, buf_bytes(&wire), &json, NULL)));
        check_round(type, buf_bytes(&json));
    }
    buf_done(&wire);
    buf_done(&json);
    return 0;
}
