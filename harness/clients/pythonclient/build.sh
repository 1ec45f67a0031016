#!/usr/bin/env bash
# Adds Debian's Python, confluent-kafka (which contains librdkafka), kafka-python, aiokafka and the
# client program in this directory to kafkasim/kafka:VERSION.
#
#   harness/clients/pythonclient/build.sh [VERSION]        (default 4.3.1)
#
# Requires a container engine, pip, and the Debian release on which the image was built; as root, it
# installs pip. Does nothing if the image already contains this version of the program.
set -euo pipefail
cd "$(dirname "$0")"

image=kafkasim/kafka:${1:-4.3.1}
checksum=$(cat ./*.py requirements.txt build.sh | sha256sum | cut -c 1-16)
if [[ $(docker image inspect -f '{{index .Config.Labels "kafkasim.python"}}' "$image") == "$checksum" ]]; then
	exit 0
fi
[[ $(id -u) != 0 ]] || apt-get update -qq >&2
/usr/bin/python3 -m pip --version >/dev/null 2>&1 || DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends python3-pip >&2
python=$(basename "$(realpath /usr/bin/python3)")

# The container replaces any earlier installation, and imports the program once. That checks the
# installation and stores the bytecode, which every client would otherwise compile when it starts.
work=$(mktemp -d)
container=$(docker create --network none "$image" sh -ec '
	rm -rf /opt/python && mv /opt/python.new /opt/python
	/opt/python/run -c "import main, with_librdkafka, with_aiokafka"
	for release in /opt/python/client/kafka-python-*; do cd "$release" && /opt/python/run -c "import with_kafka_python"; done')
trap 'docker rm -f "$container" >/dev/null; rm -rf "$work"' EXIT
root=$work/python

# The image has no package manager, so the packages are unpacked into a directory of their own.
(cd "$work" && apt-get download -qq "$python-minimal" "lib$python-minimal" "lib$python-stdlib" libexpat1 >&2)
for package in "$work"/*.deb; do
	dpkg-deb --extract "$package" "$root"
done
expat=$(dirname "$(find "$root" -name libexpat.so.1 -printf %P)")
pip_install() { /usr/bin/python3 -m pip install --quiet --root-user-action ignore --no-compile --only-binary :all: --target "$@" >&2; }
pip_install "$root/client" -r requirements.txt
for release in 2.0.2 2.3.3 3.0.13; do # as in harness/image/programs.go
	pip_install "$root/client/kafka-python-$release" "kafka-python==$release"
done
cp ./*.py "$root/client"
cat >"$root/run" <<RUN
#!/bin/sh
export LD_LIBRARY_PATH=/opt/python/$expat PYTHONHOME=/opt/python/usr PYTHONPATH=/opt/python/client
exec /opt/python/usr/bin/$python "\$@"
RUN
chmod +x "$root/run"

docker cp "$root" "$container:/opt/python.new"
docker start -a "$container"
docker commit --change 'CMD []' --change "LABEL kafkasim.python=$checksum" "$container" "$image" >/dev/null
echo "kafka-image: $image has librdkafka, kafka-python and aiokafka" >&2
