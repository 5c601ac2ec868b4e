#!/usr/bin/env bash
# static.sh: packs static builds of quorate-server and quoratectl, also as etcd, etcdctl and etcdutl, into an archive.
#
# Usage: deploy/static.sh [amd64 | arm64] [DIRECTORY]      (default: amd64, and static in the build directory)
#
# The programs run on any Linux. Debian has no usable static archives of four libraries, so the first run compiles those
# from Debian's source packages. Needs Debian 12 or 13 for amd64, and root for arm64. Prints the archive's path.
set -euo pipefail

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=lib/output.sh
. "$ROOT/deploy/lib/output.sh"
# shellcheck source=lib/build.sh
. "$ROOT/deploy/lib/build.sh"
# shellcheck source=lib/debian.sh
. "$ROOT/deploy/lib/debian.sh"

# The options of each source package. Debian's own libcurl.a needs Kerberos and LDAP, which cannot be linked statically.
declare -A OPTIONS=(
  [fmtlib]="-DFMT_DOC=OFF -DFMT_TEST=OFF"
  [spdlog]="-DSPDLOG_FMT_EXTERNAL=ON -DSPDLOG_BUILD_EXAMPLE=OFF"
  [prometheus-cpp]="-DENABLE_PULL=OFF -DENABLE_PUSH=OFF -DENABLE_TESTING=OFF -DUSE_THIRDPARTY_LIBRARIES=OFF"
  [curl]="-DHTTP_ONLY=ON -DBUILD_CURL_EXE=OFF -DBUILD_TESTING=OFF -DBUILD_EXAMPLES=OFF -DBUILD_LIBCURL_DOCS=OFF
    -DCURL_USE_OPENSSL=ON -DUSE_NGHTTP2=ON -DCURL_USE_LIBPSL=OFF -DCURL_USE_LIBSSH2=OFF -DUSE_LIBIDN2=OFF -DCURL_BROTLI=OFF
    -DCURL_ZSTD=OFF -DCURL_CA_BUNDLE=none -DCURL_CA_PATH=none"
)

apt_sources() {
  apt-get -qq -o "Dir::State::Lists=$STATIC/apt/lists" -o "Dir::Cache=$STATIC/apt" -o "Dir::Etc::SourceList=$STATIC/apt/list" \
    -o Dir::Etc::SourceParts=- -o "APT::Sandbox::User=$(id -un)" "$@"
}

# compile_library PACKAGE: with Debian's patches and its hardening flags. The subshell keeps those to itself.
compile_library() (
  local options flags toolchain=()
  read -rd '' -a options <<<"${OPTIONS[$1]}" || true
  [ "$ARCH" = amd64 ] || toolchain=(--toolchain "$ROOT/foundation/cmake/Arm64Toolchain.cmake")
  flags=$(DEB_HOST_ARCH=$ARCH DEB_BUILD_MAINT_OPTIONS=hardening=+all dpkg-buildflags --get CXXFLAGS)
  export CFLAGS="$flags -g0 -D_FORTIFY_SOURCE=3" CXXFLAGS="$flags -g0 -D_FORTIFY_SOURCE=3 -D_GLIBCXX_ASSERTIONS"
  rm -rf "$STATIC/sources/$1" && mkdir -p "$STATIC/sources/$1" && cd "$STATIC/sources/$1" &&
    apt_sources source --only-source --download-only "$1" && dpkg-source --extract --no-check ./*.dsc source &&
    cmake -S source -B build -G Ninja "${toolchain[@]}" -DCMAKE_BUILD_TYPE=Release -DBUILD_SHARED_LIBS=OFF \
      -DCMAKE_POSITION_INDEPENDENT_CODE=ON -DCMAKE_POLICY_VERSION_MINIMUM=3.5 "${options[@]}" &&
    ninja -C build -j "$(build_jobs)" && find build -name 'lib*.a' -exec cp {} "$STATIC/lib/" \;
)

# A library is compiled again when Debian has updated it.
compile_libraries() {
  local package files
  mkdir -p "$STATIC"/{apt/lists/partial,lib,sources}
  debian_archives | sed 's/^deb /deb-src /' >"$STATIC/apt/list"
  apt_sources update --error-on=any || die "cannot download the lists of Debian's source packages; see above"
  for package in "${!OPTIONS[@]}"; do
    files="$(cd "$STATIC/apt" && apt_sources source --only-source --print-uris "$package") ${OPTIONS[$package]}"
    [ "$files" != "$(cat "$STATIC/lib/$package.built" 2>/dev/null)" ] || continue
    say "compiling $package for $ARCH"
    compile_library "$package" >"$STATIC/$package.log" 2>&1 ||
      { show_log "$STATIC/$package.log" 25; die "compiling $package failed; see above"; }
    printf '%s\n' "$files" >"$STATIC/lib/$package.built"
  done
}

# describe_contents FOLDER: the source package and the license of each library in the programs. Debian has the same
# versions for both architectures.
describe_contents() {
  local package source
  mkdir "$1/licenses"
  # shellcheck disable=SC2016  # dpkg-query expands these
  while read -r package source; do
    if [[ -v OPTIONS[$source] ]]; then
      echo "$source $(dpkg-parsechangelog -l "$STATIC/sources/$source/source/debian/changelog" -S Version)"
    else
      dpkg-query --show --showformat '${source:Package} ${source:Version}\n' "$package"
    fi
    cp -L "/usr/share/doc/$package/copyright" "$1/licenses/$source"
  done < <("$ROOT/deploy/linked-packages.sh" --static | awk '/^Package:/ {package = $2} /^Source:/ {print package, $2}') |
    sort -u >"$1/libraries.txt"
}

pack() {
  local name folder strip=strip
  name=quorate-$(sed -n 's/^project(quorate VERSION \([0-9.]*\).*/\1/p' "$ROOT/CMakeLists.txt")-linux-$ARCH
  folder=$STATIC/$name
  [ "$ARCH" = amd64 ] || strip=aarch64-linux-gnu-strip
  rm -rf "$folder"
  mkdir -p "$folder" "$OUTPUT"
  "$strip" -o "$folder/quorate-server" "$STATIC/bin/quorate-server-static"
  "$strip" -o "$folder/quoratectl" "$STATIC/bin/quoratectl-static"
  # Copies instead of links, because installation scripts extract or move single files.
  cp "$folder/quorate-server" "$folder/etcd"
  cp "$folder/quoratectl" "$folder/etcdctl"
  cp "$folder/quoratectl" "$folder/etcdutl"
  cp "$ROOT/LICENSE" "$folder/"
  describe_contents "$folder"
  tar -C "$STATIC" --owner=0 --group=0 --sort=name -czf "$OUTPUT/$name.tar.gz" "$name"
  echo "$OUTPUT/$name.tar.gz"
}

ARCH=${1:-amd64}
case $ARCH in
  -h | --help) sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; exit 0 ;;
  amd64 | arm64) ;;
  *) die "unknown architecture '$ARCH'; use amd64 or arm64" ;;
esac
"$ROOT/deploy/packages.sh" build >&2
build build.ninja  # linked-packages.sh reads it
if [ "$ARCH" = arm64 ]; then
  "$ROOT/deploy/arm64.sh" build.ninja
  BUILD=$ROOT/build/arm64
fi
STATIC=$BUILD/static
OUTPUT=$(realpath -m "${2:-$STATIC}")
compile_libraries
rm -f "$STATIC"/bin/*  # ninja does not know the archives that replace the shared libraries
build quorate-server-static quoratectl-static
pack
