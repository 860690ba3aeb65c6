#include "apps/formats/document/html.h"

#include "apps/formats/text/markup.h"

/* Follows the measures and colours of pdf_layout.c. */
static const char STYLE_SHEET[] =
    "@page{size:A4;margin:18mm 20mm 16mm 25mm}\n"
    "*{box-sizing:border-box;print-color-adjust:exact;-webkit-print-color-adjust:exact}\n"
    "body{font:9.5pt/1.36 'Open Sans',Arial,sans-serif;color:#1f2124;background:#fff;margin:0}\n"
    "article{max-width:165mm;margin:0 auto;overflow-wrap:break-word}\n"
    "article+article{break-before:page}\n"
    "p,td,th,address,footer,small{white-space:pre-line;font-style:normal}\n"
    "header,.window,.panel,.figures{display:flex;gap:3mm 6mm;justify-content:space-between}\n"
    "header{border-bottom:.5mm solid var(--band);color:var(--accent);padding-bottom:3mm;"
    "min-height:16mm;align-items:center}\n"
    "header b{font-size:14pt;flex:1 1 30mm}header small{text-align:right}\n"
    ".window{margin-top:17mm;min-height:40mm;align-items:start}\n"
    ".window>*{flex:1;margin:0}.right{flex-direction:row-reverse}\n"
    "address{font-size:10.5pt}address small{font-size:6.5pt;margin-bottom:2mm}\n"
    "h1{font-size:16pt;margin:3mm 0}\n"
    "h2{font-size:11pt;margin:5mm 0 1mm;color:var(--accent);break-after:avoid}\n"
    "p,.table,.panel,.figures{margin:0 0 3mm}\n"
    "small{display:block}small,.small,footer,thead{font-size:8pt;color:#52555a}\n"
    "table{border-collapse:collapse}th,td{text-align:left;vertical-align:top}\n"
    "th{font-weight:400;color:#52555a;padding-right:4mm}\n"
    ".table{overflow-x:auto}.table table{width:100%}\n"
    ".table td,.table th{padding:1mm 1.5mm;border-bottom:.15mm solid #cacccf}\n"
    ".r{text-align:right}td.r{white-space:pre}\n"
    ".strong,.heading,.code{font-weight:700}\n"
    "p.code,.code td{font:700 12pt 'DejaVu Sans Mono',monospace}\n"
    ".table .strong,.panel,.figures p{background:var(--tint)}\n"
    ".notice{background:#fdf3e3;padding:2mm 3mm}\n"
    ".panel{padding:4mm;align-items:start}.panel td{overflow-wrap:anywhere}\n"
    "tr,.panel,.figures{break-inside:avoid}\n"
    "figure{margin:0;flex:0 0 34mm;text-align:center}svg{background:#fff;display:block}\n"
    ".figures p{flex:1;margin:0;padding:2mm 3mm}.figures b{font-size:14pt;color:var(--accent)}\n"
    "footer{border-top:.15mm solid #cacccf;margin-top:8mm;padding-top:2mm}\n"
    "@media screen{body{padding:0 4mm}article{margin:10mm auto}}\n"
    "@media screen and (max-width:600px){.window{flex-direction:column;margin-top:5mm}"
    "header,.panel,.figures{flex-wrap:wrap}}\n";

static const char *const CLASSES[] = {
    [STYLE_NORMAL] = "",         [STYLE_STRONG] = "strong", [STYLE_SMALL] = "small",
    [STYLE_HEADING] = "heading", [STYLE_NOTICE] = "notice", [STYLE_CODE] = "code"};

static void put_pairs(const struct markup *k, const struct document_rows *rows)
{
    buf_put_text(k->out, "<table>\n");
    for (const struct document_row *r = rows->first; r != NULL; r = r->next) {
        if (r->count == 1) {
            PUT(k, "<tr class=\"@\"><td colspan=\"2\">@</td></tr>\n", CLASSES[r->style],
                r->cells[0]);
        } else {
            PUT(k, "<tr class=\"@\"><th scope=\"row\">@</th> <td>@</td></tr>\n", CLASSES[r->style],
                r->cells[0], r->cells[1]);
        }
    }
    buf_put_text(k->out, "</table>\n");
}

static void put_cells(const struct markup *k, const char *columns, const struct document_row *r)
{
    const char *tag = r->style == STYLE_HEADING ? "th" : "td";
    const size_t missing = strlen(columns) - r->count;
    for (size_t i = 0; i < r->count; i++) {
        const char *rest = strchrnul(r->cells[i], '\n');
        const struct bytes first = bytes_of(r->cells[i], (size_t)(rest - r->cells[i]));
        if (i == 0 && missing > 0) {
            buf_printf(k->out, "<%s colspan=\"%zu\">", tag, missing + 1);
        } else {
            buf_printf(k->out, "<%s class=\"%c\">", tag, columns[i + missing]);
        }
        PUT(k, "@", arena_text(k->locale.arena, first));
        if (*rest != '\0') {
            PUT(k, " <small>@</small>", rest + 1);
        }
        PUT(k, "</@> ", tag);
    }
}

static void put_table(const struct markup *k, const struct document_block *b)
{
    buf_put_text(k->out, "<div class=\"table\"><table>\n");
    for (const struct document_row *r = b->rows.first; r != NULL; r = r->next) {
        const bool header = r == b->rows.first && r->style == STYLE_HEADING;
        PUT(k, header ? "<thead><tr class=\"@\">" : "<tr class=\"@\">", CLASSES[r->style]);
        put_cells(k, b->columns, r);
        buf_put_text(k->out, header ? "</tr></thead>\n" : "</tr>\n");
    }
    buf_put_text(k->out, "</table></div>\n");
}

/* The number of consecutive dark modules from this one to the right. */
static int dark_run(const struct document_qr *qr, int x, int y)
{
    int run = 0;
    while (x + run < qr->size && qr->modules[y * qr->size + x + run] != 0) {
        run++;
    }
    return run;
}

static void put_qr(const struct markup *k, const struct document_block *b)
{
    const int size = b->qr.size + 2 * DOCUMENT_QR_MARGIN;
    buf_printf(k->out,
               "<figure><svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"QR\" "
               "shape-rendering=\"crispEdges\"><path d=\"",
               size, size);
    for (int y = 0; y < b->qr.size; y++) {
        for (int x = 0; x < b->qr.size; x++) {
            const int run = dark_run(&b->qr, x, y);
            if (run > 0) {
                buf_printf(k->out, "M%d %dh%dv1h-%dz", x + DOCUMENT_QR_MARGIN,
                           y + DOCUMENT_QR_MARGIN, run, run);
                x += run;
            }
        }
    }
    PUT(k, "\"/></svg><figcaption class=\"small\">@</figcaption></figure>\n", b->caption);
}

static void put_block(const struct markup *k, const struct document_block *b)
{
    const struct document_row *r = b->rows.first;
    switch (b->kind) {
    case DOCUMENT_TEXT:
        PUT(k, r->style == STYLE_HEADING ? "<h2 class=\"@\">@</h2>\n" : "<p class=\"@\">@</p>\n",
            CLASSES[r->style], r->cells[0]);
        break;
    case DOCUMENT_TABLE:
        put_table(k, b);
        break;
    case DOCUMENT_PANEL:
        buf_put_text(k->out, "<div class=\"panel\">");
        put_pairs(k, &b->rows);
        if (b->qr.size > 0) {
            put_qr(k, b);
        }
        buf_put_text(k->out, "</div>\n");
        break;
    case DOCUMENT_FIGURES:
        buf_put_text(k->out, "<div class=\"figures\">\n");
        for (; r != NULL; r = r->next) {
            PUT(k, "<p><small>@</small> <b>@</b></p>\n", r->cells[0], r->cells[1]);
        }
        buf_put_text(k->out, "</div>\n");
        break;
    }
}

void document_html_begin(const struct document *first, struct buf *out)
{
    const struct markup k = {first->locale, out};
    PUT(&k,
        "<!DOCTYPE html>\n<html lang=\"@\">\n<head>\n<meta charset=\"utf-8\">\n"
        "<meta http-equiv=\"Content-Security-Policy\" "
        "content=\"default-src 'none'; img-src data:; style-src 'unsafe-inline'\">\n"
        "<meta name=\"viewport\" content=\"width=device-width\">\n<title>@</title>\n",
        first->language, first->title);
    buf_printf(out, "<style>\n%s", STYLE_SHEET);
    letterhead_put_style(&k, &LETTERHEAD_PLAIN, "article");
    letterhead_put_style(&k, first->issuers_letterhead, ".branded");
    buf_put_text(out, "</style>\n</head>\n<body>\n");
}

void document_html_add(const struct document *d, struct buf *out)
{
    const struct markup k = {d->locale, out};
    PUT(&k,
        d->letterhead->branded ? "<article lang=\"@\" class=\"branded\">\n<header>"
                               : "<article lang=\"@\">\n<header>",
        d->language);
    letterhead_put_logo(&k, d->letterhead);
    PUT(&k,
        "<b>@</b> <small>@</small></header>\n"
        "<div class=\"window@\"><address><small>@</small> @</address>\n",
        d->sender.name, d->sender_lines, d->window_right ? " right" : "", d->return_address,
        d->window);
    put_pairs(&k, &d->facts);
    PUT(&k, "</div>\n<h1>@</h1>\n", d->title);
    for (const struct document_block *b = d->first; b != NULL; b = b->next) {
        put_block(&k, b);
    }
    PUT(&k, "<footer>@</footer>\n</article>\n", d->footer);
}

void document_html_end(struct buf *out)
{
    buf_put_text(out, "</body>\n</html>\n");
}
