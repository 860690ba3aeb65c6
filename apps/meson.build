expat_dep = dependency('expat', version: '>= 2.5')
sqlite_dep = dependency('sqlite3', version: '>= 3.40')
utf8proc_dep = dependency('libutf8proc')
zip_dep = dependency('libzip', version: '>= 1.7')

subdir('formats')

# Each application is a library that links the shared office code, and no other application.
subdir('common')
apps_deps = [office_dep]

subdir('ballot')
apps_deps += ballot_app_dep

subdir('tax')
apps_deps += tax_app_dep

subdir('care')
apps_deps += care_app_dep

subdir('energy')
apps_deps += energy_app_dep
