base_lib = static_library(
  'base',
  files(
    'arena.c', 'buf.c', 'clock.c', 'crc32c.c', 'cursor.c', 'err.c', 'hex.c', 'instance.c',
    'lab.c', 'log.c', 'map.c', 'security_log.c',
    'key_ranges.c',
    'mem.c', 'name.c', 'newer.c', 'progress.c', 'require.c', 'siphash.c', 'slab.c', 'tree.c',
    'utf8.c',
  ),
  include_directories: root_inc,
  c_args: hot_args,
)

# Apart from the rest: it changes with each commit. A tarball has no history, and a checkout around
# it is not asked.
release_h = vcs_tag(
  command: [
    'sh', '-c',
    'git --git-dir="$0" log -1 --no-show-signature --abbrev=7 --format="$1+%h" 2>/dev/null',
    meson.project_source_root() / '.git', meson.project_version(),
  ],
  input: 'release.h.in',
  output: 'release.h',
  fallback: meson.project_version(),
  replace_string: '@RELEASE@',
)
version_lib = static_library('version', 'version.c', release_h, include_directories: root_inc)
version_dep = declare_dependency(link_with: version_lib)

# Turns a words.tsv into a header.
catalog_command = [find_program('catalog.py'), '@INPUT@', '@OUTPUT@']
