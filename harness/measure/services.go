package measure

import (
	"errors"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/service"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxServiceInstances limits the total number of service instances, because each runs as a process
// alongside the brokers and clients.
const maxServiceInstances = 64

// socketDir is the subdirectory of a repetition's temporary directory that holds the services'
// sockets.
const socketDir = "sockets"

// unsupportedServiceReasons describes each service feature in the scenario that the harness cannot
// run.
func unsupportedServiceReasons(spec *scenario.Spec) (reasons reasonList) {
	instances := 0
	for i := range spec.Services {
		s := &spec.Services[i]
		instances += s.Instances
		if s.Publishes == nil {
			continue
		}
		if p := &spec.Producers[*s.Publishes]; p.Client != scenario.FranzGo {
			reasons.addf("service %s can publish only with franz-go; add producers: [{name: %s, client: franz-go}]",
				s.Name, s.Name)
		} else if p.Config.Transactional {
			reasons.addf("service %s publishes in transactions, which cannot be measured; remove the transactions",
				s.Name)
		}
	}
	if instances > maxServiceInstances {
		reasons.addf("its services have %d instances, but the limit is %d; "+
			"reduce instances and rates by the same factor",
			instances, maxServiceInstances)
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; len(g.Processing.Calls) > 0 && g.Client != scenario.FranzGo {
			reasons.addf("group %s calls services, which requires franz-go; add client: franz-go", g.Name)
		}
	}
	return reasons
}

// SetServiceFault applies an injected fault to a service instance. The fault stays in effect if the
// instance restarts. SetServiceFault implements fault.Process.
func (c *client) SetServiceFault(t service.Degradation) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.processConfig.Trouble = t
	if c.stopped {
		return nil
	}
	return c.process.SetServiceFault(t)
}

// updatePublishedRecordCount counts the records that a service instance published before its
// restart, so that the new process continues the record numbering.
func (c *client) updatePublishedRecordCount() error {
	if c.processConfig.Role != journal.RoleService || len(c.journalPaths) == 0 {
		return nil
	}
	// The tail reader tolerates a missing file, in case the process was killed before creating it.
	last := journal.NewTailReader(c.journalPaths[len(c.journalPaths)-1])
	entries, err := last.ReadNewEntries()
	for i := range entries {
		if entries[i].Kind == journal.RecordSent {
			c.processConfig.Published++
		}
	}
	return errors.Join(err, last.Close())
}
