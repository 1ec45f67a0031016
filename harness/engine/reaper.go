package engine

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"os"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
)

// disableReaperIfUnavailable turns off testcontainers' reaper (Ryuk) if its image cannot be pulled,
// because no container would start otherwise. It must run before testcontainers first reads its
// configuration.
func disableReaperIfUnavailable(ctx context.Context, docker client.APIClient, out io.Writer) error {
	const disableVar = "TESTCONTAINERS_RYUK_DISABLED"
	if os.Getenv(disableVar) != "" {
		return nil
	}
	// Calling hubMirror or looking up credentials would load testcontainers' configuration too early.
	//nolint:staticcheck // only this deprecated constant has the reaper's image name
	name := mirroredName(os.Getenv("TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX"), testcontainers.ReaperDefaultImage)
	noAuth := func() string { return "" }
	if _, err := inspectOrPullImage(ctx, docker, name, noAuth); err == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	_, _ = fmt.Fprintf(out,
		"the reaper image %s is unavailable; if this run is killed, the next run removes its containers\n", name)
	return os.Setenv(disableVar, "true")
}

// startReaper starts testcontainers' reaper (Ryuk), which removes this process's containers after
// it exits, and keeps a connection to it open. By default the reaper would start with the first
// container and stop with the last one, before the process ends.
func startReaper(ctx context.Context, provider *testcontainers.DockerProvider) error {
	if provider.Config().RyukDisabled {
		return nil
	}
	//nolint:staticcheck // only this deprecated function can start a reaper with a restricted port
	reaper, err := testcontainers.NewReaper(ctx, testcontainers.SessionID(), restrictedPortProvider{provider}, "")
	if err == nil {
		_, err = reaper.Connect()
	}
	return ExplainError(err)
}

// A restrictedPortProvider publishes the port of testcontainers' reaper (Ryuk) only on the address
// that testcontainers connects to, which is the loopback address for a local engine. The reaper
// removes containers on request from any client, so its port must not be public.
type restrictedPortProvider struct{ *testcontainers.DockerProvider }

// RunContainer starts the reaper's container with its ports bound to the engine host's address.
func (p restrictedPortProvider) RunContainer(
	ctx context.Context,
	request testcontainers.ContainerRequest,
) (testcontainers.Container, error) {
	host, err := p.DaemonHost(ctx)
	if err != nil {
		return nil, err
	}
	return p.DockerProvider.RunContainer(ctx, withPortsBoundTo(host, request))
}

// withPortsBoundTo returns request with its exposed ports published on the IP address host. If host
// is a name other than localhost, they are published on all addresses.
func withPortsBoundTo(host string, request testcontainers.ContainerRequest) testcontainers.ContainerRequest {
	if host == "localhost" {
		host = "127.0.0.1"
	}
	address, _ := netip.ParseAddr(host)
	modify := request.HostConfigModifier
	request.HostConfigModifier = func(host *container.HostConfig) {
		modify(host)
		host.PortBindings = make(network.PortMap)
		for _, port := range request.ExposedPorts {
			host.PortBindings[network.MustParsePort(port)] = []network.PortBinding{{HostIP: address}}
		}
	}
	return request
}
