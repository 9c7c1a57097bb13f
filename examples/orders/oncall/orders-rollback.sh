#!/bin/bash
# Goes back to the release that ran before the current one.
set -euo pipefail
cd /opt/orders-api
current=$(readlink current)
ln -sfn "$(readlink previous)" current
ln -sfn "$current" previous
systemctl restart orders-api
echo "now running $(cat current/RELEASE)"
