# The live page, compiled into the daemon and the status plugin.
file(GLOB files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.html *.css *.js *.svg vendor/uplot/*.js
     vendor/uplot/*.css vendor/uplot/LICENSE)
add_custom_command(OUTPUT embedded.c DEPENDS embed.cmake ${files} VERBATIM
                   COMMAND ${CMAKE_COMMAND} -DOUTPUT=embedded.c "-DFILES=${files}" -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake)
add_library(ls_web STATIC files.c embedded.c)
