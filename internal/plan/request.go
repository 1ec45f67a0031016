package plan

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// setWorkload sets the load and the objectives of a request to those of a scenario. A localRetention
// of 0 keeps the scenario's.
func setWorkload(q *sizing.Request, spec *scenario.Spec, localRetention time.Duration) error {
	if err := q.Demand.SetLoadFromScenario(spec); err != nil {
		return fmt.Errorf("%s: %w", spec.Name, err)
	}
	if q.Demand.ReplicationFactor < 2 { // Plan for no failures, because data with a single replica cannot survive any.
		q.Demand.ToleratedFailure = sizing.Healthy
	}
	q.Demand.ApplyObjectives(spec.Objectives)
	if localRetention > 0 {
		q.Demand.SetLocalRetention(localRetention)
	}
	q.UncompressedShare = sizing.UncompressedShare(spec)
	return nil
}

// parseObjectives parses the --objective values by embedding them in a minimal scenario. That
// scenario has the same topic, producer and group names as the one that `kafkasim plan` generates.
// Objectives can therefore refer to those names.
func parseObjectives(list []string, groups int) ([]scenario.Objective, error) {
	if len(list) == 0 {
		return nil, nil
	}

	source := "scenario: planned\nduration: 24 h\ncluster: {brokers: 3}\ntopics: [{name: events, partitions: 1, " +
		"replication_factor: 3}]\n" +
		"producers: [{name: apps, topic: events, rate: 1/s, record_size: 1 KiB}]\n"
	if groups > 0 {
		source += fmt.Sprintf(
			"consumers: [{group: readers-*, count: %d, topics: [events], members: 1, processing: {time: 1 ms}}]\n",
			groups,
		)
	}

	spec, problems := parse.Scenario("", []byte(source+sizing.ObjectivesYAML(list)), parse.Options{})
	if len(problems) > 0 {
		errs := make([]error, len(problems))
		for i := range problems {
			errs[i] = errors.New(problems[i].MessageWithoutKey())
		}
		return nil, errors.Join(errs...)
	}
	return spec.Objectives, nil
}

// FilterInstanceTypes keeps the instance types that match --machines, and the catalogues that have any.
func FilterInstanceTypes(catalogues []*sizing.Catalogue, glob string) ([]*sizing.Catalogue, error) {
	if _, err := path.Match(glob, ""); err != nil {
		return nil, fmt.Errorf("--machines %s: %w", glob, err)
	}

	var names []string
	for _, c := range catalogues {
		c.Machines = slices.DeleteFunc(c.Machines, func(m sizing.InstanceType) bool {
			names = append(names, m.Name)
			matches, _ := path.Match(glob, m.Name)
			matchesBase, _ := path.Match(glob, sizing.BaseTypeName(m.Name))
			return !matches && !matchesBase
		})
	}

	catalogues = slices.DeleteFunc(catalogues, func(c *sizing.Catalogue) bool { return len(c.Machines) == 0 })
	if len(catalogues) == 0 {
		return nil, fmt.Errorf("--machines %s matches no instance type; choose from %s",
			glob, strings.Join(names, ", "))
	}
	return catalogues, nil
}

// CheckSameHardware returns an error if the brokers of a cluster differ in their hardware.
func CheckSameHardware(c *scenario.Cluster) error {
	for i := range c.Brokers {
		if *c.Brokers[i].Hardware != *c.Brokers[0].Hardware {
			return errors.New("plan needs the same hardware for all brokers; use `kafkasim run` for a mixed cluster")
		}
	}
	return nil
}

// WithOwnCatalogueFirst puts the provider that offers the hardware before those of --provider, which are then
// alternatives to it.
func WithOwnCatalogueFirst(catalogues []*sizing.Catalogue, h *scenario.Hardware) []*sizing.Catalogue {
	provider := sizing.ProviderOf(h)
	if provider == "" {
		return catalogues
	}
	own := sizing.ProviderCatalogue(provider)
	own.Discounts = catalogues[0].Discounts
	return slices.Insert(
		slices.DeleteFunc(catalogues, func(c *sizing.Catalogue) bool { return c.Provider == provider }),
		0,
		own,
	)
}
