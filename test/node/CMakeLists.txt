# Several nodes in one process, on loopback.
foreach(program engine_test engine_limits_test engine_disk_test engine_storm_test)
  ls_test(${program} SOURCES ${program}.c engine_cluster.c engine_node.c
          LINK ls_engine PkgConfig::CMOCKA)
endforeach()
ls_test(engine_large_test SOURCES engine_large_test.c engine_cluster.c engine_node.c ../unit/log/held_write.c
        LINK ls_engine PkgConfig::CMOCKA -Wl,--wrap=ls_clock_us -Wl,--wrap=ls_file_write_pieces_at)
ls_test(engine_catch_up_test SOURCES engine_catch_up_test.c engine_cluster.c engine_node.c
        LINK ls_engine PkgConfig::CMOCKA -Wl,--wrap=ls_net_flush -Wl,--wrap=ls_hash64 -Wl,--wrap=ls_hash64_pieces
        -Wl,--wrap=ls_hasher_add -Wl,--wrap=ls_file_write_pieces_at)
ls_test(engine_lease_test SOURCES engine_lease_test.c engine_cluster.c engine_node.c
        LINK ls_engine PkgConfig::CMOCKA -Wl,--wrap=ls_async_send)
# Each writes hundreds of megabytes, which would delay another's syncs beyond its shortened timers.
set_tests_properties(engine_test engine_limits_test engine_disk_test engine_storm_test engine_large_test
                     engine_catch_up_test engine_lease_test PROPERTIES RESOURCE_LOCK disk COST 100)
add_subdirectory(driver)
