# (no stage) Only the operator's image is upgraded from 0.5.0. It builds the images of 0.5.0 and 0.6.0 once.
# shellcheck shell=bash disable=SC2034 source=../image_upgrade.sh
OLD_COMMIT=eda7476f OLD_VERSION=0.5.0 NEWER_FIELD=closedRevision
declare -A LATER_RELEASES=([0.6.0]=e3cedffc)
. "$HERE/image_upgrade.sh"
