#include "apps/formats/document/pdf_logo.h"

#include <errno.h>
#include <gdk-pixbuf/gdk-pixbuf.h>
#include <librsvg/rsvg.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include <webp/decode.h>

#include "apps/formats/document/pdf_bitmap.h"
#include "apps/formats/document/pdf_svg.h"
#include "base/require.h"

enum {
    PIXELS_PER_MM = 14,           /* 356 dpi */
    PNG_BYTES_MAX = 32 << 10,     /* every document and e-mail has a copy */
    SOURCE_PIXELS_MAX = 25000000, /* 100 MB once decoded, which a job can afford */
    SECONDS_MAX = 20,
    PALE = 0xe0, /* a pixel whose channels are all above it hardly shows on paper */
    WHITE = 0xffffff,
};

/* Shared with the process that decodes. */
struct conversion {
    bool done;
    struct errtext why;
    uint32_t width, height;
    size_t size;
    uint8_t png[PNG_BYTES_MAX];
};

/* ---- decoding: a function that fails returns NULL, and gives the reason ---- */

static void *refuse(struct errtext *why, const char *reason)
{
    (void)err_fail(why, ERR_INVALID, "%.*s", (int)strcspn(reason, "\n"), reason);
    return NULL;
}

/* An empty image of these proportions that fits the logo's box. */
static cairo_surface_t *new_fitted(double width, double height)
{
    const double scale = PIXELS_PER_MM * MIN(LOGO_WIDTH_MM / width, LOGO_HEIGHT_MM / height);
    return cairo_image_surface_create(CAIRO_FORMAT_ARGB32, MAX(1, (int)(width * scale + 0.5)),
                                      MAX(1, (int)(height * scale + 0.5)));
}

static void paint_stretched(cairo_surface_t *source, cairo_surface_t *target)
{
    cairo_t *cairo = cairo_create(target);
    cairo_scale(
        cairo,
        (double)cairo_image_surface_get_width(target) / cairo_image_surface_get_width(source),
        (double)cairo_image_surface_get_height(target) / cairo_image_surface_get_height(source));
    cairo_set_source_surface(cairo, source, 0, 0);
    cairo_pattern_set_extend(cairo_get_source(cairo), CAIRO_EXTEND_PAD);
    cairo_paint(cairo);
    cairo_destroy(cairo);
}

static uint32_t *pixels_of(cairo_surface_t *image)
{
    cairo_surface_flush(image);
    uint32_t *pixels = (void *)cairo_image_surface_get_data(image);
    require(pixels != NULL);
    require(cairo_image_surface_get_stride(image) == 4 * cairo_image_surface_get_width(image));
    return pixels;
}

/* Cairo wants each colour multiplied by its alpha. */
static cairo_surface_t *fit_bitmap(const GdkPixbuf *bitmap)
{
    const int width = gdk_pixbuf_get_width(bitmap);
    const int height = gdk_pixbuf_get_height(bitmap);
    const int channels = gdk_pixbuf_get_n_channels(bitmap);
    cairo_surface_t *whole = cairo_image_surface_create(CAIRO_FORMAT_ARGB32, width, height);
    uint32_t *to = pixels_of(whole);
    for (int y = 0; y < height; y++) {
        const uint8_t *from =
            gdk_pixbuf_read_pixels(bitmap) + (ptrdiff_t)y * gdk_pixbuf_get_rowstride(bitmap);
        for (int x = 0; x < width; x++, from += channels) {
            const uint32_t alpha = channels == 4 ? from[3] : 0xff;
            *to++ = alpha << 24 | from[0] * alpha / 0xff << 16 | from[1] * alpha / 0xff << 8 |
                    from[2] * alpha / 0xff;
        }
    }
    cairo_surface_mark_dirty(whole);
    cairo_surface_t *image = new_fitted(width, height);
    paint_stretched(whole, image);
    return image;
}

static bool is_too_large(int width, int height, struct errtext *why)
{
    if ((int64_t)width * height <= SOURCE_PIXELS_MAX && MAX(width, height) <= INT16_MAX) {
        return false;
    }
    (void)err_fail(why, ERR_LIMIT, "it has %d x %d pixels; scale it to a width of 1000", width,
                   height);
    return true;
}

/* A size of 0 stops the loader before it allocates the pixels. */
static void on_size(GdkPixbufLoader *loader, int width, int height, void *why)
{
    if (is_too_large(width, height, why)) {
        gdk_pixbuf_loader_set_size(loader, 0, 0);
    }
}

static void free_pixels(uint8_t *pixels, void *unused)
{
    (void)unused;
    WebPFree(pixels);
}

static GdkPixbuf *load_webp(struct bytes file, struct errtext *why)
{
    int width = 0;
    int height = 0;
    if (WebPGetInfo(file.data, file.size, &width, &height) && is_too_large(width, height, why)) {
        return NULL;
    }
    const uint8_t *rgba = WebPDecodeRGBA(file.data, file.size, &width, &height);
    return rgba == NULL ? refuse(why, "it is damaged or animated")
                        : gdk_pixbuf_new_from_data(rgba, GDK_COLORSPACE_RGB, TRUE, 8, width, height,
                                                   4 * width, free_pixels, NULL);
}

static GdkPixbuf *load_bitmap(struct bytes file, const char *type, struct errtext *why)
{
    if (strcmp(type, "webp") == 0) {
        return load_webp(file, why);
    }
    if (bitmap_is_cut_off(file, type)) {
        return refuse(why, "it is damaged: its end is missing");
    }
    GError *error = NULL;
    GdkPixbufLoader *loader = gdk_pixbuf_loader_new_with_type(type, &error);
    if (loader == NULL) {
        return refuse(why, error->message);
    }
    g_signal_connect(loader, "size-prepared", G_CALLBACK(on_size), why);
    const bool loaded = gdk_pixbuf_loader_write(loader, file.data, file.size, NULL) &&
                        gdk_pixbuf_loader_close(loader, NULL);
    GdkPixbuf *bitmap = loaded ? gdk_pixbuf_loader_get_pixbuf(loader) : NULL;
    if (why->text[0] != '\0') {
        return NULL;
    }
    if (bitmap == NULL) {
        return refuse(why, "it is damaged");
    }
    g_object_ref(bitmap);
    g_object_unref(loader);
    return bitmap;
}

/* See `check_bitmap` in pdf_svg.h. librsvg keeps all images in memory, and cannot read WebP. */
static const char *check_embedded(struct bytes *file, int64_t *pixels, struct errtext *why)
{
    const char *type = bitmap_type(*file, true);
    GdkPixbuf *bitmap = type == NULL ? NULL : load_bitmap(*file, type, why);
    if (bitmap == NULL) {
        return NULL;
    }
    *pixels += (int64_t)gdk_pixbuf_get_width(bitmap) * gdk_pixbuf_get_height(bitmap);
    if (*pixels > SOURCE_PIXELS_MAX) {
        (void)err_fail(why, ERR_LIMIT, "all images together have more than %d million pixels",
                       SOURCE_PIXELS_MAX / 1000000);
    } else if (strcmp(type, "webp") == 0) {
        char *png = NULL;
        size_t size = 0;
        type = "png";
        const bool saved = gdk_pixbuf_save_to_buffer(bitmap, &png, &size, type, NULL, NULL);
        require(saved);
        *file = bytes_of(png, size);
    }
    g_object_unref(bitmap);
    return why->text[0] == '\0' ? g_strconcat("image/", type, NULL) : NULL;
}

/* Without a base URL, librsvg loads no other file and nothing from the network. */
static cairo_surface_t *draw_svg(const GString *text, struct errtext *why)
{
    GError *error = NULL;
    RsvgRectangle box = {0};
    RsvgHandle *svg = NULL;
    if (text != NULL) {
        /* An embedded image may exceed the XML parser's limit for one attribute. */
        svg = rsvg_handle_new_from_stream_sync(
            g_memory_input_stream_new_from_data(text->str, (gssize)text->len, NULL), NULL,
            RSVG_HANDLE_FLAG_UNLIMITED, NULL, &error);
    }
    if (svg == NULL) {
        return refuse(why, "it is not a valid SVG, PNG, JPEG or WebP image");
    }
    rsvg_handle_set_dpi(svg, 96);
    if (!rsvg_handle_get_intrinsic_size_in_pixels(svg, &box.width, &box.height)) {
        rsvg_handle_get_intrinsic_dimensions(svg, NULL, NULL, NULL, NULL, NULL, &box);
    }
    if (!(box.width > 0 && box.height > 0)) {
        return refuse(why, "it has no size; give its svg element a viewBox");
    }
    cairo_surface_t *image = new_fitted(box.width, box.height);
    cairo_t *cairo = cairo_create(image);
    cairo_scale(cairo, cairo_image_surface_get_width(image) / box.width,
                cairo_image_surface_get_height(image) / box.height);
    const RsvgRectangle viewport = {0, 0, box.width, box.height};
    const bool drawn = rsvg_handle_render_document(svg, cairo, &viewport, &error);
    g_object_unref(svg); /* with its images, since a logo may be drawn several times */
    return drawn ? image : refuse(why, error->message);
}

static struct bytes bytes_of_image(cairo_surface_t *image)
{
    return bytes_of(pixels_of(image), (size_t)cairo_image_surface_get_stride(image) *
                                          (size_t)cairo_image_surface_get_height(image));
}

/* Whether stand-ins for the omissions with this cause change the image. */
static bool omission_shows(struct bytes file, const char *cause, cairo_surface_t *image)
{
    for (int stand_in = 0; stand_in < SVG_STAND_IN_COUNT; stand_in++) {
        struct svg_rewrite rewrite = {.check_bitmap = check_embedded,
                                      .shown = cause,
                                      .stand_in = (enum svg_stand_in)stand_in,
                                      .causes = g_ptr_array_new()};
        struct errtext ignored;
        cairo_surface_t *other = draw_svg(svg_rewrite(file, &rewrite), &ignored);
        if (other == NULL || !bytes_equal(bytes_of_image(image), bytes_of_image(other))) {
            return true;
        }
    }
    return false;
}

static cairo_surface_t *decode_svg(struct bytes file, struct errtext *why)
{
    struct svg_rewrite rewrite = {.check_bitmap = check_embedded, .causes = g_ptr_array_new()};
    cairo_surface_t *image = draw_svg(svg_rewrite(file, &rewrite), why);
    for (unsigned i = 0; image != NULL && i < rewrite.causes->len; i++) {
        const char *cause = g_ptr_array_index(rewrite.causes, i);
        if (omission_shows(file, cause, image)) {
            return refuse(why, cause);
        }
    }
    return image;
}

static cairo_surface_t *decode(struct bytes file, struct errtext *why)
{
    const char *type = bitmap_type(file, false);
    if (type == NULL) {
        return decode_svg(file, why);
    }
    GdkPixbuf *bitmap = load_bitmap(file, type, why);
    return bitmap == NULL ? NULL : fit_bitmap(gdk_pixbuf_apply_embedded_orientation(bitmap));
}

/* ---- encoding ---- */

static cairo_surface_t *flatten(cairo_surface_t *image, uint32_t backdrop, double scale)
{
    cairo_surface_t *flat = cairo_image_surface_create(
        CAIRO_FORMAT_RGB24, MAX(1, (int)(cairo_image_surface_get_width(image) * scale)),
        MAX(1, (int)(cairo_image_surface_get_height(image) * scale)));
    const int count = cairo_image_surface_get_width(flat) * cairo_image_surface_get_height(flat);
    uint32_t *pixels = pixels_of(flat);
    for (int i = 0; i < count; i++) {
        pixels[i] = backdrop;
    }
    cairo_surface_mark_dirty(flat);
    paint_stretched(image, flat);
    return flat;
}

/* Whether some pixel differs clearly from a backdrop. */
static bool shows_on(cairo_surface_t *image, uint32_t backdrop)
{
    cairo_surface_t *flat = flatten(image, backdrop, 1);
    const int count = cairo_image_surface_get_width(flat) * cairo_image_surface_get_height(flat);
    const uint32_t *pixels = pixels_of(flat);
    for (int i = 0; i < count; i++) {
        for (int shift = 0; shift <= 16; shift += 8) {
            if (ABS((int)(pixels[i] >> shift & 0xff) - (int)(backdrop >> shift & 0xff)) >
                0xff - PALE) {
                return true;
            }
        }
    }
    return false;
}

static cairo_status_t on_write(void *ctx, const unsigned char *data, unsigned size)
{
    struct conversion *c = ctx;
    if (size > sizeof c->png - c->size) {
        return CAIRO_STATUS_WRITE_ERROR;
    }
    memcpy(c->png + c->size, data, size);
    c->size += size;
    return CAIRO_STATUS_SUCCESS;
}

/* The process ends afterwards, so nothing is freed. */
static void convert(struct bytes file, uint32_t backdrop, struct conversion *c)
{
    cairo_surface_t *image = decode(file, &c->why);
    if (image == NULL) {
        return;
    }
    if (shows_on(image, WHITE)) {
        backdrop = WHITE;
    } else if (!shows_on(image, backdrop)) {
        (void)refuse(&c->why, "it is blank when it is drawn");
        return;
    }
    double scale = 1;
    while (!c->done) {
        cairo_surface_t *flat = flatten(image, backdrop, scale);
        c->width = (uint32_t)cairo_image_surface_get_width(flat);
        c->height = (uint32_t)cairo_image_surface_get_height(flat);
        c->size = 0;
        c->done = cairo_surface_write_to_png_stream(flat, on_write, c) == CAIRO_STATUS_SUCCESS;
        scale *= 0.8;
    }
}

/* A decoder that crashes or hangs on a file must not take the invoices with it. */
err pdf_logo_convert(struct bytes file, uint32_t backdrop, struct arena *a, struct logo *ret,
                     struct errtext *reterr)
{
    struct conversion *c =
        // cppcheck-suppress invalidFunctionArg ; an anonymous mapping has no file
        mmap(NULL, sizeof *c, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    require(c != MAP_FAILED);
    const pid_t child = fork();
    if (child == 0) {
        alarm(SECONDS_MAX);
        convert(file, backdrop, c);
        _exit(0);
    }
    err e = err_ok();
    if (child < 0 || TEMP_FAILURE_RETRY(waitpid(child, NULL, 0)) < 0) {
        e = err_fail(reterr, ERR_IO, "no process can convert it: %s", strerror(errno));
    } else if (c->done) {
        *ret = (struct logo){arena_copy(a, bytes_of(c->png, c->size)), c->width, c->height};
    } else {
        e = err_fail(reterr, ERR_INVALID, "%s",
                     c->why.text[0] != '\0' ? c->why.text
                                            : "it is too complex to draw; export it as PNG");
    }
    munmap(c, sizeof *c);
    return e;
}

static cairo_status_t on_read(void *ctx, unsigned char *data, unsigned size)
{
    struct bytes *rest = ctx;
    require(size <= rest->size);
    memcpy(data, rest->data, size);
    *rest = bytes_of(rest->data + size, rest->size - size);
    return CAIRO_STATUS_SUCCESS;
}

cairo_surface_t *pdf_logo_image(const struct logo *logo)
{
    struct bytes rest = logo->png;
    return cairo_image_surface_create_from_png_stream(on_read, &rest);
}
