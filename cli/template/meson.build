template_dep = declare_dependency(
  link_with: static_library(
    'template',
    files(
      'accounts.c',
      'build.c', 'carry_over.c', 'conditions.c', 'exact.c',
      'header.c', 'optional.c', 'provenance.c', 'render.c', 'required.c', 'restore.c',
      'review.c', 'settings.c', 'settings_reader.c',
      'template.c', 'tokens.c', 'upgrade.c', 'values.c',
    ),
    custom_target(
      output: 'delivered.c',
      depfile: 'delivered.d',
      command: [
        find_program('embed.py'), meson.project_source_root() / 'contracts', '@OUTPUT@', '@DEPFILE@',
      ],
    ),
    c_args: '-Wno-overlength-strings',
    dependencies: [rules_dep, crypto_dep, yaml_dep],
  ),
)
