# Where the built files go: `cmake --install build` (DESTDIR= works), and with that the packages (debian/rules,
# rpm/lockstep.spec). layout.cmake has the directories that differ between systems.
install(TARGETS lockstep DESTINATION lib/lockstep)
install(TARGETS lockstep_status DESTINATION ${LS_PLUGIN_DIR})
install(FILES plugin/status/views.sql DESTINATION share/lockstep)
install(TARGETS lockstep-health lockstep-arbitrator lockstepctl DESTINATION bin)
install(FILES ${CMAKE_BINARY_DIR}/lockstepctl.1 DESTINATION share/man/man1)
install(FILES ${CMAKE_BINARY_DIR}/lockstepctl.bash DESTINATION share/bash-completion/completions RENAME lockstepctl)
install(PROGRAMS scripts/service/lockstep-mariadbd-safe DESTINATION bin)
install(FILES scripts/service/lockstep-mariadbd-safe.1 DESTINATION share/man/man1)
install(PROGRAMS scripts/service/garb-systemd DESTINATION bin)
install(CODE "file(CREATE_LINK lockstep-arbitrator \$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/bin/garbd SYMBOLIC)")
install(PROGRAMS scripts/service/start-mariadb DESTINATION lib/lockstep)
install(FILES scripts/service/0-lockstep.conf scripts/service/10-lockstep.conf
        DESTINATION lib/systemd/system/mariadb.service.d)
if(LS_AFTER_GALERA_CONF)
  install(FILES scripts/service/0-lockstep.conf DESTINATION lib/systemd/system/mariadb.service.d RENAME galera.lockstep.conf)
endif()
if(LS_LAYOUT STREQUAL rpm)
  install(FILES scripts/service/10-lockstep-tmp.conf DESTINATION lib/systemd/system/mariadb.service.d)
endif()
install(FILES scripts/service/tmpfiles.conf DESTINATION lib/tmpfiles.d RENAME lockstep.conf)
install(FILES scripts/service/apparmor-mariadbd DESTINATION share/lockstep)
install(FILES scripts/service/garb.service scripts/service/lockstep-health.service scripts/service/lockstep-archive.service
              scripts/service/lockstep-backup.service scripts/service/lockstep-backup.timer scripts/service/lockstep-scrub.service
              scripts/service/lockstep-renew.service scripts/service/lockstep-renew.timer
        DESTINATION lib/systemd/system)
# Enabled by the package, so that an upgrade gains it. It does nothing on a machine without /etc/lockstep/ca.
install(CODE "set(wants \$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/lib/systemd/system/timers.target.wants)
              file(MAKE_DIRECTORY \${wants})
              file(CREATE_LINK ../lockstep-renew.timer \${wants}/lockstep-renew.timer SYMBOLIC)")
# Settings are whose machine it is: another installation over the first leaves them as they are.
foreach(settings garb.default=${LS_DEFAULTS_DIR}/garb health.conf=/etc/lockstep/health.conf
                 61-lockstep.cnf=${LS_OPTION_DIR}/61-lockstep.cnf)
  string(REPLACE "=" ";" settings ${settings})
  list(GET settings 0 from)
  list(GET settings 1 to)
  get_filename_component(dir ${to} DIRECTORY)
  get_filename_component(name ${to} NAME)
  install(CODE "if(NOT EXISTS \"\$ENV{DESTDIR}${to}\")
    file(INSTALL DESTINATION \"${dir}\" TYPE FILE RENAME \"${name}\"
         FILES \"${CMAKE_SOURCE_DIR}/scripts/service/${from}\")
  endif()")
endforeach()
install(FILES plugin/provider/lockstep.7 DESTINATION share/man/man7)
install(FILES plugin/arbitrator/lockstep-arbitrator.8 plugin/health/lockstep-health.8 scripts/service/garb-systemd.8
        DESTINATION share/man/man8)
install(CODE "file(CREATE_LINK lockstep-arbitrator.8 \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/share/man/man8/garbd.8\" SYMBOLIC)")
install(FILES README.md CHANGELOG.md CONTRIBUTING.md LICENSE DESTINATION share/doc/lockstep)
install(DIRECTORY docs scripts/examples DESTINATION share/doc/lockstep)
