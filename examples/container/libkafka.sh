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

# big_endian COUNT NUMBER: prints a number in so many bytes.
big_endian() {
    local place
    for ((place = $1 - 1; place >= 0; place--)); do printf '%b' "\\x$(printf %02x $(($2 >> 8 * place & 255)))"; done
}

# trust STORE PASSWORD CERTIFICATE: adds a certificate in PEM to a trust store in Java's format JKS.
trust() {
    local count=0 alias place work
    work=$(mktemp -d) && openssl x509 -in "$3" -outform DER -out "$work/certificate" || return
    if [[ -s $1 ]]; then count=$((16#$(od -An -tx1 -j8 -N4 "$1" | tr -d ' '))); fi
    alias=certificate-$count
    {
        big_endian 4 0xfeedfeed && big_endian 4 2 && big_endian 4 $((count + 1))
        if ((count > 0)); then tail -c +13 "$1" | head -c -20; fi
        big_endian 4 2 && big_endian 2 ${#alias} && printf %s "$alias" && big_endian 8 $((EPOCHSECONDS * 1000))
        big_endian 2 5 && printf X.509 && big_endian 4 "$(wc -c <"$work/certificate")" && cat "$work/certificate"
    } >"$work/entries"
    # The store ends with a hash of its password in UTF-16, a fixed phrase, and all that comes before.
    {
        for ((place = 0; place < ${#2}; place++)); do big_endian 2 "$(printf %d "'${2:place:1}")"; done
        printf 'Mighty Aphrodite' && cat "$work/entries"
    } | openssl dgst -sha1 -binary | cat "$work/entries" - >"$1" && rm -r "$work"
}

# The two calls by which the chart converts PEM files. The key store stays PKCS12, which Java also reads as the type JKS.
keytool() {
    local -A given
    while (($# > 0)); do
        if [[ ${2:--} == -* ]]; then given[$1]=''; else given[$1]=$2 && shift; fi
        shift
    done
    if [[ ${given[-importkeystore]+x} && ${given[-srcstorepass]-} == "${given[-deststorepass]-}" ]]; then
        cp "${given[-srckeystore]}" "${given[-destkeystore]}"
    elif [[ ${given[-import]+x} ]]; then
        trust "${given[-keystore]}" "${given[-storepass]}" "${given[-file]}"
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
