# One line per benchmark; they are built with everything else and run by hand.
add_executable(bench_cert bench_cert.c)
target_link_libraries(bench_cert PRIVATE ls_index ls_os)
add_executable(bench_log bench_log.c)
target_link_libraries(bench_log PRIVATE ls_log)
# What compares two providers is a set of scripts; its arithmetic has a test.
add_test(NAME bench_report COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test_report.py)
add_test(NAME bench_openloop COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test_openloop.py)
add_test(NAME bench_figures COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test_figures.py)
add_test(NAME bench_disturbance COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test_disturbance.py)
add_test(NAME bench_long_run COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/test_long_run.py)
# A switch between network namespaces, for `latency`.
add_executable(ls-delay delay.c)
# A provider that applies slowly, for `slow`.
add_library(ls-slow MODULE slow.c)
set_target_properties(ls-slow PROPERTIES PREFIX "")
# A disk whose syncs take longer, for `run --sync-delay-us`.
add_library(ls-sync-delay MODULE sync_delay.c)
set_target_properties(ls-sync-delay PROPERTIES PREFIX "")
