# Kafka, the Java clients, the brokers' plugin for tiered storage, and the tools for network faults.
# harness/image supplies the arguments.
ARG BASE_IMAGE
FROM ${BASE_IMAGE} AS runtime
ENV DEBIAN_FRONTEND=noninteractive
RUN apt-get update -q && apt-get install -q -y --no-install-recommends iproute2 iptables

FROM runtime AS build
RUN apt-get update -q && apt-get install -q -y --no-install-recommends binutils ca-certificates maven openjdk-17-jdk-headless
RUN jlink --output /opt/java --strip-debug --no-man-pages --no-header-files --compress=0 \
	--add-modules java.base,java.desktop,java.logging,java.management,java.naming,java.security.jgss,java.security.sasl,java.sql,java.xml,jdk.crypto.ec,jdk.jcmd,jdk.management,jdk.unsupported,jdk.zipfs \
	&& /opt/java/bin/java -Xshare:dump
ARG KAFKA_VERSION
WORKDIR /source
COPY download.sh ./
RUN sh download.sh "$KAFKA_VERSION"
COPY *.java ./
# The share consumer and the Streams application use APIs that Kafka 4.2 introduced.
RUN case $KAFKA_VERSION in 3.* | 4.[01].*) rm ShareConsumerInstance.java StreamsInstance.java WindowTopology.java ;; esac \
	&& javac -encoding UTF-8 -d classes -cp '/libs/*:/clients/*:/clients/connect/*' *.java \
	&& jar --create --file /clients/clients.jar -C classes .

FROM runtime
COPY --from=build /opt/java /opt/java
COPY --from=build /libs /opt/kafka/libs
ENV PATH=/opt/java/bin:$PATH
WORKDIR /opt/kafka
COPY first-run.sh ./
RUN sh first-run.sh
COPY --from=build /clients ./
ARG KAFKA_VERSION
LABEL kafkasim.kafka=$KAFKA_VERSION
