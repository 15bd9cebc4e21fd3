#!/usr/bin/env bash
# Makes the table `orders`, which the other examples read. First start a broker: strom serve --http 9644
set -euo pipefail
strom=${STROM:-strom}
# The commands reach localhost:9092 or STROM_BOOTSTRAP, and never the cluster of your profile.
export STROM_PROFILE=

"$strom" topic create orders --config strom.lake=iceberg
"$strom" schema add orders-value "$(dirname "$0")/order.avsc"
"$strom" produce orders --schema <<'ORDERS'
{"item": "tea", "price": 2.5}
{"item": "coffee", "price": 4}
{"item": "tea", "price": 3}
ORDERS
