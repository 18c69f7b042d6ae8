#!/bin/sh
# Creates the directory "secrets" for compose.yaml and kubernetes/. It needs zab and openssl on the PATH.
set -eu

if [ -e secrets ]; then
  echo "$PWD/secrets exists, and a cluster may depend on it. Use it, or move it away first." >&2
  exit 1
fi
work=$(mktemp -d "$PWD/secrets.XXXXXX")
trap 'rm -rf "$work"' EXIT
(
  cd "$work"
  umask 077
  mkdir api billing
  zab keygen --out zab.key >/dev/null
  names=DNS:zab,DNS:zab-clients.zab.svc,DNS:localhost,IP:127.0.0.1
  for id in 1 2 3 4 5; do names=$names,DNS:zab-$id,DNS:zab-$id.zab-peers; done
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj "/CN=zab API" \
    -addext "subjectAltName=$names" -keyout api/api.key -out api/api.pem
  openssl rand -hex 32 >operator.token
  openssl rand -hex 32 >monitor.token
  printf '%s read,write,admin\n%s read\n' "$(cat operator.token)" "$(cat monitor.token)" >api/tokens
  openssl rand -hex 32 >billing/billing.token
  cp api/api.pem billing/
  printf '%s client ns=billing\n' "$(cat billing/billing.token)" >>api/tokens
  # Compose mounts these files with their owner and mode, so containers read them through the group.
  chmod g+r zab.key api/* billing/*
  chmod g+rx . api billing
)
mv "$work" secrets
