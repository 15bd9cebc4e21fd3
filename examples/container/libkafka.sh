#!/usr/bin/env bash
# The functions with which the init container of Bitnami's Helm chart writes the properties file.
KAFKA_CONF_FILE=${KAFKA_CONF_FILE:-/opt/bitnami/kafka/config/server.properties}

warn() { echo "$*" >&2; }

error() { warn "$@"; }

# replace_in_file FILE PATTERN TEXT
replace_in_file() {
    local text=${3//\\/\\\\} separator=$'\x01' contents
    contents=$(sed -E "s$separator$2$separator${text//&/\\&}${separator}g" "$1") && printf '%s\n' "$contents" >"$1"
}

# kafka_common_conf_set FILE KEY VALUE: the last line of a key counts.
kafka_common_conf_set() { printf '\n%s=%s\n' "$2" "$3" >>"$1"; }

kafka_server_conf_set() { kafka_common_conf_set "$KAFKA_CONF_FILE" "$@"; }

# retry_while COMMAND [TIMES [SECONDS]]: repeats the command until it succeeds.
retry_while() {
    local left
    for ((left = ${2:-12}; left > 0; left--)); do
        if $1; then return; fi
        sleep "${3:-5}"
    done
    return 1
}
