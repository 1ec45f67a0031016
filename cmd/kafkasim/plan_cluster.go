package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/internal/planning"
	"github.com/kafkasim/kafkasim/internal/regex"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/plan/peak"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// reportClusterCapacity implements `kafkasim plan --cluster`: it reports how much load the
// scenario's existing cluster can handle.
func (s *session) reportClusterCapacity(ctx context.Context, isFlagSet func(flag string) bool, o *planOptions) error {
	traffic, err := o.traffic.parse()
	if err != nil {
		return err
	}
	l, err := s.readPlanWorkload(o.existingClusterScenario, isFlagSet, o)
	if err != nil {
		return err
	}
	spec := l.spec
	if traffic != nil && spec.Traffic != nil {
		return usageError(errors.New("--traffic needs a scenario with today's traffic; remove its traffic key"))
	}
	cluster, err := o.newCluster(spec)
	if err != nil {
		return err
	}
	c := &spec.Clusters[0]
	if err := planning.CheckSameHardware(c); err != nil {
		return usageError(err)
	}
	catalogues, err := s.loadCatalogues(o, providerOf(spec))
	if err != nil {
		return err
	}
	if traffic != nil {
		catalogues = withOwnCatalogueFirst(catalogues, c.Brokers[0].Hardware, o)
	}
	catalogues[0].ApplyPublishedLimits(cluster.BrokerCapacity, c.Brokers[0].Hardware)
	out, err := s.createPlanOutputs(o)
	if err != nil {
		return err
	}
	cluster.ScenarioSource = l.scenarioText.source
	cluster.LoadAssumption = l.assumedLoadNote
	cluster.HasGuessedRates = l.hasGuessedRates
	cluster.HasAssumedGroups = l.hasAssumedGroups
	existing := &existingCluster{cluster, l, catalogues[0], o}
	if o.addedWorkloadPath != "" {
		return s.reportAddedWorkload(existing, out, o)
	}
	cluster.Bill = capacity.NewBill(catalogues[0], spec, cluster.PlanningRequest, cluster.BrokerCapacity.DiskSize)
	if cluster.Bill != nil && l.assumedLoadNote != "" {
		cluster.Bill.DropResizingAdvice("the traffic is only assumed")
	}
	if o.findsCeiling {
		return s.reportCeiling(ctx, l.scenarioText, cluster, out, o)
	}
	if traffic != nil {
		search := planning.NewPeakSearch(l.scenarioText.parseWithOverrides, cluster, catalogues, *traffic)
		if err := existing.checkGuessesAtPeak(search); err != nil {
			return err
		}
		return s.reportPeak(ctx, search,
			&capacity.PeakPage{Cluster: cluster, RunCommand: o.peakRunCommand(l.overrides)}, out, o)
	}
	search := planning.NewPeakSearch(
		l.scenarioText.parseWithOverrides,
		cluster,
		catalogues,
		scenario.Traffic{Factor: 1},
	)
	existing.checkGuessesToday()
	return s.reportTodaysCapacity(search, cluster, out, o)
}

// newCluster returns the cluster of a scenario with its load, but without its provider's limits.
func (o *planOptions) newCluster(spec *scenario.Spec) (*capacity.Cluster, error) {
	q, err := o.planRequestFromSpec(spec)
	if err != nil {
		return nil, usageError(err)
	}
	c := &spec.Clusters[0]
	q.Demand.SetZoneCountFromCluster(c)
	b := plan.CapacityOf(c.Brokers[0].Hardware)
	b.DiskSize = c.Brokers[0].Hardware.Disk
	if o.diskSize != "" {
		if b.DiskSize, err = parseDiskSize(o.diskSize); err != nil {
			return nil, err
		}
	}
	return &capacity.Cluster{Spec: spec, PlanningRequest: q, BrokerCapacity: &b}, nil
}

// reportTodaysCapacity writes the report on a cluster. Only its JSON needs the search for changes.
func (s *session) reportTodaysCapacity(
	search *peak.Search,
	cluster *capacity.Cluster,
	out map[string]*outputFile,
	o *planOptions,
) error {
	if o.jsonPath == "" {
		return s.writeCapacityReport(o, out, cluster.Report(), nil)
	}
	answer, err := search.Run()
	if err != nil {
		return err
	}
	report := cluster.Report()
	page := capacity.PeakPage{Cluster: cluster, Answer: answer, HardwareGuess: report.HardwareGuess}
	return s.writeCapacityReport(o, out, report, page.JSON())
}

// withOwnCatalogueFirst puts the provider that offers the hardware before those of --provider, which are then
// alternatives to it.
func withOwnCatalogueFirst(catalogues []*plan.Catalogue, h *scenario.Hardware, o *planOptions) []*plan.Catalogue {
	provider := plan.ProviderOf(h)
	if provider == "" || len(o.providers) == 0 {
		return catalogues
	}
	own := plan.ProviderCatalogue(provider)
	own.Discounts = catalogues[0].Discounts
	return slices.Insert(slices.DeleteFunc(catalogues, func(c *plan.Catalogue) bool { return c.Provider == provider }),
		0, own)
}

var kubernetesSuffixPattern = regex.Lazy(`([MGT]i)$`)

func parseDiskSize(text string) (unit.Bytes, error) {
	kubernetesSuffix := kubernetesSuffixPattern() // Manifests write 2Ti for 2 TiB.
	size, err := quantity.ParseSize(kubernetesSuffix.ReplaceAllString(text, "${1}B"))
	if err != nil || size <= 0 {
		return 0, usageError(fmt.Errorf("--disk %s is not valid; use a size such as 2TB", text))
	}
	return size, nil
}
