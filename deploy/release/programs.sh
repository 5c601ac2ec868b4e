# shellcheck shell=bash
# programs.sh: compiles the programs of a release, and makes their Debian packages and static archives. Sourced by release.sh.

PROGRAMS=(quorate-server quoratectl quorate-operator)

# quietly WHAT COMMAND...: shows the command's output only if it fails.
quietly() {
  local what=$1
  shift
  "$@" >"$WORK/last.log" 2>&1 || { show_log "$WORK/last.log" 25; die "$what failed; see above"; }
}

build_directory() { if [ "$1" = amd64 ]; then echo "$ROOT/build/release"; else echo "$ROOT/build/$1"; fi; }

list_libraries() { "$ROOT/deploy/packages.sh" --libraries && embedded_packages; }

# update_libraries DPKG_INFO_DIRECTORY: installs Debian's updates of the libraries, and deletes what was compiled before the
# last one. ninja would keep that, because an installed file has the time at which its package was built.
update_libraries() {
  local packages package installed
  mapfile -t packages < <(list_libraries)
  say "updating the libraries"
  quietly "apt-get update" apt-get update --error-on=any
  DEBIAN_FRONTEND=noninteractive quietly "updating the libraries" apt-get install -y --only-upgrade "${packages[@]}"
  for package in $(dpkg-query -W -f '${binary:Package}\n' "${packages[@]}"); do
    installed=$1/$package.list
    find "$ROOT/build/release" \( -name '*.o' -o -name '*.gch' \) ! -newer "$installed" -delete
    [ "$ROOT/build/arm64-sysroot" -nt "$installed" ] || rm -rf "$ROOT/build/arm64-sysroot" "$ROOT/build/arm64"
  done
}

check_tested() {
  [ -n "$TESTED" ] || return 0
  if ! (cd "$BUILD" && sha256sum --check --quiet tested.sha256) ||
    find "$ROOT"/{crds,deploy/manifests,helm,plugin} -type f | grep -vxFf <(cut -c67- "$BUILD/tested.sha256") >&2; then
    die "these files are not those that passed the gate; run it again: tests/run.sh --slow release"
  fi
}

# CMake keeps the compiler of a directory that is already configured.
refuse_other_compiler() {
  local compiler
  [ -e "$BUILD/CMakeCache.txt" ] || return 0
  compiler=$(sed -n 's/^CMAKE_CXX_COMPILER:[A-Z]*=//p' "$BUILD/CMakeCache.txt")
  is_debian_file "$compiler" ||
    die "the build uses $compiler, but the packages need Debian's compiler. Start again:" \
      "deploy/debian13.sh rm -rf build/release && deploy/debian13.sh tests/run.sh --slow release"
}

# An update would change the programs that have passed, so it must come before the gate.
refuse_old_libraries() {
  local packages outdated
  mapfile -t packages < <(list_libraries)
  quietly "apt-get update" apt-get update --error-on=any
  outdated=$(apt-get install --simulate --only-upgrade "${packages[@]}" | awk '$1 == "Inst" {print $2}' | paste -sd' ')
  [ -z "$outdated" ] || die "Debian has updated $outdated. Run $0 without --tested, which installs the updates, and then the gate"
}

# The programs for amd64 are always built: the packages and the SBOM of a cross build take their dependencies from them.
build_programs() {
  refuse_other_compiler
  if [ -n "$REFRESH" ]; then
    build build.ninja  # embedded_packages reads it
    if [ -n "$TESTED" ]; then refuse_old_libraries; else update_libraries /var/lib/dpkg/info; fi
  fi
  build "${PROGRAMS[@]}"
  check_tested
  [[ " ${ARCHITECTURES[*]} " != *" arm64 "* ]] || "$ROOT/deploy/arm64.sh" "${PROGRAMS[@]}"
}

# dpkg-shlibdeps knows only the libraries that are installed. Debian has the same ones for both architectures.
package_debs() {
  local arch program options=(-D CPACK_DEBIAN_PACKAGE_SHLIBDEPS=OFF -D CPACK_DEBIAN_PACKAGE_ARCHITECTURE=arm64)
  say "Debian packages"
  quietly cpack cpack --config "$ROOT/build/release/CPackConfig.cmake" -B "$WORK/debs-amd64"
  for program in "${PROGRAMS[@]}"; do
    options+=(-D "CPACK_DEBIAN_${program^^}_PACKAGE_DEPENDS=$(dpkg-deb --field "$WORK/debs-amd64/${program}_"*.deb Depends)")
  done
  for arch in "${ARCHITECTURES[@]}"; do
    [ "$arch" = amd64 ] || quietly cpack cpack --config "$ROOT/build/$arch/CPackConfig.cmake" -B "$WORK/debs-$arch" "${options[@]}"
    cp "$WORK/debs-$arch"/*.deb "$OUT/"
  done
}

package_archives() {
  local arch
  for arch in "${ARCHITECTURES[@]}"; do "$ROOT/deploy/static.sh" "$arch" "$OUT" >/dev/null; done
}

embedded_packages() {
  { "$ROOT/deploy/linked-packages.sh" && "$ROOT/deploy/linked-packages.sh" --static; } | sed -n 's/^Package: //p' | sort -u
}
