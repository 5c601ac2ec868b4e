# (no stage) The main job with the image of a release for amd64. Its programs are those that deploy/release.sh packages.
# shellcheck shell=bash source=../old_release.sh
. "$HERE/old_release.sh"
IMAGE_DIR=$(mktemp -d)  # Debian 13 sees another build directory
tidy_up() { rm -rf "$IMAGE_DIR"; }

"$ROOT/tests/release/debian13.sh" bin/quorate-operator \
  deploy/image.sh --no-load --tag "$REPOSITORY:$VERSION" --output "$IMAGE_DIR/image.tar"
own_cluster shipped --nodes 2
load_image "$IMAGE_DIR/image.tar"
load_program minio
run_helm install quorate-operator "$ROOT/helm/quorate-operator" --create-namespace
# shellcheck source=mission.sh
. "$HERE/cases/mission.sh"
expect_match "the members' system" VERSION_CODENAME=trixie "$(kn exec "$(leader_pod c)" -- cat /etc/os-release)"
