document_catalog = custom_target(
  input: 'words.tsv',
  output: 'document_catalog.h',
  command: catalog_command,
)

pdf_deps = [base_dep, text_dep.partial_dependency(sources: true)]
foreach name : [
  'pangocairo', 'cairo-pdf', 'libqpdf', 'lcms2', 'librsvg-2.0', 'gdk-pixbuf-2.0', 'libwebp',
  'expat', 'gio-2.0',
]
  pdf_deps += dependency(name, include_type: 'system')
endforeach
pdf_module = shared_module(
  'concordat-pdf',
  files(
    'pdf_archive.c', 'pdf_bitmap.c', 'pdf_canvas.c', 'pdf_join.c', 'pdf_layout.c', 'pdf_logo.c',
    'pdf_module.c', 'pdf_svg.c',
  ),
  document_catalog,
  name_prefix: '',
  gnu_symbol_visibility: 'hidden',
  link_args: '-Wl,--exclude-libs,ALL',
  dependencies: pdf_deps,
  install: true,
  install_dir: pdf_module_dir,
)

document_args = [
  pdf_module_args,
  '-DPDF_INSTALL_DIR="@0@"'.format(get_option('prefix') / pdf_module_dir),
]
if get_option('b_sanitize').contains('address')
  document_args += '-DPDF_SANITIZED'
endif
document_deps = [bank_dep, text_dep, list_dep, sodium_dep, dependency('libqrencode')]
document_deps += meson.get_compiler('c').find_library('m')
document_lib = static_library(
  'document',
  files(
    'contact.c', 'document.c', 'html.c', 'letterhead.c', 'mail.c', 'payment.c', 'pdf.c', 'render.c',
  ),
  document_catalog,
  c_args: document_args,
  dependencies: document_deps,
)
document_dep = declare_dependency(
  link_with: document_lib,
  sources: document_catalog,
  dependencies: document_deps,
)
