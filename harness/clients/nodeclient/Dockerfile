# KafkaJS. harness/image supplies the argument.
ARG BASE_IMAGE
FROM ${BASE_IMAGE}
ENV DEBIAN_FRONTEND=noninteractive
RUN apt-get update -q && apt-get install -q -y --no-install-recommends ca-certificates nodejs npm
WORKDIR /opt/node
COPY package*.json ./
RUN npm ci --cafile /etc/ssl/certs/ca-certificates.crt --omit dev --ignore-scripts --no-audit --no-fund --no-update-notifier
COPY *.js ./
# Loading the program checks the installation.
RUN ln -s /usr/bin/node run && ./run consumer.js
