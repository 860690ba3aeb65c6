test('tidy', python, args: [files('tidy.py')], suite: 'tidy', timeout: 120)
test('tidy_selftest', python, args: [files('selftest.py')], suite: 'tidy', timeout: 120)
test('lint', python, args: [files('lint.py'), '--build', meson.project_build_root()],
     depends: concordat,  # for the generated headers
     suite: 'tidy', priority: 10, timeout: 300)
test('lint_thorough', python,
     args: [files('lint.py'), '--thorough', '--build', meson.project_build_root()],
     depends: concordat, suite: 'tidy', timeout: 300)
test('lint_selftest', python, args: [files('lint_selftest.py')], suite: 'tidy', timeout: 300)
