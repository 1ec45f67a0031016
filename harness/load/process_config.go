// Package load implements the client processes that put load on a real Kafka cluster: producers
// that generate the scenario's records on schedule, and consumers that process them, both using
// franz-go (kgo). Service instances and request generators are client processes too. Each process
// records its activity in a journal. For the other libraries this package only writes a configuration
// file, which harness/clients/javaclient, pythonclient, goclient or nodeclient executes.
//
// The load is open loop. A record is due at its scheduled time regardless of the client's state. If
// the client's buffer is full the record waits outside it, and if the generator itself is late the
// journal records the delay.
package load

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/service"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A ClientProcessConfig is the configuration of one client process.
type ClientProcessConfig struct {
	Spec    *scenario.Spec
	Role    string // the kind of client process, such as journal.RoleProducer or journal.RoleConsumer
	Index   int    // index into Spec.Producers, Groups, Services or Requests, depending on Role
	Member  int    // 1-based number of the consumer group member or service instance
	Life    int    // number of times that the process has been restarted
	Seeds   []string
	Zero    time.Time // wall-clock time at which the scenario starts
	Seed    uint64    // random seed of the run; with the same seed, the process draws the same numbers as the simulator
	Journal string    // path of the journal file, which must not exist
	GroupID string    // overrides the consumer's group.id; "" uses the group's name in the scenario
	JoinAt  time.Time // when a consumer that an autoscaler has started joins its group; otherwise zero

	// Routes maps the address that a broker advertises to the one that franz-go dials instead. It may be nil.
	Routes map[string]string

	// These addresses replace Seeds if the cluster counts the traffic between racks.
	ProducerSeedsByRack, ConsumerSeedsByRack map[string][]string

	Mirror *MirrorConfig // nil unless the process is a worker of MirrorMaker 2

	Sockets   string              // directory that holds the Unix sockets of the application services
	Trouble   service.Degradation // injected slowdown and error rate that a service instance starts with
	Published uint64              // number of records that a service instance produced before this restart
}

// validate returns an error if the configuration lacks a scenario or brokers, or refers to a client
// that the scenario does not have.
func (p *ClientProcessConfig) validate() error {
	switch {
	case p.Spec == nil:
		return errors.New("load: the plan has no scenario")
	case len(p.Seeds) == 0:
		return errors.New("load: the plan has no bootstrap servers")
	case p.Role == journal.RoleProducer && p.Index >= 0 && p.Index < len(p.Spec.Producers),
		p.Role == journal.RoleConsumer && p.Index >= 0 && p.Index < len(p.Spec.Groups) && p.Member > 0,
		p.Role == journal.RoleService && p.Index >= 0 && p.Index < len(p.Spec.Services) && p.Member > 0,
		p.Role == journal.RoleRequestGenerator && p.Index >= 0 && p.Index < len(p.Spec.Requests):
		return nil
	}
	return fmt.Errorf("load: the scenario has no %s %d with a member %d", p.Role, p.Index, p.Member)
}

// ClientLibrary returns the Kafka client library that the process uses.
func (p *ClientProcessConfig) ClientLibrary() scenario.Client {
	switch p.Role {
	case journal.RoleConsumer:
		return p.Spec.Groups[p.Index].Client
	case journal.RoleProducer:
		return p.Spec.Producers[p.Index].Client
	}
	return scenario.FranzGo
}

// Placement returns the cluster that the process reads or, for a producer, writes, and the cluster
// in whose region it runs.
func (p *ClientProcessConfig) Placement() (cluster, region int) {
	var location *scenario.Location
	switch p.Role {
	case journal.RoleConsumer:
		g := &p.Spec.Groups[p.Index]
		cluster = g.Cluster
		location = g.Location
		if location == nil && g.Forward != nil {
			return cluster, p.Spec.Topics[*g.Forward].Cluster
		}
	case journal.RoleProducer:
		producer := &p.Spec.Producers[p.Index]
		cluster = p.Spec.Topics[producer.Topic].Cluster
		location = producer.Location
	}
	if location == nil {
		return cluster, cluster
	}
	return cluster, location.Cluster
}

// groupID returns the group.id that a consumer uses on the cluster.
func (p *ClientProcessConfig) groupID() string {
	return cmp.Or(p.GroupID, p.Spec.Groups[p.Index].Name)
}

// simulatedClientName returns the name that the simulator uses for a producer instance or consumer.
// Random generators are seeded from this name, so the real client draws the same numbers as the
// simulated one.
func (p *ClientProcessConfig) simulatedClientName(instance int) string {
	if p.Role == journal.RoleConsumer {
		return "member/" + p.Spec.Groups[p.Index].Name + "/" + strconv.Itoa(p.Member)
	}
	if p.Role == journal.RoleService {
		return simulatedProducerName(p.Spec, *p.Spec.Services[p.Index].Publishes, instance)
	}
	return simulatedProducerName(p.Spec, p.Index, instance)
}

func simulatedProducerName(spec *scenario.Spec, producer, instance int) string {
	return "producer/" + spec.Producers[producer].Name + "/" + strconv.Itoa(instance)
}

// unixNanosAt converts a time since the start of the scenario to wall-clock Unix nanoseconds.
func (p *ClientProcessConfig) unixNanosAt(d time.Duration) int64 { return p.Zero.UnixNano() + int64(d) }

func (p *ClientProcessConfig) journalHeader(notes map[string]string) journal.Header {
	return journal.Header{
		Role:           p.Role,
		SpecIndex:      p.Index,
		MemberNumber:   p.Member,
		Incarnation:    p.Life,
		PID:            os.Getpid(),
		ClientSettings: notes,
	}
}

// writeFile stores the process configuration as JSON, in the format that the process's client
// library expects.
func (p *ClientProcessConfig) writeFile(path string) error {
	var config any = p
	var err error
	if p.ClientLibrary() != scenario.FranzGo {
		if config, err = p.newContainerClientConfig(); err != nil {
			return err
		}
	}
	text, err := json.Marshal(config)
	if err != nil {
		return fmt.Errorf("load: plan: %w", err)
	}
	if err := os.WriteFile(path, text, 0o600); err != nil {
		return fmt.Errorf("load: plan: %w", err)
	}
	return nil
}

// readProcessConfig reads and validates the JSON configuration file of a client process.
func readProcessConfig(path string) (ClientProcessConfig, error) {
	var p ClientProcessConfig
	text, err := os.ReadFile(path)
	if err != nil {
		return p, fmt.Errorf("load: plan: %w", err)
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&p); err != nil {
		return p, fmt.Errorf("load: plan %s: %w", path, err)
	}
	return p, p.validate()
}
