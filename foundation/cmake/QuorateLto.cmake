# Link-time optimization: with QUORATE_LTO, g++ optimizes the server as a whole when it links it.
#
# At a few hundred requests a second, the server's threads sleep between messages and wake up with cold CPU caches. Calls
# between libraries are expensive then, and this removes many of them.
#
# Such a link takes a minute. So the objects contain ordinary machine code as well, and all other programs link that.
option(QUORATE_LTO "Optimize the server at link time (g++ only)" OFF)

if(QUORATE_LTO AND NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set(QUORATE_LTO OFF)
endif()
if(QUORATE_LTO)
  # Per target, because a later -flto=auto would not override -fno-lto.
  add_link_options("$<IF:$<BOOL:$<TARGET_PROPERTY:QUORATE_LINKS_WITH_LTO>>,-flto=auto,-fno-lto>")
endif()

# quorate_compile_for_lto(TARGET): for code that the server may contain.
function(quorate_compile_for_lto target)
  if(QUORATE_LTO)
    target_compile_options(${target} PRIVATE -flto -ffat-lto-objects -fno-plt)
  endif()
endfunction()

# quorate_link_with_lto(PROGRAM). Each source has been checked for warnings when it was compiled.
function(quorate_link_with_lto program)
  quorate_compile_for_lto(${program})
  if(QUORATE_LTO)
    set_target_properties(${program} PROPERTIES QUORATE_LINKS_WITH_LTO ON)
    target_link_options(${program} PRIVATE -w)
  endif()
endfunction()
