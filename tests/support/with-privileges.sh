#!/usr/bin/env bash
# with-privileges.sh COMMAND...: runs a test that needs network and mount namespaces, or skips it.
if ! unshare --net --mount ip link set lo up 2>/dev/null; then
  echo "skipped: network namespaces need root with CAP_SYS_ADMIN and CAP_NET_ADMIN"
  exit 77
fi
exec "$@"
