#!/usr/bin/env bash
# Writes changes of a table as Debezium does for PostgreSQL: three inserts, an update, and a delete with its tombstone.
# First start a broker: strom serve --http 9644
set -euo pipefail
strom=${STROM:-strom}
# The commands reach localhost:9092 or STROM_BOOTSTRAP, and never the cluster of your profile.
export STROM_PROFILE=

"$strom" topic create customers --config cleanup.policy=compact --config strom.index=key \
    --config strom.lake=iceberg --config strom.lake.history=changelog,binlog
"$strom" schema add customers-value "$(dirname "$0")/customer-change.avsc"
"$strom" produce customers --schema --key-separator '|' --empty-is-null <<'CHANGES'
{"id":1}|{"op": "c", "source": {"lsn": 100}, "after": {"id": 1, "name": "Ann", "city": "Bern"}}
{"id":2}|{"op": "c", "source": {"lsn": 101}, "after": {"id": 2, "name": "Bob", "city": "Graz"}}
{"id":3}|{"op": "c", "source": {"lsn": 102}, "after": {"id": 3, "name": "Cem", "city": "Ulm"}}
{"id":1}|{"op": "u", "source": {"lsn": 103}, "after": {"id": 1, "name": "Ann", "city": "Oslo"}}
{"id":2}|{"op": "d", "source": {"lsn": 104}, "before": {"id": 2, "name": "Bob", "city": "Graz"}}
{"id":2}|
CHANGES
