exports = meson.current_source_dir() / 'libconcordat.map'
libconcordat_link_args = ['-Wl,--version-script=' + exports]
# A call of what only the command has does not link. Sanitizers bring their own symbols later.
if get_option('b_sanitize') == 'none' and not get_option('fuzz')
  libconcordat_link_args += '-Wl,-z,defs'
endif
libconcordat = shared_library(
  'concordat',
  files(
    'amount.c', 'checkpoint.c', 'connection.c', 'effect_names.c', 'errors.c', 'ledger.c', 'place.c',
    'prepare.c', 'reads.c', 'records.c', 'request.c', 'send.c', 'signer.c', 'watch.c',
  ),
  dependencies: [client_dep, version_dep],
  link_args: libconcordat_link_args,
  link_depends: exports,
  version: meson.project_version(),
  soversion: '0',
  install: true,
  install_tag: 'libconcordat',
)
alias_target('libconcordat', libconcordat)
libconcordat_dep = declare_dependency(link_with: libconcordat, include_directories: include_directories('.'))

import('pkgconfig').generate(
  libconcordat,
  description: 'Client library for Concordat, a ledger that several institutions keep together',
)
install_headers('concordat.h')
install_man('libconcordat.3')
install_data('example.c', install_dir: doc_dir / 'examples', install_tag: 'devel')

# Only for the compiler's warnings: the test compiles it against an installed copy.
executable('example', 'example.c', dependencies: libconcordat_dep)
