package measure

import (
	"errors"
	"fmt"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/service"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// mostInstances is how many instances of services are started: each is a process, beside brokers and clients.
const mostInstances = 64

// socketFolder is where services listen, in a repetition's folder.
const socketFolder = "sockets"

// unserved says what of a scenario's services no process here does.
func unserved(spec *scenario.Spec) []string {
	var words []string
	instances := 0
	for i := range spec.Services {
		s := &spec.Services[i]
		instances += s.Instances
		if s.Publishes == nil {
			continue
		}
		if p := &spec.Producers[*s.Publishes]; p.Client != scenario.FranzGo {
			words = append(words, fmt.Sprintf("service %s publishes, which services do with franz-go here; add producers: [{name: %s, client: franz-go}]", s.Name, s.Name))
		} else if p.Config.Transactional {
			words = append(words, fmt.Sprintf("service %s publishes in transactions, which no service does here; leave them out", s.Name))
		}
	}
	if instances > mostInstances {
		words = append(words, fmt.Sprintf("its services have %d instances, and at most %d processes are started for them; divide instances and rates alike", instances, mostInstances))
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; len(g.Processing.Calls) > 0 && g.Client != scenario.FranzGo {
			words = append(words, fmt.Sprintf("group %s calls services, which members on franz-go alone do here; add client: franz-go", g.Name))
		}
	}
	return words
}

// Trouble is fault.Process's.
func (c *client) Trouble(t service.Trouble) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.plan.Trouble = t; c.gone {
		return nil
	}
	return c.process.Trouble(t)
}

// countPublished lets the records of an instance's next life go on behind those of its last.
func (c *client) countPublished() error {
	if c.plan.Role != journal.RoleService || len(c.lives) == 0 {
		return nil
	}
	last := journal.Follow(c.lives[len(c.lives)-1]) // it may have been killed before it had one
	entries, err := last.Next()
	for i := range entries {
		if entries[i].Kind == journal.Sent {
			c.plan.Published++
		}
	}
	return errors.Join(err, last.Close())
}
