#include "apps/formats/document/pdf_archive.h"

#include <glib.h>
#include <lcms2.h>
#include <qpdf/qpdf-c.h>

#include "base/require.h"

#define FACTUR_X_FILE "factur-x.xml"
#define FACTUR_X_NAMESPACE "urn:factur-x:pdfa:CrossIndustryDocument:invoice:1p0#"
#define PDFA_NAMESPACE "http://www.aiim.org/pdfa/ns/"

enum { ICC_SIZE_MAX = 4096, ICC_DATE_OFFSET = 24 };

static const char *const FACTUR_X_PROPERTIES[][2] = {{"DocumentType", "INVOICE"},
                                                     {"DocumentFileName", FACTUR_X_FILE},
                                                     {"Version", "1.0"},
                                                     {"ConformanceLevel", "EN 16931"}};

static qpdf_oh new_stream(qpdf_data q, struct bytes content)
{
    const qpdf_oh stream = qpdf_oh_new_stream(q);
    const qpdf_oh none = qpdf_oh_new_null(q);
    qpdf_oh_replace_stream_data(q, stream, content.data, content.size, none, none);
    return stream;
}

/* Sets a dictionary entry from PDF syntax, and returns the value. */
static qpdf_oh set(qpdf_data q, qpdf_oh dictionary, const char *key, const char *syntax)
{
    const qpdf_oh value = qpdf_oh_parse(q, syntax);
    qpdf_oh_replace_key(q, dictionary, key, value);
    return value;
}

/* PDF/A requires a schema for properties that XMP does not define. */
static void describe_factur_x(GString *xmp)
{
    g_string_append(xmp, "<rdf:Description rdf:about=\"\" xmlns:fx=\"" FACTUR_X_NAMESPACE "\">\n");
    for (size_t i = 0; i < G_N_ELEMENTS(FACTUR_X_PROPERTIES); i++) {
        const char *const *p = FACTUR_X_PROPERTIES[i];
        g_string_append_printf(xmp, "<fx:%s>%s</fx:%s>\n", p[0], p[1], p[0]);
    }
    g_string_append(xmp,
                    "</rdf:Description>\n<rdf:Description rdf:about=\"\""
                    " xmlns:pdfaExtension=\"" PDFA_NAMESPACE "extension/\""
                    " xmlns:pdfaSchema=\"" PDFA_NAMESPACE "schema#\""
                    " xmlns:pdfaProperty=\"" PDFA_NAMESPACE "property#\">\n"
                    "<pdfaExtension:schemas><rdf:Bag><rdf:li rdf:parseType=\"Resource\">\n"
                    "<pdfaSchema:schema>Factur-X PDFA Extension Schema</pdfaSchema:schema>\n"
                    "<pdfaSchema:namespaceURI>" FACTUR_X_NAMESPACE "</pdfaSchema:namespaceURI>\n"
                    "<pdfaSchema:prefix>fx</pdfaSchema:prefix><pdfaSchema:property><rdf:Seq>\n");
    for (size_t i = 0; i < G_N_ELEMENTS(FACTUR_X_PROPERTIES); i++) {
        g_string_append_printf(
            xmp,
            "<rdf:li rdf:parseType=\"Resource\"><pdfaProperty:name>%s</pdfaProperty:name>"
            "<pdfaProperty:valueType>Text</pdfaProperty:valueType>"
            "<pdfaProperty:category>external</pdfaProperty:category>"
            "<pdfaProperty:description>Factur-X %s</pdfaProperty:description></rdf:li>\n",
            FACTUR_X_PROPERTIES[i][0], FACTUR_X_PROPERTIES[i][0]);
    }
    g_string_append(xmp, "</rdf:Seq></pdfaSchema:property></rdf:li></rdf:Bag>"
                         "</pdfaExtension:schemas></rdf:Description>\n");
}

static void add_xmp(qpdf_data q, const struct pdf_metadata *m)
{
    char *start = g_markup_printf_escaped(
        "<?xpacket begin=\"\xef\xbb\xbf\" id=\"W5M0MpCehiHzreSzNTczkc9d\"?>\n"
        "<x:xmpmeta xmlns:x=\"adobe:ns:meta/\">\n"
        "<rdf:RDF xmlns:rdf=\"http://www.w3.org/1999/02/22-rdf-syntax-ns#\">\n"
        "<rdf:Description rdf:about=\"\" xmlns:pdfaid=\"" PDFA_NAMESPACE "id/\""
        " xmlns:dc=\"http://purl.org/dc/elements/1.1/\">\n"
        "<pdfaid:part>3</pdfaid:part><pdfaid:conformance>B</pdfaid:conformance>\n"
        "<dc:title><rdf:Alt><rdf:li xml:lang=\"x-default\">%s</rdf:li></rdf:Alt></dc:title>\n"
        "<dc:creator><rdf:Seq><rdf:li>%s</rdf:li></rdf:Seq></dc:creator>\n</rdf:Description>\n",
        m->title, m->author);
    GString *xmp = g_string_new(start);
    if (m->factur_x.size > 0) {
        describe_factur_x(xmp);
    }
    g_string_append(xmp, "</rdf:RDF></x:xmpmeta>\n<?xpacket end=\"w\"?>");
    const qpdf_oh stream = new_stream(q, bytes_of(xmp->str, xmp->len));
    set(q, qpdf_oh_get_dict(q, stream), "/Type", "/Metadata");
    set(q, qpdf_oh_get_dict(q, stream), "/Subtype", "/XML");
    qpdf_oh_replace_key(q, qpdf_get_root(q), "/Metadata", stream);
    g_free(g_string_free(xmp, FALSE));
    g_free(start);
}

/* Replaces Cairo's dictionary, whose creation time would make each copy differ. */
static void add_info(qpdf_data q, const struct pdf_metadata *m)
{
    const qpdf_oh info = qpdf_make_indirect_object(q, qpdf_oh_new_dictionary(q));
    qpdf_oh_replace_key(q, info, "/Title", qpdf_oh_new_unicode_string(q, m->title));
    qpdf_oh_replace_key(q, info, "/Author", qpdf_oh_new_unicode_string(q, m->author));
    qpdf_oh_replace_key(q, qpdf_get_trailer(q), "/Info", info);
    qpdf_oh_replace_key(q, qpdf_get_root(q), "/Lang", qpdf_oh_new_string(q, m->language));
    /* Scaling would move the address out of the envelope's window. */
    set(q, qpdf_get_root(q), "/ViewerPreferences", "<</DisplayDocTitle true /PrintScaling /None>>");
}

/* It is computed once, since that takes a thirtieth of the time of a whole letter. */
static struct bytes srgb_profile(void)
{
    static const uint8_t FIXED_DATE[12] = {2000 >> 8, 2000 & 0xff, 0, 1, 0, 1};
    static uint8_t icc[ICC_SIZE_MAX];
    static cmsUInt32Number size;
    if (size == 0) {
        cmsHPROFILE srgb = cmsCreate_sRGBProfile();
        require(srgb != NULL);
        /* Only a call without a buffer sets the size. */
        const bool saved = cmsSaveProfileToMem(srgb, NULL, &size) && size <= sizeof icc &&
                           cmsSaveProfileToMem(srgb, icc, &size);
        require(saved);
        cmsCloseProfile(srgb);
        memcpy(icc + ICC_DATE_OFFSET, FIXED_DATE, sizeof FIXED_DATE);
    }
    return bytes_of(icc, size);
}

static void add_output_intent(qpdf_data q)
{
    const qpdf_oh profile = new_stream(q, srgb_profile());
    const qpdf_oh intents =
        set(q, qpdf_get_root(q), "/OutputIntents",
            "[<</Type /OutputIntent /S /GTS_PDFA1 /OutputConditionIdentifier (sRGB)>>]");
    set(q, qpdf_oh_get_dict(q, profile), "/N", "3");
    qpdf_oh_replace_key(q, qpdf_oh_get_array_item(q, intents, 0), "/DestOutputProfile", profile);
}

static void attach_factur_x(qpdf_data q, const struct pdf_metadata *m)
{
    const qpdf_oh root = qpdf_get_root(q);
    const qpdf_oh stream = new_stream(q, m->factur_x);
    const qpdf_oh file = qpdf_make_indirect_object(
        q, qpdf_oh_parse(q, "<</Type /Filespec /F (" FACTUR_X_FILE ") /UF (" FACTUR_X_FILE ")"
                            " /Desc (Factur-X) /AFRelationship /Alternative>>"));
    char *parameters =
        g_strdup_printf("<</Size %zu /ModDate (D:%s000000Z)>>", m->factur_x.size, m->factur_x_date);
    set(q, qpdf_oh_get_dict(q, stream), "/Type", "/EmbeddedFile");
    set(q, qpdf_oh_get_dict(q, stream), "/Subtype", "/text#2Fxml");
    set(q, qpdf_oh_get_dict(q, stream), "/Params", parameters);
    g_free(parameters);
    const qpdf_oh streams = set(q, file, "/EF", "<<>>");
    qpdf_oh_replace_key(q, streams, "/F", stream);
    qpdf_oh_replace_key(q, streams, "/UF", stream);
    const qpdf_oh tree = set(q, set(q, root, "/Names", "<<>>"), "/EmbeddedFiles", "<<>>");
    qpdf_oh_append_item(q, set(q, tree, "/Names", "[(" FACTUR_X_FILE ")]"), file);
    qpdf_oh_append_item(q, set(q, root, "/AF", "[]"), file);
}

/* Cairo relies on a default that PDF/A wants spelled out (ISO 19005-3, 6.2.11.3.2). */
static void complete_fonts(qpdf_data q)
{
    const int count =
        qpdf_oh_get_int_value_as_int(q, qpdf_oh_get_key(q, qpdf_get_trailer(q), "/Size"));
    for (int id = 1; id < count; id++) {
        const qpdf_oh object = qpdf_get_object_by_id(q, id, 0);
        if (qpdf_oh_is_dictionary_of_type(q, object, "/Font", "/CIDFontType2")) {
            set(q, object, "/CIDToGIDMap", "/Identity");
        }
        qpdf_oh_release(q, object);
    }
}

static bool convert(qpdf_data q, struct bytes pdf, const struct pdf_metadata *m)
{
    if ((qpdf_read_memory(q, "PDF", (const char *)pdf.data, pdf.size, NULL) & QPDF_ERRORS) != 0) {
        return false;
    }
    complete_fonts(q);
    add_info(q, m);
    add_xmp(q, m);
    add_output_intent(q);
    if (m->factur_x.size > 0) {
        attach_factur_x(q, m);
    }
    if (qpdf_has_error(q) || (qpdf_init_write_memory(q) & QPDF_ERRORS) != 0) {
        return false;
    }
    qpdf_set_minimum_pdf_version(q, "1.7");
    qpdf_set_object_stream_mode(q, qpdf_o_disable); /* cairo writes them only from 1.18 on */
    qpdf_set_deterministic_ID(q, QPDF_TRUE);
    qpdf_set_newline_before_endstream(q, QPDF_TRUE);
    return (qpdf_write(q) & QPDF_ERRORS) == 0;
}

err pdf_archive(struct bytes pdf, const struct pdf_metadata *m, struct buf *out,
                struct errtext *reterr)
{
    qpdf_data q = qpdf_init();
    err e = err_ok();
    qpdf_silence_errors(q);
    qpdf_set_suppress_warnings(q, QPDF_TRUE);
    if (convert(q, pdf, m)) {
        buf_put(out, qpdf_get_buffer(q), qpdf_get_buffer_length(q));
    } else {
        e = err_fail(reterr, ERR_IO, "cannot render the PDF: %s",
                     qpdf_get_error_full_text(q, qpdf_get_error(q)));
    }
    qpdf_cleanup(&q);
    return e;
}
