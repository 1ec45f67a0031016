#!/usr/bin/env bash
# Builds the client program in this directory, which contains Sarama and kafka-go, and adds it to
# kafkasim/kafka:VERSION.
#
#   harness/clients/goclient/build.sh [VERSION]        (default 4.3.1)
#
# Requires a container engine and Go. Does nothing if the image already contains this version of the
# program.
set -euo pipefail
cd "$(dirname "$0")"

image=kafkasim/kafka:${1:-4.3.1}
checksum=$(cat ./*.go go.mod go.sum build.sh | sha256sum | cut -c 1-16)
if [[ $(docker image inspect -f '{{index .Config.Labels "kafkasim.go"}}' "$image") == "$checksum" ]]; then
	exit 0
fi

work=$(mktemp -d)
container=$(docker create --network none "$image" true)
trap 'docker rm -f "$container" >/dev/null; rm -rf "$work"' EXIT
CGO_ENABLED=0 GOGC=400 go build -trimpath -buildvcs=false -ldflags='-s -w' -o "$work/goclient" .
docker cp "$work/goclient" "$container:/opt/goclient"
docker commit --change 'CMD []' --change "LABEL kafkasim.go=$checksum" "$container" "$image" >/dev/null
echo "kafka-image: $image has Sarama and kafka-go" >&2
