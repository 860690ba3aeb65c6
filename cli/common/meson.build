cli_catalog = custom_target(input: 'words.tsv', output: 'cli_catalog.h', command: catalog_command)

# For fallback.c. Reading the file makes meson reconfigure when it changes.
fallback_source = '../../contracts/care-recovery.rules'
import('fs').read(fallback_source)
configure_file(
  output: 'fallback_hash.h',
  configuration: {
    'FALLBACK_SOURCE_SHA256': '"@0@"'.format(import('fs').hash(fallback_source, 'sha256')),
  },
)
