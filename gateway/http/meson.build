gateway_sources += files(
  'gzip.c',
  'http1_parser.c',
  'proxies.c',
  'web.c',
  'web_http1.c',
  'web_http2.c',
)
