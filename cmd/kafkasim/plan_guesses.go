package main

import (
	"errors"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/peak"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An existingCluster is the cluster of `plan --cluster`, with the inputs that rebuild it for other values
// of its guesses.
type existingCluster struct {
	*capacity.Cluster

	workload  *planWorkload
	catalogue *plan.Catalogue
	options   *planOptions
}

// textWith returns the scenario with another text in place of its file.
func (c *existingCluster) textWith(source []byte) scenarioText {
	text := c.workload.scenarioText
	text.source = source
	text.overrides = c.workload.overrides
	return text
}

// clusterOf returns the cluster of another version of the scenario.
func (c *existingCluster) clusterOf(spec *scenario.Spec) (*capacity.Cluster, error) {
	other, err := c.options.newCluster(spec)
	if err != nil {
		return nil, err
	}
	c.catalogue.ApplyPublishedLimits(other.BrokerCapacity, spec.Clusters[0].Brokers[0].Hardware)
	return other, nil
}

// checkGuessesToday finds the guesses that decide whether the cluster carries today's load.
func (c *existingCluster) checkGuessesToday() {
	calculate := func(files [][]byte) (bool, error) {
		spec, err := c.textWith(files[0]).parseWithOverrides()
		if err != nil {
			return false, err
		}
		other, err := c.clusterOf(spec)
		return err == nil && c.CarriesLoadAs(other), err
	}
	c.FindDecidingGuesses([][]byte{c.workload.fileSource}, c.workload.overrides, c.CarriesLoadAs(c.Cluster), calculate)
}

// checkGuessesAtPeak finds the guesses that decide whether a peak stays within the cluster's limits.
func (c *existingCluster) checkGuessesAtPeak(search *peak.Search) error {
	if len(c.Spec.Guesses) == 0 {
		return nil
	}
	holds, err := search.IsWithinLimits()
	if err != nil {
		return err
	}
	calculate := func(files [][]byte) (bool, error) {
		other := *search
		other.Parse = c.textWith(files[0]).parseWithOverrides
		return other.IsWithinLimits()
	}
	c.FindDecidingGuesses([][]byte{c.workload.fileSource}, c.workload.overrides, holds, calculate)
	return nil
}

// checkGuessesWithAddedLoad finds the guesses in both files that decide whether an added workload fits.
func (c *existingCluster) checkGuessesWithAddedLoad(
	added []byte,
	fits bool,
	parseBoth func(scenarioText, []byte) (*scenario.Spec, []scenario.Problem),
) {
	calculate := func(files [][]byte) (bool, error) {
		spec, problems := parseBoth(c.textWith(files[0]), files[1])
		if len(problems) > 0 {
			return false, errors.New(problems[0].Message)
		}
		combined, err := c.clusterOf(spec)
		return err == nil && combined.HasRoomForLoad(), err
	}
	c.FindDecidingGuesses([][]byte{c.workload.fileSource, added}, c.workload.overrides, fits, calculate)
}
