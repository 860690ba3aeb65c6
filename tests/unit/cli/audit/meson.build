foreach name : ['audit', 'export', 'forged', 'golden', 'history']
  test(
    name == 'audit' ? 'audit' : 'audit_' + name,
    executable(
      'audit_' + name + '_test',
      [name + '_test.c', 'fixture.c'],
      c_args: [
        '-Wno-missing-field-initializers',
        '-DGOLDEN="@0@"'.format(meson.project_source_root() / 'tests/golden/export'),
      ],
      dependencies: [audit_dep, ledger_world_dep, cmocka_dep],
    ),
    suite: 'unit',
    timeout: 900,
  )
endforeach
test('golden_export', find_program('../../../golden/export/check.py'), suite: 'unit')
