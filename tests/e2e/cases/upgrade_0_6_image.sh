# (no stage) Only the operator's image is upgraded from 0.6.0. It builds the image of 0.6.0 once.
# shellcheck shell=bash disable=SC2034 source=../image_upgrade.sh
OLD_COMMIT=e3cedffc OLD_VERSION=0.6.0 NEWER_FIELD=continueFrom
declare -A LATER_RELEASES=()
. "$HERE/image_upgrade.sh"
