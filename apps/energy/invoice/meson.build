invoice_lib = static_library(
  'invoice',
  files(
    'exemption.c', 'factur_x.c', 'invoice.c', 'journal.c', 'letter.c', 'profile.c',
    'profile_france.c', 'register.c', 'sales.c',
  ),
  dependencies: [bill_dep, document_dep],
)
invoice_dep = declare_dependency(link_with: invoice_lib, dependencies: [bill_dep, document_dep])
