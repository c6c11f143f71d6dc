# The simulator's parts as a library (the golden traces use them, too), and the program.
file(GLOB sim_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.c)
list(REMOVE_ITEM sim_sources ${CMAKE_CURRENT_SOURCE_DIR}/main.c)
add_library(ls_simkit STATIC ${sim_sources})
target_link_libraries(ls_simkit PUBLIC ls_core ls_index ls_writeset ls_base m)
add_executable(ls-sim main.c)
target_link_libraries(ls-sim PRIVATE ls_simkit)

add_test(NAME sim_seeds COMMAND ls-sim --file ${CMAKE_CURRENT_SOURCE_DIR}/seeds.txt --failures 99)
add_test(NAME sim_all COMMAND ls-sim --seeds 1..200)
add_test(NAME sim_backups COMMAND ls-sim --seeds 1..30 --profile backups)
add_test(NAME sim_archives COMMAND ls-sim --seeds 1..40 --profile archives)
add_test(NAME sim_cuts COMMAND ls-sim --seeds 1..40 --profile cuts)
add_test(NAME sim_plants COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check-plants $<TARGET_FILE:ls-sim>)

add_executable(ls-starts starts/machine.c starts/main.c starts/operators.c starts/process.c)
target_link_libraries(ls-starts PRIVATE ls_simkit)
add_test(NAME sim_starts COMMAND ls-starts 1 60)
add_test(NAME sim_starts_plants COMMAND ls-starts plants)
