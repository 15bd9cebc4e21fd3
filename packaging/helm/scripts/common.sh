# shellcheck shell=bash
# What the scripts in the pods share. /chart is the release's ConfigMap.
set -euo pipefail
# shellcheck source=/dev/null
. /chart/release

# A broker's node id is its pod's number. That of a separate controller is so much higher.
export FIRST_CONTROLLER=1000

# A pod gets the password of only one of the two users of the nodes.
NODE_USER=strom-nodes
if [[ -f /secrets/passwords/strom-nodes-2 && ! -f /secrets/passwords/strom-nodes ]]; then NODE_USER=strom-nodes-2; fi

fail() {
    printf '%s\n' "$@" >&2
    exit 1
}

# Replaces a file by the standard input at once. Only this user can read it.
write_private() {
    local new
    new=$(mktemp)
    cat >"$new"
    mv "$new" "$1"
}

# Prints the password of a user, without a line break at its end.
password_of() {
    local password=''
    if [[ -f /secrets/passwords/$1 ]]; then password=$(<"/secrets/passwords/$1"); fi
    password=${password%$'\r'}
    [[ $password && $password != *[$'\r\n']* ]] || fail "The Secret of auth.secretName needs a password of one line for $1."
    printf '%s\n' "$password"
}

# Prints a setting with the login of the nodes. The password is escaped for JAAS, and then for the properties file.
login_setting() {
    local password
    password=$(password_of "$NODE_USER" | sed 's/[\\"]/\\&/g; s/\\/\\\\/g')
    echo "$1=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"$NODE_USER\" password=\"$password\";"
}

# Strom wants the key and the certificate in one file. ..data is one version of the Secret, so that the two match.
write_keystore() {
    local both
    both=$(cd -P /secrets/tls/..data && cat tls.key && echo && cat tls.crt) || return
    [[ -f /tmp/keystore.pem && $both == "$(</tmp/keystore.pem)" ]] || write_private /tmp/keystore.pem <<<"$both"
}

tls_settings() {
    write_keystore
    echo ssl.keystore.location=/tmp/keystore.pem
    echo ssl.truststore.location=/secrets/tls/ca.crt
}
