# releases.sh: derives fake releases from the current image. Sourced by the cases that change spec.version.

# release N: prints the version that is N patch releases above the current one.
release() { printf '%s.%s' "${VERSION%.*}" $((${VERSION##*.} + $1)); }

# load_release VERSION: loads a copy of the current image whose server reports this version.
load_release() {
  local work=$LOGS/release layer old="" new
  mkdir "$work"
  tar -C "$work" -xf "${QUORATE_CACHE:-$HOME/.cache/quorate}/images/quorate-$VERSION.tar" --exclude='*/*'
  for layer in "$work"/*.tar; do
    ! tar -tf "$layer" | grep 'bin/quorate-server$' >/dev/null || { old=$(basename "$layer" .tar); break; }
  done
  LC_ALL=C sed -i "s/\x00${VERSION//./\\.}\x00/\x00$1\x00/" "$work/$old.tar"
  new=$(sha256sum "$work/$old.tar" | cut -d' ' -f1)
  [ "$new" != "$old" ] || fail "the server's version was not found in its image"
  mv "$work/$old.tar" "$work/$new.tar"
  sed -i "s/$old/$new/g; s/quorate:$VERSION/quorate:$1/" "$work"/*.json
  (cd "$work" && tar -cf release.tar --exclude=release.tar -- *.json *.tar)
  "$CLUSTER" load-image "$work/release.tar" --name "$STAGE" >/dev/null
  rm -r "$work"
}

# load_broken_release VERSION: loads an image without Quorate's programs, so that no member can start with it.
load_broken_release() {
  "$ROOT/deploy/local/pack-image.sh" "quorate.invalid/quorate:$1" "$LOGS/broken.tar" "$PARTS/pause"
  "$CLUSTER" load-image "$LOGS/broken.tar" --name "$STAGE" >/dev/null
  rm "$LOGS/broken.tar"
}

# run_suggested_command CLUSTER: runs the plugin's command in the cluster's status, without asking or waiting.
run_suggested_command() {
  local command
  command=$(status_of "$1" .status.plan.waitingFor | grep -o 'kubectl [^,]*') || fail "the status of $1 names no command"
  tell "\$ $command"
  PATH=$PARTS:$QUORATE_BIN:$PATH bash -c "$command --yes --wait=false" >/dev/null || fail "the command was refused"
}
