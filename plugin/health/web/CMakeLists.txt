# The live page, compiled into the daemon and the status plugin as the table that files.h declares.
file(GLOB files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.html *.css *.js *.svg vendor/uplot/*.js
     vendor/uplot/*.css vendor/uplot/LICENSE)
set(type.html "text/html; charset=utf-8")
set(type.css "text/css; charset=utf-8")
set(type.js "text/javascript; charset=utf-8")
set(type.svg "image/svg+xml")
set(type "text/plain; charset=utf-8")

set(arrays "")
set(rows "")
foreach(name IN LISTS files)
  string(MAKE_C_IDENTIFIER "file_${name}" array)
  get_filename_component(extension ${name} LAST_EXT)
  string(APPEND arrays "static const unsigned char ${array}[] = {\n#embed \"${CMAKE_CURRENT_SOURCE_DIR}/${name}\"\n};\n")
  string(APPEND rows "    {\"${name}\", \"${type${extension}}\", ${array}, sizeof(${array})},\n")
endforeach()
file(GENERATE OUTPUT embedded.c CONTENT
     "#include \"plugin/health/web/files.h\"\n\n${arrays}\nconst struct ls_web_file ls_web_files[] = {\n${rows}    {},\n};\n")
add_library(ls_web STATIC files.c ${CMAKE_CURRENT_BINARY_DIR}/embedded.c)
