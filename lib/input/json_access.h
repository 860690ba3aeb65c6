/* Reads and writes the members of JSON objects. Texts are views into the object. */
#ifndef INPUT_JSON_ACCESS_H
#define INPUT_JSON_ACCESS_H

#include <jansson.h>

/* Returns NULL if the member is absent or not a string. */
static inline const char *json_get_text_or_null(const json_t *object, const char *name)
{
    return json_string_value(json_object_get(object, name));
}

/* Returns "" if the member is absent or not a string. */
static inline const char *json_get_text(const json_t *object, const char *name)
{
    const char *text = json_get_text_or_null(object, name);
    return text == NULL ? "" : text;
}

/* Returns zero if the member is absent or not an integer. */
static inline json_int_t json_get_int(const json_t *object, const char *name)
{
    return json_integer_value(json_object_get(object, name));
}

static inline bool json_get_bool(const json_t *object, const char *name)
{
    return json_is_true(json_object_get(object, name));
}

static inline void json_set_text(json_t *object, const char *name, const char *text)
{
    json_object_set_new(object, name, json_string(text));
}

static inline void json_set_int(json_t *object, const char *name, json_int_t number)
{
    json_object_set_new(object, name, json_integer(number));
}

static inline bool json_array_has(const json_t *array, const json_t *value)
{
    for (size_t i = 0; i < json_array_size(array); i++) {
        if (json_equal(json_array_get(array, i), value)) {
            return true;
        }
    }
    return false;
}

/* Visits the items of an array, which may be NULL. The inner loop only declares `item`; it leaves
 * `item_ran` false if the body breaks, and that ends the outer loop. */
#define JSON_EACH(item, array)                                                                     \
    for (size_t item##_at = 0, item##_ran = true;                                                  \
         item##_ran && item##_at < json_array_size(array); item##_at++)                            \
        for (json_t *item = (item##_ran = false, json_array_get(array, item##_at)); !item##_ran;   \
             item##_ran = true)

#endif
