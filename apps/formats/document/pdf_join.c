#include "apps/formats/document/pdf_join.h"

#include <glib.h>
#include <qpdf/qpdf-c.h>

#include "base/require.h"

static qpdf_data open_quietly(void)
{
    qpdf_data q = qpdf_init();
    qpdf_silence_errors(q);
    qpdf_set_suppress_warnings(q, QPDF_TRUE);
    return q;
}

static err check(qpdf_data q, struct errtext *reterr)
{
    return qpdf_has_error(q) ? err_fail(reterr, ERR_IO, "cannot join the PDF files: %s",
                                        qpdf_get_error_full_text(q, qpdf_get_error(q)))
                             : err_ok();
}

static err add_pages(qpdf_data joined, qpdf_data source, struct bytes file, struct errtext *reterr)
{
    (void)qpdf_read_memory(source, "PDF", (const char *)file.data, file.size, NULL);
    TRY(check(source, reterr));
    const int count = qpdf_get_num_pages(source);
    for (int page = 0; page < count; page++) {
        (void)qpdf_add_page(joined, source, qpdf_get_page_n(source, (size_t)page), QPDF_FALSE);
        TRY(check(joined, reterr));
    }
    return check(source, reterr);
}

static err write_file(qpdf_data q, struct buf *out, struct errtext *reterr)
{
    /* Scaling would move the address out of the envelope's window. */
    qpdf_oh_replace_key(q, qpdf_get_root(q), "/ViewerPreferences",
                        qpdf_oh_parse(q, "<</PrintScaling /None>>"));
    (void)qpdf_init_write_memory(q);
    TRY(check(q, reterr));
    qpdf_set_minimum_pdf_version(q, "1.7");
    qpdf_set_deterministic_ID(q, QPDF_TRUE);
    (void)qpdf_write(q);
    TRY(check(q, reterr));
    buf_put(out, qpdf_get_buffer(q), qpdf_get_buffer_length(q));
    return err_ok();
}

err pdf_join(const struct bytes *files, size_t count, struct buf *out, struct errtext *reterr)
{
    require(count > 0);
    qpdf_data joined = open_quietly();
    /* qpdf reads a copied page's streams only when it writes, so the sources stay open. */
    qpdf_data *sources = g_new0(qpdf_data, count);
    size_t opened = 0;
    (void)qpdf_empty_pdf(joined);
    err e = check(joined, reterr);
    for (; opened < count && !failed(e); opened++) {
        sources[opened] = open_quietly();
        e = add_pages(joined, sources[opened], files[opened], reterr);
    }
    e = failed(e) ? e : write_file(joined, out, reterr);
    qpdf_cleanup(&joined);
    for (size_t i = 0; i < opened; i++) {
        qpdf_cleanup(&sources[i]);
    }
    g_free((void *)sources);
    return e;
}
