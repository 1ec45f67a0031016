# confluent-kafka (which contains librdkafka), kafka-python and aiokafka. harness/image supplies the
# arguments.
ARG BASE_IMAGE
FROM ${BASE_IMAGE}
ENV DEBIAN_FRONTEND=noninteractive
RUN apt-get update -q && apt-get install -q -y --no-install-recommends ca-certificates python3-pip
ENV PYTHONPATH=/opt/python/client PIP_CERT=/etc/ssl/certs/ca-certificates.crt PIP_ONLY_BINARY=:all:
WORKDIR /opt/python/client
COPY requirements.txt ./
ARG KAFKA_PYTHON_VERSIONS
RUN pip install --no-compile --target . -r requirements.txt \
	&& for version in $KAFKA_PYTHON_VERSIONS; do \
		pip install --no-compile --target "kafka-python-$version" "kafka-python==$version" || exit; \
	done
COPY *.py ./
# Importing the program checks it and stores the bytecode, which every client would otherwise compile.
RUN ln -s /usr/bin/python3 /opt/python/run \
	&& /opt/python/run -c 'import main, with_librdkafka, with_aiokafka' \
	&& for release in kafka-python-*; do (cd "$release" && /opt/python/run -c 'import with_kafka_python') || exit; done
