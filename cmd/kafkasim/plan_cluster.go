package main

import (
	"errors"
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// carried says what the cluster of a scenario carries: the reverse of a plan.
func (s *session) carried(given func(flag string) bool, o *planOptions) error {
	l, err := s.loadFrom(o.cluster, given, o)
	if err != nil {
		return err
	}
	spec := l.spec
	q, err := o.questionOf(spec)
	if err != nil {
		return usage(err)
	}
	c := &spec.Clusters[0]
	q.Demand.Within(c)
	b := plan.Of(c.Brokers[0].Hardware)
	b.Space = c.Brokers[0].Hardware.Disk
	if o.disk != "" {
		if b.Space, err = quantity.ParseSize(o.disk); err != nil || b.Space <= 0 {
			return usage(fmt.Errorf("--disk %s: write a size such as 2TB", o.disk))
		}
	}
	if err := checkSameHardware(c); err != nil {
		return usage(err)
	}
	json, err := s.files.create(o.json)
	if err != nil {
		return err
	}
	if err := o.page.claim(s); err != nil {
		return err
	}
	cluster := &capacity.Cluster{Spec: spec, Question: q, Broker: &b, Source: l.file.source, LoadAssumption: l.assumed}
	if o.add != "" {
		return s.fits(l.file, cluster, json, o)
	}
	return s.writeClusterReport(cluster.Report(), json, o)
}

// writeClusterReport writes a report in every format that the flags request.
func (s *session) writeClusterReport(r *capacity.ClusterReport, json *file, o *planOptions) error {
	return errors.Join(s.answerAsText(o, r.Text(s.width())), s.answerAsJSON(o, json, r.JSON()),
		o.page.write(s, o.quiet, func(w io.Writer) error { return r.WriteHTML(w, version) }))
}

// checkSameHardware returns an error if the brokers of a cluster differ in their hardware.
func checkSameHardware(c *scenario.Cluster) error {
	for i := range c.Brokers {
		if *c.Brokers[i].Hardware != *c.Brokers[0].Hardware {
			return errors.New("plan needs the same hardware for all brokers; use `kafkasim run` for a mixed cluster")
		}
	}
	return nil
}
