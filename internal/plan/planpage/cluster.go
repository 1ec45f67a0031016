package planpage

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Cluster is the existing cluster of a scenario, with the load on it.
type Cluster struct {
	Spec            *scenario.Spec
	PlanningRequest *sizing.Request        // the load that Spec puts on the cluster
	BrokerCapacity  *sizing.BrokerCapacity // the capacity of each broker
	ScenarioSource  []byte                 // YAML text from which Spec was parsed
	// sentence on what was assumed when the load was derived from the scenario; may be empty
	LoadAssumption string
	Bill           *Bill // nil if the cluster cannot be priced
	// HasAssumedGroups is set if --groups replaced the scenario's consumers, whose size and speed are then unknown.
	HasAssumedGroups bool
	// HasGuessedRates is set if LoadAssumption is about guesses that FindDecidingGuesses varies.
	HasGuessedRates bool

	decidingGuesses []string           // sentences; set by FindDecidingGuesses
	assessment      *sizing.Assessment // set by assess
	allLimits       []sizing.Limit     // set by assess; includes the limits of placeholders
}

func (c *Cluster) brokerCount() int { return len(c.Spec.Clusters[0].Brokers) }

func (c *Cluster) hardware() *scenario.Hardware { return c.Spec.Clusters[0].Brokers[0].Hardware }

// LimitsOf returns the limits of a changed version of the cluster for a peak of the given duration, or for
// ever if it is 0.
func (c *Cluster) LimitsOf(spec *scenario.Spec, b *sizing.BrokerCapacity, peak time.Duration) []sizing.Limit {
	return c.withoutGuessedClients(sizing.FindLimits(spec, b, peak))
}

// CarriesLoadAs reports whether a changed version of the cluster carries its load, also during the failure
// that it must survive.
func (c *Cluster) CarriesLoadAs(changed *Cluster) bool {
	u := changed.tightestUsage()
	limits := c.withoutGuessedClients(slices.Clone(changed.allLimits))
	return limits[0].Traffic >= 1 && !isOverloadedByFailure(&u)
}

// withoutGuessedClients removes the limits of consumers and producers that are only placeholders.
func (c *Cluster) withoutGuessedClients(limits []sizing.Limit) []sizing.Limit {
	hasGuessedGroup := c.HasAssumedGroups || HasGuessedConsumers(c.Spec)
	return slices.DeleteFunc(limits, func(l sizing.Limit) bool {
		return (hasGuessedGroup && l.Group != "") || (c.LoadAssumption != "" && l.Kind == sizing.ClientConnections) ||
			c.isOfPlaceholderInstance(l)
	})
}

// isOfPlaceholderInstance reports whether a limit is the connections of an imported producer that still has guesses
// and the default of one instance. Importers cannot count a producer's instances.
func (c *Cluster) isOfPlaceholderInstance(l sizing.Limit) bool {
	prefix := "producers." + l.Producer + "."
	return l.Kind == sizing.ClientConnections &&
		slices.ContainsFunc(c.Spec.Producers, func(p scenario.Producer) bool {
			return p.Name == l.Producer && p.Instances == 1
		}) &&
		slices.ContainsFunc(c.Spec.Guesses, func(g scenario.Guess) bool {
			return strings.HasPrefix(g.Path, prefix)
		})
}

// assess returns the limits and the headroom of the cluster. If the cluster is too small, it also removes
// the advice to resize it from the bill, which would contradict the fix.
func (c *Cluster) assess() *sizing.Assessment {
	if c.assessment == nil {
		c.assessment = sizing.Assess(c.Spec, &c.PlanningRequest.Demand, c.BrokerCapacity)
		c.allLimits = slices.Clone(c.assessment.Limits)
		c.assessment.Limits = c.withoutGuessedClients(c.assessment.Limits)
		if c.Bill != nil && c.Bill.advisesResizing() &&
			(c.assessment.Limits[0].Traffic < 1 || isOverloadedByFailure(new(c.tightestUsage()))) {
			c.Bill.DropResizingAdvice("the cluster cannot carry its load")
		}
	}
	return c.assessment
}

// JSON returns the capacity of the cluster in the form that is encoded as JSON.
func (c *Cluster) JSON() ClusterJSON {
	j := c.capacityJSON()
	j.InputWarnings = inputWarnings(c.Spec, c.LoadAssumption)
	cleaner := compaction.SteadyDemand(c.Spec, 0)
	j.CleanerUtilization = cleaner.Utilization()
	// Clients add connections as their load grows, so theirs count only if overloaded.
	for _, l := range c.Spec.ConnectionLoads() {
		if l.IsSlow() && (l.IsReplication() || l.Utilization() > 1) {
			j.SocketUtilization = max(j.SocketUtilization, l.Utilization())
		}
	}
	if c.Bill != nil {
		j.Bill = c.Bill.json()
	}
	return j
}

// Report describes how much load the cluster can sustain, which resource runs out first, and how
// much additional brokers help.
func (c *Cluster) Report() *Report {
	d := &c.PlanningRequest.Demand
	usages := c.assess().Usages
	a := &Answer{}
	c.setVerdict(a)
	c.explainSharedMachine(a, c.Spec, usages)
	c.withholdGuessedAnswer(a)
	if c.Bill != nil {
		a.Details += " The cluster costs " + c.Bill.formatTotal() + " per month."
	}
	r := c.newReport(a)
	if c.Bill != nil {
		r.AddSections(c.Bill.sections()...)
	}
	r.Chart = utilizationChart(d.ToleratedFailure, chartColumn{"used", usages}).Figure
	utilization := utilizationSection("Utilization at peak load", usages)
	utilization.AddNotef(
		"The table is for an average broker at sustained rates. `kafkasim run` reports the busiest broker, " +
			"and counts burst capacity.",
	)
	r.AddSections(
		c.limitsSection("Limits"), utilization, c.burstSection(), c.moreBrokersSection(), c.diskSection(),
		compressionSection(c.Spec), c.recoverySection(usages),
		uploadsSection(c.Spec), compactionSection(c.Spec),
	)
	r.AddScenario(string(c.ScenarioSource))
	return r
}

// newReport returns a report on the cluster with its key figures, but without sections.
func (c *Cluster) newReport(a *Answer) *Report {
	r := newReport("Capacity of "+c.Spec.Name, a, inputWarnings(c.Spec, c.LoadAssumption))
	if c.Bill != nil {
		r.AddKeyFigure(
			"Cost per month",
			c.Bill.formatTotal(),
			describeBrokers(c.brokerCount(), c.Bill.today.Machine.Name),
		)
	} else {
		r.AddKeyFigure("Brokers", strconv.Itoa(c.brokerCount()), c.hardware().Name)
	}
	first := &c.assess().Limits[0]
	r.AddKeyFigure("Peak load", formatLoad(c.PlanningRequest.Demand.PeakIngress, 1), "")
	r.AddKeyFigure("Capacity", c.formatCapacityAt(first), "without headroom")
	r.AddKeyFigure("Bottleneck", format.WholePercent(first.Used)+" used", first.Name)
	return r
}

// moreBrokersSection returns the capacity with one more broker per zone, and with two more. A single
// new broker is no option, because rack awareness keeps the replicas of the other zones where they are.
func (c *Cluster) moreBrokersSection() render.Section {
	d := &c.PlanningRequest.Demand
	b := c.BrokerCapacity
	n := c.brokerCount()
	if b.IsShared(c.tightestUsage().Resource) {
		return render.Section{}
	}
	s := render.NewSection("With more brokers")
	headers := []string{"", "capacity", "gain", "lasts", "reassignment", "throttle"}
	if b.HasManagedStorage { // Omit the reassignment, because the brokers have no data to move.
		headers = headers[:4]
	}
	s.AddRows(headers)
	hasNamedLimit := false
	current := c.assess().Limits[0].Traffic
	isStalled := false
	for _, added := range []int{max(1, d.Zones), 2 * max(1, d.Zones)} {
		first := &c.withoutGuessedClients(c.assess().LimitsWithBrokers(n + added))[0]
		factor := first.Traffic
		gain := format.Missing
		lasts := format.Missing
		duration := format.Missing
		throttle := format.Missing
		if current > 0 { // The factor is 0 if the disks cannot even hold the active log segments.
			gain = fmt.Sprintf("%+.0f %%", 100*(factor/current-1))
		}
		if factor > 1 {
			lasts = formatTimeToGrow(factor, c.PlanningRequest.MonthlyGrowth)
		}
		if m := d.EstimateScaleOut(b, n, added); m.Duration != scenario.Forever {
			duration = format.RoundedDuration(m.Duration)
			throttle = formatThrottle(m)
		} else {
			isStalled = true
		}
		cells := []string{
			format.Count(n+added, "broker"), formatLoad(d.PeakIngress, factor), gain, lasts, duration, throttle,
		}
		s.AddRows(cells[:len(headers)])
		if !hasNamedLimit && (first.IsOfClient() || first.Topic != "") {
			hasNamedLimit = true
			s.AddNotef("With %s, the capacity is limited by %s.", format.Count(n+added, "broker"), first.Name)
		}
	}
	if b.HasManagedStorage {
		return s
	}
	if isStalled {
		s.AddNotef("Peak traffic leaves no bandwidth for a reassignment.")
	}
	addBrokerReplacementNote(&s, d.EstimateBrokerReplacement(b, n), d)
	if !isStalled && d.MaxRereplicationTime > 0 && d.ToleratedFailure != sizing.Healthy {
		s.AddNotef(
			"These throttles include live replica traffic and use all spare bandwidth. "+
				"The utilization table instead spreads re-replication over %s.",
			format.RoundedDuration(d.MaxRereplicationTime),
		)
	}
	return s
}

// burstSection lists the resources whose peak load exceeds their sustained rate.
func (c *Cluster) burstSection() render.Section {
	s := render.NewSection("Burst credits")
	for _, x := range c.PlanningRequest.Demand.BurstLimits(c.hardware(), c.brokerCount()) {
		if x.BurstDuration == 0 {
			s.AddNotef("At peak load, %s exceeds even its burst rate.", x.Resource.Label())
			continue
		}
		s.AddNotef("At peak load, %s runs out of burst credits after %s and drops to %s.",
			x.Resource.Label(), format.RoundedDuration(x.BurstDuration), formatLoad(x.SustainedRate, 1))
	}
	return s
}

func (c *Cluster) diskSection() render.Section {
	d := &c.PlanningRequest.Demand
	n := c.brokerCount()
	s := render.NewSection("Disk space")
	if c.BrokerCapacity.HasManagedStorage {
		return s
	}
	s.AddNotef(
		"Each broker stores %s and needs a disk of %s%s. The disk also has room for one open log segment per "+
			"replica, and 20 %% stays free.",
		format.DiskSize(float64(d.RetainedBytes)*d.ReplicationFactor/float64(n)),
		format.DiskSize(c.assess().RequiredDiskSize), describeRoomForLostBroker(d, c.BrokerCapacity, n),
	)
	size := cmp.Or(float64(c.BrokerCapacity.DiskSize), c.assess().RequiredDiskSize)
	if d.TieredBytes > 0 {
		s.AddNotef("At peak load, a disk of %s is full after an object store outage of %s.",
			format.DiskSize(size), format.RoundedDuration(d.LongestObjectStoreOutage(n, size)))
	}
	return s
}

// recoverySection gives the load above which recovery is too slow, if that is below the capacity.
func (c *Cluster) recoverySection(usages []sizing.ResourceUsage) render.Section {
	s := render.NewDetailSection("Recovery time")
	if first := sizing.FirstToReachLimit(usages); first.State.IsRecovery() {
		s.AddNotef("Above %s, %s takes longer than its target.",
			formatLoad(c.PlanningRequest.Demand.PeakIngress, first.SafeGrowthFactor()), first.State.Label())
	}
	return s
}

func compactionSection(spec *scenario.Spec) (s render.Section) {
	d := compaction.SteadyDemand(spec, 0)
	if d.Passes == 0 {
		return s
	}
	s = render.NewSection("Compaction")
	s.AddNotef("The mean load needs %s of the log cleaner's capacity. On each broker, it reads %s and writes %s.",
		format.WholePercent(d.Utilization()), formatLoad(unit.ByteRate(d.ReadBytes), 1),
		formatLoad(unit.ByteRate(d.WrittenBytes), 1))
	limit := compaction.Limits(spec, 0)[0]
	if d.Utilization() > 1 {
		s.AddNotef("It cannot keep up, because %s. %s", limit.Reason, format.Sentence(limit.Fix))
	}
	return s
}

func uploadsSection(spec *scenario.Spec) (s render.Section) {
	d := tiered.SteadyUploads(spec, 0)
	if d.BytesPerSecond == 0 {
		return s
	}
	limit, setting := d.BrokerLimit()
	s = render.NewSection("Tiered storage")
	s.AddNotef("Each broker uploads %s on average, and can upload %s (%s).",
		formatLoad(unit.ByteRate(d.BytesPerSecond), 1), formatLoad(unit.ByteRate(limit), 1), setting)
	s.AddNotes(lists.Map(diag.Texts(tiered.QuotaWarnings(spec)), format.Sentence)...)
	if reason, _ := d.Overload(); reason != "" {
		s.AddNotef("The disks fill up even without a failure, because %s.", reason)
	}
	return s
}
