package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/reports/compare/tenants"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// compareTenants runs a scenario without its quotas, with them, and each of its tenants alone.
func (s *session) compareTenants(ctx context.Context, names []string, o *compareOptions) error {
	scenario, spec, err := s.sharedCluster(names, o)
	if err != nil {
		return err
	}
	all := spec.Tenants()
	if n := len(all); n < 2 || n > mostVaried {
		return usage(fmt.Errorf("--tenants: %s has %d, and 2 to %d are compared; a tenant is topics with all who write and read them", spec.Name, n, mostVaried))
	}
	plane, err := models.ChoosePlane(spec, o.plane) // the same for all: a day does not count what waits for machines
	if err != nil {
		return &codedError{exitInvalid, err}
	}
	if o.plane = plane; plane == "years" {
		return usage(errors.New("--tenants compares minutes or days; give the scenario a shorter duration"))
	}
	runs, notes := ways(scenario, spec, all)
	if plane == "flow" {
		notes = append(notes, "A day does not count what waits for an overloaded broker; simulate the minutes around a burst with --plane batch.")
	}
	out, err := s.claimForms(o)
	if err = errors.Join(err, o.day.page.claim(s)); err != nil {
		return err
	}
	for i := range runs {
		side := side{spec: runs[i].Spec, progress: fmt.Sprintf("%s (%d of %d)", runs[i].Way, i+1, len(runs))}
		if err := s.runSide(ctx, &side, o); err != nil {
			return err
		}
		runs[i].Set = side.Set
		for _, b := range side.spec.Clusters[0].Brokers {
			runs[i].Price += plan.Monthly(b.Hardware.PricePerHour)
		}
	}
	t := tenants.Of(all, runs, notes)
	return errors.Join(
		o.day.page.write(s, o.quiet, func(w io.Writer) error { return render.TenantsHTML(w, t) }),
		s.writeForms(o, out, forms{
			json:     t.WriteJSON,
			markdown: func(w io.Writer) error { return render.TenantsMarkdown(w, t) },
			table:    func(w io.Writer, o render.TerminalOptions) error { return render.Tenants(w, t, o) },
		}),
	)
}

// sharedCluster reads the scenario whose tenants are compared.
func (s *session) sharedCluster(names []string, o *compareOptions) (text, *scenario.Spec, error) {
	switch {
	case len(names) > 1:
		return text{}, nil, usage(fmt.Errorf("unexpected argument %s: --tenants takes the place of B", names[1]))
	case len(o.vary)+len(o.day.with)+len(o.metrics)+len(o.setA)+len(o.setB) > 0 || o.gate != "" || o.day.starts != "" || o.years != 0:
		return text{}, nil, usage(errors.New("--tenants does not go with --vary, --with, --starts, --years, --metric, --fail-on-regression, --set-a and --set-b"))
	}
	if err := o.checkVaried(names); err != nil {
		return text{}, nil, err
	}
	texts, err := s.texts(names, o.changes())
	if err != nil {
		return text{}, nil, err
	}
	specs, err := s.parseAll(texts, text.parse)
	switch {
	case err != nil:
		return text{}, nil, err
	case len(specs[0].Clusters) != 1 || len(specs[0].Services) > 0:
		return text{}, nil, usage(errors.New("--tenants takes a scenario of one cluster that they share, without services"))
	}
	return texts[0], specs[0], nil
}

// ways are the clusters to run, and what there is to know of them.
func ways(scenario text, spec *scenario.Spec, all []scenario.Tenant) (runs []tenants.Run, notes []string) {
	runs = []tenants.Run{{Way: tenants.Shared, Spec: spec.WithoutQuotas()}}
	notes = []string{"An island has the same machines and faults, and as many brokers as its tenant's peak takes with one of them lost."}
	if spec.HasQuotas() {
		runs = append(runs, tenants.Run{Way: tenants.Quotas, Spec: spec})
	} else {
		notes = append(notes, "The scenario has no quotas; --set producers."+spec.Producers[0].Name+".config.producer_byte_rate=10MB/s gives a producer one.")
	}
	for k := range all {
		alone, err := island(scenario, spec, &all[k])
		if err != nil {
			alone = spec.Alone(&all[k])
			notes = append(notes, fmt.Sprintf("The island of %s is as large as the shared cluster: %v.", all[k].Name, err))
		}
		runs = append(runs, tenants.Run{Way: tenants.Islands, Alone: k, Spec: alone})
	}
	return runs, notes
}

// island is a tenant on as many brokers as it needs by the arithmetic of plan.
func island(scenarioText text, spec *scenario.Spec, t *scenario.Tenant) (*scenario.Spec, error) {
	o, c := usualPlan(), &spec.Clusters[0]
	o.survive = "broker"
	q, err := o.questionOf(spec.Alone(t))
	if err != nil {
		return nil, err
	}
	q.Demand.Within(c)
	machine, replicas := c.Brokers[0].Hardware, 0
	for _, i := range t.Topics {
		replicas += spec.Topics[i].Partitions * spec.Topics[i].ReplicationFactor
	}
	b, fewest := plan.Of(machine), max(q.Demand.Fewest, min(len(c.Founders()), c.Config.OffsetsReplicationFactor))
	n := q.Demand.Enough(&b, fewest, max(fewest, replicas))
	if n == 0 {
		return nil, errors.New("it has too few partitions for as many brokers as its peak takes")
	}
	if n == len(c.Founders()) {
		return spec.Alone(t), nil
	}
	scenarioText.changes = append(slices.Clip(scenarioText.changes), scenario.Override{Path: "cluster.brokers", Value: strconv.Itoa(n)})
	resized, problems := scenarioText.parse()
	if len(problems) > 0 {
		return nil, fmt.Errorf("with %d brokers, %s", n, problems[0].Message)
	}
	if machine.NetworkShared || slices.ContainsFunc(slices.Concat(c.Brokers, resized.Clusters[0].Brokers), func(x scenario.Broker) bool { return *x.Hardware != *machine }) {
		return nil, errors.New("its brokers do not each have a machine of the cluster's hardware")
	}
	return resized.Alone(t), nil
}
