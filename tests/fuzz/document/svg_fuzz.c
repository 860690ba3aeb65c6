/* Target: any file as an SVG logo, up to the text that librsvg gets. */
#include "apps/formats/document/pdf_svg.h"
#include "base/require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int __lsan_is_turned_off(void);

/* The rewrite leaves small texts to the end of its process. For a long run, add -fork=1. */
int __lsan_is_turned_off(void)
{
    return 1;
}

/* Decoding is the libraries' work, so an image's first byte decides what it is. */
static const char *check_bitmap(struct bytes *file, int64_t *pixels, struct errtext *why)
{
    require(file->size > 0);
    if (file->data[0] == 'X') {
        (void)err_fail(why, ERR_INVALID, "it is damaged");
    }
    *pixels += 1;
    return file->data[0] == 'P' ? "image/png" : NULL;
}

static GString *rewritten(struct bytes file, const char *shown, GPtrArray *causes)
{
    struct svg_rewrite rewrite = {.check_bitmap = check_bitmap, .shown = shown, .causes = causes};
    GString *text = svg_rewrite(file, &rewrite);
    require(text == NULL || g_utf8_validate(text->str, (gssize)text->len, NULL));
    return text;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    GPtrArray *causes = g_ptr_array_new_with_free_func(g_free);
    GString *text = rewritten(bytes_of(data, size), NULL, causes);
    for (unsigned i = 0; text != NULL && i < causes->len; i++) {
        GString *with_stand_ins =
            rewritten(bytes_of(data, size), g_ptr_array_index(causes, i), causes);
        require(with_stand_ins != NULL);
        g_string_free(with_stand_ins, TRUE);
    }
    if (text != NULL) {
        g_string_free(text, TRUE);
    }
    g_ptr_array_unref(causes);
    return 0;
}
