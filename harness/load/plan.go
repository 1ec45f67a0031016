// Package load is the clients of a measured run: producers that bring the
// scenario's records into being at their intended times, and group members that
// work them off, on franz-go (kgo). Each process writes down what it does in a
// journal. Java clients are told here what to do, and do it in harness/javaclient.
// Instances of services, and who makes requests to them, are such processes too.
//
// Load is open loop. A record exists at its intended time, whatever the client
// does: where the client's buffer is full it waits outside, and where the
// generator itself is late the journal says by how much.
package load

import (
	"bytes"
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

// A Plan is what one client process is to do.
type Plan struct {
	Spec    *scenario.Spec
	Role    string // one of journal's
	Index   int    // in Spec.Producers, Groups, Services or Requests
	Member  int    // of a group, or instance of a service, 1..
	Life    int    // 0 first, one more at each restart
	Seeds   []string
	Zero    time.Time // the scenario's time 0
	Seed    uint64    // of the streams of random numbers, named as in the simulator
	Journal string    // path; it must not exist
	GroupID string    // "" = the group's name

	Sockets   string          // the folder in which services listen
	Trouble   service.Trouble // that an instance of a service begins with
	Published uint64          // records that it has written in earlier lives
}

// check finds what no process could do.
func (p *Plan) check() error {
	switch {
	case p.Spec == nil:
		return errors.New("load: a plan without a scenario")
	case len(p.Seeds) == 0:
		return errors.New("load: a plan without brokers to ask")
	case p.Role == journal.RoleProducer && p.Index >= 0 && p.Index < len(p.Spec.Producers),
		p.Role == journal.RoleConsumer && p.Index >= 0 && p.Index < len(p.Spec.Groups) && p.Member > 0,
		p.Role == journal.RoleService && p.Index >= 0 && p.Index < len(p.Spec.Services) && p.Member > 0,
		p.Role == journal.RoleRequests && p.Index >= 0 && p.Index < len(p.Spec.Requests):
		return nil
	}
	return fmt.Errorf("load: the scenario has no %s %d with a member %d", p.Role, p.Index, p.Member)
}

// Client is whose library the process is on.
func (p *Plan) Client() scenario.Client {
	switch p.Role {
	case journal.RoleConsumer:
		return p.Spec.Groups[p.Index].Client
	case journal.RoleProducer:
		return p.Spec.Producers[p.Index].Client
	}
	return scenario.FranzGo
}

// groupID is what a member's group is called on the cluster.
func (p *Plan) groupID() string {
	if p.GroupID != "" {
		return p.GroupID
	}
	return p.Spec.Groups[p.Index].Name
}

// entity names the streams of a producer's instance or of a member, as in the
// simulator.
func (p *Plan) entity(instance int) string {
	if p.Role == journal.RoleConsumer {
		return "member/" + p.Spec.Groups[p.Index].Name + "/" + strconv.Itoa(p.Member)
	}
	if p.Role == journal.RoleService {
		return producerEntity(p.Spec, *p.Spec.Services[p.Index].Publishes, instance)
	}
	return producerEntity(p.Spec, p.Index, instance)
}

func producerEntity(spec *scenario.Spec, producer, instance int) string {
	return "producer/" + spec.Producers[producer].Name + "/" + strconv.Itoa(instance)
}

// at is the wall clock's Unix time at an instant of the scenario.
func (p *Plan) at(d time.Duration) int64 { return p.Zero.UnixNano() + int64(d) }

// header is that of the process's journal.
func (p *Plan) header(notes map[string]string) journal.Header {
	return journal.Header{Role: p.Role, Index: p.Index, Member: p.Member, Life: p.Life, PID: os.Getpid(), Notes: notes}
}

// write stores the plan in a file, as the process's library wants it.
func (p *Plan) write(path string) error {
	var plan any = p
	var err error
	if p.Client() == scenario.Java {
		if plan, err = p.java(); err != nil {
			return err
		}
	}
	text, err := json.Marshal(plan)
	if err != nil {
		return fmt.Errorf("load: plan: %w", err)
	}
	if err := os.WriteFile(path, text, 0o600); err != nil {
		return fmt.Errorf("load: plan: %w", err)
	}
	return nil
}

// readPlan reads it back.
func readPlan(path string) (Plan, error) {
	var p Plan
	text, err := os.ReadFile(path)
	if err != nil {
		return p, fmt.Errorf("load: plan: %w", err)
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&p); err != nil {
		return p, fmt.Errorf("load: plan %s: %w", path, err)
	}
	return p, p.check()
}
