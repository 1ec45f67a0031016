// Package engine connects to the container engine that testcontainers uses. It returns clear errors
// if there is no engine or if the engine cannot run Kafka.
package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/pkg/authconfig"
	"github.com/moby/moby/api/types/system"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/log"
)

// An Engine is a connection to a container engine that can run Linux containers. Containers are
// created through testcontainers, which also provides the engine's API client for all other
// operations.
type Engine struct {
	*testcontainers.DockerProvider

	CPUCount    int
	MemoryBytes int64
	HasCPUQuota bool
}

// Connect connects to a container engine. It tries the engine named by DOCKER_HOST if that is set.
// Otherwise it tries the local engine, and then any engine that testcontainers discovers, such as a
// rootless one or the one in its properties file. A note on a missing reaper is written to
// out. The error explains whether the engine is missing, too old or unable to run Linux containers.
func Connect(ctx context.Context, out io.Writer) (*Engine, error) {
	docker, err := client.New(client.FromEnv)
	if err != nil {
		return nil, fmt.Errorf("DOCKER_HOST=%s is not a valid container engine address: %w",
			os.Getenv("DOCKER_HOST"), err)
	}
	defer func() { _ = docker.Close() }()
	_, checkErr := checkEngine(ctx, docker)
	if checkErr != nil && (os.Getenv("DOCKER_HOST") != "" || !client.IsErrConnectionFailed(checkErr)) {
		return nil, checkErr
	}
	if checkErr == nil { // Check for the image of Ryuk, testcontainers' cleanup container, only if an engine responded.
		if err := disableReaperIfUnavailable(ctx, docker, out); err != nil {
			return nil, err
		}
	}
	log.SetDefault(silentLogger{})
	provider, err := testcontainers.NewDockerProvider(testcontainers.WithLogger(silentLogger{}))
	if err != nil {
		return nil, cmp.Or(checkErr, ExplainError(err))
	}
	info, err := checkEngine(ctx, provider.Client())
	if err != nil {
		return nil, err
	}
	return &Engine{provider, info.NCPU, info.MemTotal, info.CPUCfsQuota}, startReaper(ctx, provider)
}

// checkEngine verifies that the engine is recent enough and runs Linux containers, and returns its
// description.
func checkEngine(ctx context.Context, docker client.APIClient) (system.Info, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	ping, err := docker.Ping(ctx, client.PingOptions{NegotiateAPIVersion: true})
	if err != nil {
		if strings.Contains(err.Error(), "minimum supported API version") {
			return system.Info{}, fmt.Errorf("the container engine is too old (%s); Docker 20.10 or later is needed",
				ping.APIVersion)
		}
		return system.Info{}, ExplainError(err)
	}
	if ping.OSType != "" && ping.OSType != "linux" {
		return system.Info{}, fmt.Errorf("the container engine runs %s containers; Linux containers are needed",
			ping.OSType)
	}
	info, err := docker.Info(ctx, client.InfoOptions{})
	return info.Info, ExplainError(err)
}

// EnsureImage returns the engine's information about an image. If the image is missing, it is pulled with the
// credentials that docker login stored for its registry, or from testcontainers' mirror of Docker Hub.
func EnsureImage(ctx context.Context, docker client.APIClient, name string) (client.ImageInspectResult, error) {
	source := mirroredName(hubMirror(), name)
	registryAuth := func() string {
		_, auth, err := testcontainers.DockerImageAuth(ctx, source)
		if err != nil {
			return "" // Pull anonymously, because no credentials are stored for the registry.
		}
		encoded, _ := authconfig.Encode(auth) // The error is ignored because encoding plain strings cannot fail.
		return encoded
	}
	return ensureImageFrom(ctx, docker, name, source, registryAuth)
}

// ensureImageFrom pulls a missing image from source, and gives it its own name.
func ensureImageFrom(
	ctx context.Context, docker client.APIClient, name, source string, registryAuth func() string,
) (client.ImageInspectResult, error) {
	if source == name {
		return inspectOrPullImage(ctx, docker, name, registryAuth)
	}

	if found, err := docker.ImageInspect(ctx, name); !errdefs.IsNotFound(err) {
		return found, ExplainError(err)
	}
	found, err := inspectOrPullImage(ctx, docker, source, registryAuth)
	if err != nil {
		return found, err
	}
	_, err = docker.ImageTag(ctx, client.ImageTagOptions{Source: source, Target: name})
	return found, ExplainError(err)
}

func inspectOrPullImage(
	ctx context.Context,
	docker client.APIClient,
	name string,
	registryAuth func() string,
) (client.ImageInspectResult, error) {
	found, err := docker.ImageInspect(ctx, name)
	if !errdefs.IsNotFound(err) {
		return found, ExplainError(err)
	}
	pull, err := docker.ImagePull(ctx, name, client.ImagePullOptions{RegistryAuth: registryAuth()})
	if err != nil {
		return found, ExplainError(err)
	}
	if err := errors.Join(pull.Wait(ctx), pull.Close()); err != nil {
		return found, ExplainError(err)
	}
	found, err = docker.ImageInspect(ctx, name)
	return found, ExplainError(err)
}

// A silentLogger discards testcontainers' log messages. Its failures are also returned as errors.
type silentLogger struct{}

// Printf implements testcontainers' log.Logger.
func (silentLogger) Printf(string, ...any) {}
