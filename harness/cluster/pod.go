package cluster

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"strconv"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	dockernet "github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/network"

	"github.com/kafkasim/kafkasim/harness/engine"
)

// Label keys on the resources of a cluster.
const (
	runIDLabel  = "kafkasim.run"   // label key for the cluster's random run ID
	ownerLabel  = "kafkasim.owner" // label key for the process that started the cluster
	nodeIDLabel = "kafkasim.node"  // label key for the Kafka node ID
)

// detachedContext returns a context that ignores the cancellation of ctx and times out after a
// minute. It is used for changes to containers and networks. The container engine completes a
// request even if the caller stops waiting, so canceling would lose track of the change.
func detachedContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
}

func (c *Cluster) labels() map[string]string {
	return map[string]string{runIDLabel: c.runID, ownerLabel: c.ownerProcess.String()}
}

// createNetworks creates the client network and the internal network. The internal network has no
// external connectivity, so published ports always go through the client network.
func (c *Cluster) createNetworks(ctx context.Context) (err error) {
	if c.networks[0], c.layout.clientSubnet, err = c.createNetwork(ctx); err != nil {
		return fmt.Errorf("cannot create the client network: %w", err)
	}
	if c.networks[1], c.layout.internalSubnet, err = c.createNetwork(ctx, network.WithInternal()); err != nil {
		return fmt.Errorf("cannot create the network for brokers and controllers: %w", err)
	}
	return nil
}

// createNetwork creates a network on the first /24 subnet of 10.213.0.0/16 that does not overlap an
// existing network. It starts at a random subnet, so that concurrent clusters rarely collide.
func (c *Cluster) createNetwork(
	ctx context.Context,
	options ...network.NetworkCustomizer,
) (*testcontainers.DockerNetwork, netip.Prefix, error) {
	const tries = 20
	first := randomBytes(1)[0]
	var lastErr error
	for i := range tries {
		if ctx.Err() != nil {
			return nil, netip.Prefix{}, ctx.Err()
		}
		subnet := netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 213, first + byte(i), 0}), 24)
		addresses := &dockernet.IPAM{Config: []dockernet.IPAMConfig{{Subnet: subnet, Gateway: gatewayAddress(subnet)}}}
		engineCtx, cancel := detachedContext(ctx)
		created, err := network.New(engineCtx,
			append(options, network.WithLabels(c.labels()), network.WithIPAM(addresses))...)
		cancel()
		if err == nil {
			return created, subnet, nil
		}
		lastErr = err
		if !engine.IsSubnetConflict(err) {
			break
		}
	}
	return nil, netip.Prefix{}, engine.ExplainError(lastErr)
}

// startSidecar starts a node's sidecar on the client network and then connects it to the internal
// network. This order makes eth0 the client interface and eth1 the internal one.
func (n *Node) startSidecar(ctx context.Context) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	ctx, cancel := detachedContext(ctx)
	defer cancel()
	var err error
	if n.sidecar, err = n.cluster.engine.RunContainer(ctx, n.sidecarContainerRequest()); err == nil {
		err = n.inspectSidecar(ctx)
	}
	if err != nil {
		return fmt.Errorf("cannot create the pod of %s: %w", n, engine.ExplainError(err))
	}
	return nil
}

// sidecarContainerRequest returns the request for the container that holds a node's IP addresses and, for a
// broker, the ports published on the host's loopback interface.
func (n *Node) sidecarContainerRequest() testcontainers.ContainerRequest {
	c := n.cluster
	request := n.baseContainerRequest(n.config.name()+"-pod", c.options.Image.SidecarImage, "sleep", "2147483647")
	ports := make(dockernet.PortMap)
	if n.config.isBroker {
		for _, port := range c.publishedPorts() {
			request.ExposedPorts = append(request.ExposedPorts, port.String())
			ports[port] = []dockernet.PortBinding{{HostIP: netip.AddrFrom4([4]byte{127, 0, 0, 1})}}
		}
	}
	var host *container.HostConfig
	request.HostConfigModifier = func(h *container.HostConfig) {
		host = h
		h.CapAdd = []string{"NET_ADMIN"}
		h.LogConfig = readableLogConfig()
		h.NetworkMode = container.NetworkMode(c.networks[0].ID)
		h.Sysctls = maps.Clone(sysctls)
	}
	request.EndpointSettingsModifier = func(all map[string]*dockernet.EndpointSettings) {
		all[c.networks[0].ID] = endpointSettings(c.layout.clientSubnet, n)
	}
	request.LifecycleHooks = []testcontainers.ContainerLifecycleHooks{{
		PreCreates: []testcontainers.ContainerRequestHook{func(context.Context, testcontainers.ContainerRequest) error {
			// Override the port bindings, because testcontainers binds to all interfaces and by
			// default publishes every exposed port.
			host.PortBindings = ports
			return nil
		}},
		PostStarts: []testcontainers.ContainerHook{func(ctx context.Context, created testcontainers.Container) error {
			_, err := n.dockerClient().NetworkConnect(ctx, c.networks[1].ID, client.NetworkConnectOptions{
				Container: created.GetContainerID(), EndpointConfig: endpointSettings(c.layout.internalSubnet, n),
			})
			return err
		}},
	}}
	return request
}

// congestionControl is the TCP congestion control of all brokers and clients, so that measurements do not
// depend on the host's default. Reno is the only one that every Linux host allows in containers. BBR, for
// example, ignores packet loss, and keeps the round-trip time from before a delay for 10 s.
const congestionControl = "reno"

// sysctls holds the kernel settings of a container's network namespace.
var sysctls = map[string]string{"net.ipv4.tcp_congestion_control": congestionControl}

// publishedPorts returns the container ports of a broker that are published to clients on the host.
func (c *Cluster) publishedPorts() []dockernet.Port {
	ports := []dockernet.Port{
		dockernet.MustParsePort(strconv.Itoa(clientPort) + "/tcp"),
		dockernet.MustParsePort(strconv.Itoa(observerPort) + "/tcp"),
	}
	if c.layout.securityProtocol != "" {
		ports = append(ports, dockernet.MustParsePort(strconv.Itoa(securedPort)+"/tcp"))
	}
	return ports
}

// endpointSettings returns the settings that give a node its fixed address in a subnet.
func endpointSettings(subnet netip.Prefix, n *Node) *dockernet.EndpointSettings {
	return &dockernet.EndpointSettings{
		IPAMConfig: &dockernet.EndpointIPAMConfig{IPv4Address: nodeAddress(subnet, n.config.id)},
	}
}

// inspectSidecar records the host ports that the engine has published and the PID of the sidecar.
func (n *Node) inspectSidecar(ctx context.Context) error {
	pod, err := n.sidecar.Inspect(ctx)
	if err != nil {
		return err
	}
	if n.config.isBroker {
		hostPorts := []*int{&n.config.hostPort, &n.config.observerHostPort, &n.config.securedHostPort}
		for i, containerPort := range n.cluster.publishedPorts() {
			port, err := n.sidecar.MappedPort(ctx, containerPort.String())
			if err != nil {
				return err
			}
			*hostPorts[i] = int(port.Num())
		}
	}
	if process, pid := findLocalProcess(pod.State.Pid, pod.ID); process != nil {
		n.sidecarPID = pid
		_ = process.Release()
	}
	// The user of a rootless engine can signal its processes, but cannot enter their namespaces.
	canEnter := n.runInNetNamespace(func() error { return nil }) == nil
	if !canEnter {
		n.sidecarPID = 0
	}
	return nil
}

func (n *Node) createKafkaContainer(ctx context.Context) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	engineCtx, cancel := detachedContext(ctx)
	defer cancel()
	var err error
	if n.kafkaContainer, err = n.cluster.engine.CreateContainer(engineCtx, n.kafkaContainerRequest()); err != nil {
		return fmt.Errorf("cannot create the container of %s: %w", n, engine.ExplainError(err))
	}
	_, err = n.Start(ctx)
	return err
}

func (n *Node) kafkaContainerRequest() testcontainers.ContainerRequest {
	c := n.cluster
	elr := "0"
	if c.layout.spec.ELR {
		elr = "1"
	} else if c.layout.spec.Version.IsKafka3() {
		elr = "" // The storage tool rejects a feature that it does not know.
	}
	command := append([]string{
		"/bin/sh", "-c", startScript, "start.sh", c.clusterID, c.layout.spec.Version.String(), elr,
	}, c.jvmOptions(n.config.isBroker)...)
	request := n.baseContainerRequest(n.config.name(), c.options.Image.Name, command...)
	request.HostConfigModifier = func(h *container.HostConfig) {
		h.NetworkMode = container.NetworkMode("container:" + n.sidecar.GetContainerID())
		h.LogConfig = readableLogConfig()
	}
	// The configuration is passed in environment variables. Copying files with testcontainers would
	// start an engine process for each file, just when all nodes are starting.
	request.Env = map[string]string{
		"SERVER_PROPERTIES": c.layout.serverProperties(n.config), "LOG_PROPERTIES": log4jProperties,
	}
	return request
}

// baseContainerRequest returns the settings that a node's Kafka and sidecar containers share: the
// node's volume, and SIGKILL as the stop signal. The engine creates the volume with the first
// container.
//
// The volume is in memory and lasts as long as the containers. On a single shared disk, all
// brokers, controllers and clients would wait for each other's fsyncs. Brokers on separate machines
// have no such waits, because they acknowledge records from the page cache.
func (n *Node) baseContainerRequest(name, image string, command ...string) testcontainers.ContainerRequest {
	mounts := testcontainers.Mounts(n.cluster.memoryVolume(n.config.name(), volumeMountPath, n.labels()))
	if n.cluster.layout.hasObjectStore {
		mounts = append(mounts, n.cluster.memoryVolume("object-store", objectStorePath, n.cluster.labels()))
	}
	return testcontainers.ContainerRequest{
		Name: n.cluster.resourceName(name), Image: image, Labels: n.labels(), Entrypoint: command,
		Mounts: mounts,
		ConfigModifier: func(c *container.Config) {
			c.User = "0:0"
			c.StopSignal = "SIGKILL"
			c.Healthcheck = &container.HealthConfig{Test: []string{"NONE"}}
		},
	}
}

func (c *Cluster) memoryVolume(
	name string,
	target testcontainers.ContainerMountTarget,
	labels map[string]string,
) testcontainers.ContainerMount {
	volume := testcontainers.DockerVolumeMountSource{Name: c.resourceName(name), VolumeOptions: &mount.VolumeOptions{
		NoCopy: true, Labels: labels,
		DriverConfig: &mount.Driver{
			Name: "local", Options: map[string]string{"type": "tmpfs", "device": "tmpfs", "o": "mode=1777"},
		},
	}}
	return testcontainers.ContainerMount{Source: volume, Target: target}
}

// readableLogConfig returns a log configuration whose output can be read back, regardless of the
// engine's default log driver.
func readableLogConfig() container.LogConfig { return container.LogConfig{Type: "json-file"} }

func (n *Node) labels() map[string]string {
	labels := n.cluster.labels()
	labels[nodeIDLabel] = strconv.Itoa(n.config.id)
	return labels
}

// detectPortProxy reports whether a user-space proxy publishes the ports. It must be called before
// any broker is listening, when only a proxy would accept a connection.
func (c *Cluster) detectPortProxy(ctx context.Context) bool {
	dialer := net.Dialer{Timeout: time.Second}
	conn, err := dialer.DialContext(ctx, "tcp4", c.Brokers()[0].Address())
	if err != nil {
		return false
	}
	_ = conn.Close()
	return true
}
