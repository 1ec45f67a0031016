#!/usr/bin/env bash
# Adds this machine's Node.js, KafkaJS and the client program in this directory to
# kafkasim/kafka:VERSION.
#
#   harness/clients/nodeclient/build.sh [VERSION]        (default 4.3.1)
#
# Requires a container engine, Node.js 18 or later with npm, and the Debian release on which the
# image was built; as root, it installs Node.js. Does nothing if the image already contains this
# version of the program.
set -euo pipefail
cd "$(dirname "$0")"

image=kafkasim/kafka:${1:-4.3.1}
checksum=$(cat ./*.js package-lock.json build.sh | sha256sum | cut -c 1-16)
if [[ $(docker image inspect -f '{{index .Config.Labels "kafkasim.node"}}' "$image") == "$checksum" ]]; then
	exit 0
fi
command -v npm >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends nodejs npm >&2

# The container replaces any earlier installation, and loads the program once to check it.
work=$(mktemp -d)
container=$(docker create --network none "$image" sh -c 'rm -rf /opt/node && mv /opt/node.new /opt/node && /opt/node/run /opt/node/consumer.js')
trap 'docker rm -f "$container" >/dev/null; rm -rf "$work"' EXIT
root=$work/node
mkdir -p "$root/lib"
cp ./*.js package.json package-lock.json "$root"
npm ci --prefix "$root" --omit dev --ignore-scripts --no-audit --no-fund --loglevel error >&2

# The image has the same C library as this machine, but not the other libraries of Debian's build.
cp "$(node -p process.execPath)" "$root/node"
ldd "$root/node" | awk '$2 == "=>" && $1 !~ /^lib(c|m|dl|rt|pthread)\.so/ { print $3 }' | xargs -r cp -t "$root/lib"
cat >"$root/run" <<'RUN'
#!/bin/sh
LD_LIBRARY_PATH=/opt/node/lib exec /opt/node/node "$@"
RUN
chmod +x "$root/run"
docker cp "$root" "$container:/opt/node.new"

# Debian's build also loads some of its built-in modules from files.
mapfile -t builtins < <(cat "$root"/lib/libnode* 2>/dev/null | grep -ao '/usr/share/nodejs/[[:alnum:]_./-]*\.js' | sort -u)
((${#builtins[@]} == 0)) || tar -C / --dereference -c "${builtins[@]#/}" | docker cp - "$container:/"

docker start -a "$container"
docker commit --change 'CMD []' --change "LABEL kafkasim.node=$checksum" "$container" "$image" >/dev/null
echo "kafka-image: $image has KafkaJS" >&2
