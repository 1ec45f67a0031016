package engine

import (
	"context"
	"path"
	"strings"

	"github.com/testcontainers/testcontainers-go"
)

const hubPrefix = "docker.io/"

// hubMirror returns TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX, or its setting in testcontainers' properties file.
func hubMirror() string { return testcontainers.ReadConfig().Config.HubImageNamePrefix }

// hasRegistry reports whether an image's name starts with a host, by the rule of Docker's reference grammar.
func hasRegistry(name string) bool {
	first, _, found := strings.Cut(name, "/")
	return found && (strings.ContainsAny(first, ".:") || first == "localhost")
}

// mirroredName returns the name under which an image is pulled. A name with a digest cannot be given to a copy.
func mirroredName(mirror, name string) string {
	short := strings.TrimPrefix(name, hubPrefix)
	if mirror == "" || hasRegistry(short) || strings.Contains(name, "@") {
		return name
	}
	return path.Join(mirror, short)
}

// localName returns another name of the same local image. testcontainers would look for a name without a registry in
// the mirror, which lacks the images that were built here. It does not count docker.io as a registry.
func localName(mirror, name string) string {
	short := strings.TrimPrefix(name, hubPrefix)
	if mirror == "" || hasRegistry(short) {
		return name
	}
	return "index." + hubPrefix + short
}

// CreateContainer creates a container from an image that the engine already has.
func (e *Engine) CreateContainer(
	ctx context.Context, request testcontainers.ContainerRequest,
) (testcontainers.Container, error) {
	request.Image = localName(hubMirror(), request.Image)
	return e.DockerProvider.CreateContainer(ctx, request)
}

// RunContainer is like CreateContainer, and also starts the container.
func (e *Engine) RunContainer(
	ctx context.Context, request testcontainers.ContainerRequest,
) (testcontainers.Container, error) {
	request.Image = localName(hubMirror(), request.Image)
	return e.DockerProvider.RunContainer(ctx, request)
}
