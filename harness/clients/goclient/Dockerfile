# Sarama and kafka-go. harness/image supplies the argument. The base image may have no shell.
ARG BASE_IMAGE
FROM ${BASE_IMAGE} AS build
ENV CGO_ENABLED=0 GOGC=400 GOTOOLCHAIN=auto
WORKDIR /source
COPY goclient.mod go.mod
COPY goclient.sum go.sum
COPY *.go ./
RUN ["go", "build", "-trimpath", "-gcflags=all=-dwarf=false", "-ldflags=-s", "-o", "/goclient", "."]

FROM scratch
COPY --from=build /goclient /opt/goclient
