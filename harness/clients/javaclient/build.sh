#!/usr/bin/env bash
# Compiles the Java client program in this directory against the jars in kafkasim/kafka:VERSION, and
# adds it, Kafka Streams, MirrorMaker 2 and the brokers' plugin for tiered storage to that image.
#
#   harness/clients/javaclient/build.sh [VERSION]        (default 4.3.1)
#
# Requires a container engine, a JDK and Maven; on Debian, as root, it installs the last two. Does
# nothing if the image already contains this version of the program.
set -euo pipefail
cd "$(dirname "$0")"

kafka=${1:-4.3.1}
image=kafkasim/kafka:$kafka
checksum=$(cat ./*.java build.sh | sha256sum | cut -c 1-16)
if [[ $(docker image inspect -f '{{index .Config.Labels "kafkasim.clients"}}' "$image") == "$checksum" ]]; then
	exit 0
fi
command -v javac >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends default-jdk-headless >&2
command -v mvn >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends maven >&2

work=$(mktemp -d)
container=$(docker create --network none "$image" true)
trap 'docker rm -f "$container" >/dev/null; rm -rf "$work"' EXIT
docker cp "$container:/opt/kafka/libs" "$work/libs"
# The application uses in-memory stores, so it needs no RocksDB. The jars stay outside libs, because
# the image's class data sharing archive is valid only if the class path starts with the same jars.
# The test jar of kafka-storage contains LocalTieredStorage.
release="<groupId>org.apache.kafka</groupId><version>$kafka</version>"
cat >"$work/pom.xml" <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>kafkasim</groupId><artifactId>clients</artifactId><version>1</version>
  <dependencies><dependency>$release<artifactId>connect-mirror</artifactId></dependency></dependencies>
  <build><plugins><plugin>
    <artifactId>maven-dependency-plugin</artifactId>
    <configuration><artifactItems>
      <artifactItem>$release<artifactId>kafka-streams</artifactId></artifactItem>
      <artifactItem>$release<artifactId>kafka-storage</artifactId><classifier>test</classifier></artifactItem>
    </artifactItems></configuration>
  </plugin></plugins></build>
</project>
POM
mvn -q -B -f "$work/pom.xml" dependency:copy -DoutputDirectory="$work" -Dmdep.stripVersion >&2
mvn -q -B -f "$work/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$work/connect" >&2
for jar in "$work"/libs/*.jar; do
	rm -f "$work/connect/${jar##*/}"
done
# The share consumer and the Streams application use APIs that Kafka 4.2 introduced.
sources=(./*.java) labels="kafkasim.streams=$kafka kafkasim.share=$kafka"
if [[ $kafka == 3.* || $kafka == 4.[01].* ]]; then
	mapfile -t sources < <(printf '%s\n' ./*.java | grep -vE 'ShareConsumerInstance|StreamsInstance|WindowTopology')
	labels=
fi
javac --release 17 -d "$work/classes" -cp "$(printf %s: "$work"/libs/*.jar "$work"/*.jar "$work"/connect/*.jar)" "${sources[@]}"
jar --create --file "$work/clients.jar" -C "$work/classes" .
tar -C "$work" -c clients.jar kafka-streams.jar kafka-storage-test.jar connect | docker cp - "$container:/opt/kafka"
docker commit --change 'CMD []' --change "LABEL kafkasim.clients=$checksum $labels kafkasim.tiered=$kafka kafkasim.mirror=$kafka" "$container" "$image" >/dev/null
echo "kafka-image: $image has Java clients" >&2
