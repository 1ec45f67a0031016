package plan

import (
	"cmp"

	"github.com/kafkasim/kafkasim/internal/plan/peak"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An ExistingCluster is the cluster of `plan --cluster`, with the inputs that rebuild it for other values of its
// guesses.
type ExistingCluster struct {
	*planpage.Cluster

	workload   *Workload
	catalogues []*sizing.Catalogue // the first is that of the cluster
}

// NewExistingCluster returns the cluster of a workload. The first catalogue is that of the cluster.
func NewExistingCluster(w *Workload, catalogues []*sizing.Catalogue) (*ExistingCluster, error) {
	c := &ExistingCluster{workload: w, catalogues: catalogues}
	cluster, err := c.clusterOf(w.Spec)
	if err = cmp.Or(err, CheckSameHardware(&w.Spec.Clusters[0])); err != nil {
		return nil, err
	}

	cluster.ScenarioSource = w.Source.Text
	cluster.LoadAssumption = w.assumedLoadNote
	cluster.HasGuessedRates = w.hasGuessedRates
	cluster.HasAssumedGroups = w.hasAssumedGroups
	c.Cluster = cluster
	return c, nil
}

// AddBill prices the cluster.
func (c *ExistingCluster) AddBill() {
	c.Bill = planpage.NewBill(c.catalogues[0], c.Spec, c.PlanningRequest, c.BrokerCapacity.DiskSize)
	if c.Bill != nil && c.LoadAssumption != "" {
		c.Bill.DropResizingAdvice(assumedTraffic)
	}
}

// clusterOf returns the cluster of a version of the scenario, with its load and its provider's limits.
func (c *ExistingCluster) clusterOf(spec *scenario.Spec) (*planpage.Cluster, error) {
	f := c.workload.flags
	q, err := f.requestForCluster(spec)
	if err != nil {
		return nil, err
	}

	hardware := spec.Clusters[0].Brokers[0].Hardware
	b := sizing.CapacityOf(hardware)
	b.DiskSize = hardware.Disk
	if f.DiskSize != "" {
		if b.DiskSize, err = parseDiskSize(f.DiskSize); err != nil {
			return nil, err
		}
	}
	c.catalogues[0].ApplyPublishedLimits(&b, hardware)
	return &planpage.Cluster{Spec: spec, PlanningRequest: q, BrokerCapacity: &b}, nil
}

// sourceWith returns the scenario with another text in place of its file.
func (c *ExistingCluster) sourceWith(text []byte) Source {
	source := c.workload.Source
	source.Text = text
	source.Overrides = c.workload.Overrides
	return source
}

// SearchToday finds the guesses that decide whether the cluster carries today's load. It returns the search for changes
// at that load.
func (c *ExistingCluster) SearchToday() *peak.Search {
	w := c.workload
	search := c.newPeakSearch(scenario.Traffic{Factor: 1})
	calculate := func(files [][]byte) (bool, error) {
		spec, err := c.sourceWith(files[0]).ParseWith()
		if err != nil {
			return false, err
		}
		other, err := c.clusterOf(spec)
		return err == nil && c.CarriesLoadAs(other), err
	}
	c.FindDecidingGuesses([][]byte{w.fileText}, w.Overrides, c.CarriesLoadAs(c.Cluster), calculate)
	return search
}

// SearchAtPeak finds the guesses that decide whether a peak stays within the cluster's limits. It returns the search
// for changes at that peak.
func (c *ExistingCluster) SearchAtPeak(traffic scenario.Traffic) (*peak.Search, error) {
	w := c.workload
	search := c.newPeakSearch(traffic)
	if len(c.Spec.Guesses) == 0 {
		return search, nil
	}

	holds, err := search.IsWithinLimits()
	if err != nil {
		return nil, err
	}
	calculate := func(files [][]byte) (bool, error) {
		other := *search
		other.Parse = c.sourceWith(files[0]).ParseWith
		return other.IsWithinLimits()
	}
	c.FindDecidingGuesses([][]byte{w.fileText}, w.Overrides, holds, calculate)
	return search, nil
}

// WithAddedLoad returns the cluster with the workload of another file, and finds the guesses in both files that decide
// whether it fits. parserWith returns the function that parses the scenario together with a version of that file.
func (c *ExistingCluster) WithAddedLoad(added []byte, parserWith func([]byte) ParseFunc) (*planpage.Cluster, error) {
	combine := func(source Source, added []byte) (*planpage.Cluster, error) {
		source.Parse = parserWith(added)
		spec, err := source.ParseWith()
		if err != nil {
			return nil, err
		}
		return c.clusterOf(spec)
	}

	w := c.workload
	combined, err := combine(w.Source, added)
	if err != nil {
		return nil, err
	}
	calculate := func(files [][]byte) (bool, error) {
		other, err := combine(c.sourceWith(files[0]), files[1])
		return err == nil && other.HasRoomForLoad(), err
	}
	c.FindDecidingGuesses([][]byte{w.fileText, added}, w.Overrides, combined.HasRoomForLoad(), calculate)
	return combined, nil
}
