#!/usr/bin/env bash
# The functions with which the init containers of Bitnami's Helm chart write their files.
KAFKA_CONF_FILE=${KAFKA_CONF_FILE:-/opt/bitnami/kafka/config/server.properties}

warn() { echo "$*" >&2; }

error() { warn "$@"; }

info() { warn "$@"; }

debug() { if is_boolean_yes "${BITNAMI_DEBUG-}"; then warn "$@"; fi; }

is_boolean_yes() { [[ ${1,,} =~ ^(1|yes|true)$ ]]; }

is_empty_value() { [[ -z ${1-} ]]; }

# replace_in_file FILE PATTERN TEXT
replace_in_file() {
    local text=${3//\\/\\\\} separator=$'\x01' contents
    contents=$(sed -E "s$separator$2$separator${text//&/\\&}${separator}g" "$1") && printf '%s\n' "$contents" >"$1"
}

# kafka_common_conf_set FILE KEY VALUE: the last line of a key counts.
kafka_common_conf_set() { printf '\n%s=%s\n' "$2" "$3" >>"$1"; }

kafka_server_conf_set() { kafka_common_conf_set "$KAFKA_CONF_FILE" "$@"; }

# The two calls by which the chart converts PEM files. The broker knows a store by its contents, so the key store stays
# PKCS12 and the trust store PEM.
keytool() {
    local -A given
    while (($# > 0)); do
        if [[ ${2:--} == -* ]]; then given[$1]=''; else given[$1]=$2 && shift; fi
        shift
    done
    if [[ ${given[-importkeystore]+x} && ${given[-srcstorepass]-} == "${given[-deststorepass]-}" ]]; then
        cp "${given[-srckeystore]}" "${given[-destkeystore]}"
    elif [[ ${given[-import]+x} ]]; then
        printf '%s\n' "$(<"${given[-file]}")" >>"${given[-keystore]}"
    else
        error "keytool: this image has no Java"
        return 1
    fi
}

# retry_while COMMAND [TIMES [SECONDS]]: repeats the command until it succeeds.
retry_while() {
    local left
    for ((left = ${2:-12}; left > 0; left--)); do
        if $1; then return; fi
        sleep "${3:-5}"
    done
    return 1
}
