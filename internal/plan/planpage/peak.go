package planpage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/plan/peak"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// The number of limits that the page explains: at least the first few, and more if the traffic exceeds them.
const minShownLimits, maxShownLimits = 3, 6

// estimateError is the share by which an estimated limit can be too high (models/sizing/README.md).
const estimateError = 0.3

// A PeakPage answers whether an existing cluster holds at a multiple of today's traffic.
type PeakPage struct {
	*Cluster
	Answer *peak.Answer
	// RunCommand simulates today's cluster at that traffic. The page appends the overrides of each change.
	RunCommand string
	// NotSimulatedReason is a clause on why simulations are missing; empty if none are, or if none were requested.
	NotSimulatedReason string
	// HardwareGuess is that of the report on today's capacity, if the page supplies its JSON. It may be nil.
	HardwareGuess *result.HardwareGuess
}

// Verdict returns Pass if the cluster holds and Fail if it does not. It returns Inconclusive if a guess decides the
// answer, or if a simulation that should confirm a pass is missing.
func (p *PeakPage) Verdict() result.Verdict {
	switch {
	case len(p.uncertainties()) > 0:
		return result.Inconclusive
	case !p.Answer.Holds:
		return result.Fail
	}
	return result.Pass
}

// uncertainties returns a sentence on each reason why the answer could be wrong.
func (p *PeakPage) uncertainties() []string {
	a := p.Answer
	sentences := append([]string{}, p.guessesThatDecide()...)
	if p.HardwareGuess != nil || p.exhaustedDefaultResource() != "" {
		sentences = append(sentences, "The traffic exceeds a limit of hardware that the scenario does not specify.")
	}
	if !a.Holds {
		return sentences
	}
	sentences = append(sentences, slices.Concat(p.describeUncheckedLimits(), p.describeMissingData())...)
	if a.Today.Trial == nil && p.NotSimulatedReason != "" {
		sentences = append(sentences, "The peak was not simulated, because "+p.NotSimulatedReason+".")
	}
	return sentences
}

func (p *PeakPage) describeUncheckedLimits() (sentences []string) {
	if p.hasUnknownDiskSize() {
		sentences = append(sentences, unknownDiskSizeNote)
	}
	if mean, recommended := p.Answer.Today.ReplicasPerBroker(); mean > recommended {
		sentences = append(sentences, describeExcessReplicas(mean, recommended))
	}
	return sentences
}

// describeMissingData returns sentences on the guessed inputs, and on what neither a limit nor a
// simulation has decided.
func (p *PeakPage) describeMissingData() (sentences []string) {
	if guessed := p.guessedInputs(); len(guessed) > 0 {
		sentences = append(sentences, "The answer depends on a guess of "+format.List(guessed)+".")
	}
	if t := p.Answer.Today.Trial; t != nil {
		return append(sentences, describeUnsettled(t.Results.Objectives)...)
	}

	unchecked := objectivesWithoutLimit(p.Answer.Today.Spec)
	if len(unchecked) == 0 && p.Answer.Today.Spec.HasAutoscaler() && p.Answer.Traffic.Factor > 1 {
		unchecked = []string{"that the autoscalers follow the higher traffic"}
	}
	if len(unchecked) > 0 {
		sentences = append(sentences, "Only a simulation can check "+format.List(unchecked)+".")
	}

	for _, l := range p.Answer.Today.Limits {
		if l.IsEstimate && p.Answer.Traffic.Factor > (1-estimateError)*l.Traffic {
			return append(
				sentences, fmt.Sprintf(
					"The traffic is within %s of the estimated limit of %s, so confirm it by simulation.",
					format.WholePercent(estimateError), l.Name,
				),
			)
		}
	}
	return sentences
}

// objectivesWithoutLimit returns the objectives that a cluster can miss although the traffic is below all its limits.
func objectivesWithoutLimit(spec *scenario.Spec) (expressions []string) {
	const minSeconds = 30 // A healthy cluster that keeps up stalls and lags by far less.
	isHealthy := len(spec.Faults) == 0
	for i := range spec.Objectives {
		o := &spec.Objectives[i]
		isCovered := false
		isUpperBound := o.Op.IsUpperLimit() &&
			o.Aggregate != scenario.AggregateProbability
		switch name, _ := result.SplitMetricName(o.Metric); name {
		case metricname.DiskUsed:
			isCovered = isUpperBound && o.Metric == name // See sizing.MaxDiskUsage.
		case metricname.LagTime:
			// The limit of an autoscaled group is that of its largest size, which it may reach too late.
			isCovered = isHealthy && isUpperBound && o.Value >= minSeconds && !spec.HasAutoscaler()
		case metricname.ProduceStall:
			isCovered = isHealthy && isUpperBound && o.Value >= minSeconds
		case metricname.RecordsLostAcked:
			isCovered = isHealthy
		}
		if !isCovered || !scenario.IsOfOwnRuns(o.Metric) {
			expressions = append(expressions, o.Expression)
		}
	}
	return expressions
}

// guessesThatDecide returns the sentences on deciding guesses. They concern the limits, so there are none if
// the cluster fails its simulation within them.
func (p *PeakPage) guessesThatDecide() []string {
	if !p.Answer.Holds && p.Answer.Today.Trial != nil {
		return nil
	}
	return p.decidingGuesses
}

// exhaustedDefaultResource returns a resource that the traffic exhausts and for which the scenario names no
// hardware, or "".
func (p *PeakPage) exhaustedDefaultResource() string {
	for _, l := range p.Answer.Today.Limits {
		resource := l.Resource.HardwareName()
		if l.Kind == sizing.BrokerResource && l.Traffic < p.Answer.Traffic.Factor &&
			p.Spec.Clusters[0].Brokers[0].Omitted.Has(resource) {
			return resource
		}
	}
	return ""
}

// guessedInputs names the unknown inputs that could turn a yes into a no at a value that cannot be calculated.
func (p *PeakPage) guessedInputs() (names []string) {
	needsSimulation := len(objectivesWithoutLimit(p.Spec)) > 0
	if p.LoadAssumption != "" && (!p.HasGuessedRates || needsSimulation) {
		names = append(names, "today's traffic")
	}
	if hasGuessedTopicRates(p.Spec) {
		names = append(names, "the traffic of each topic")
	}
	names = append(names, nameGuesses(p.Spec, func(g scenario.Guess) bool {
		return needsSimulation || isHardwareProfile(g) // A simulation tests only the guessed value.
	})...)
	if p.HasAssumedGroups || slices.ContainsFunc(p.Spec.Guesses, isPlaceholderGroup) {
		names = append(names, "the consumers")
	}
	return names
}

// Report returns the page.
func (p *PeakPage) Report() *Report {
	a := &Answer{
		Verdict:  p.Verdict(),
		Headline: p.headline(),
		Details:  strings.Join(p.details(), " "),
	}
	if resource := p.exhaustedDefaultResource(); resource != "" {
		a.HardwareGuess = sizing.NewHardwareGuess(p.Spec, 0, resource, p.Answer.Traffic.Factor)
	}
	r := newReport(p.Spec.Name+" at "+p.describeTraffic(), a, inputWarnings(p.Spec, p.LoadAssumption))
	p.addKeyFigures(r)
	r.Chart = p.limitChart().Figure
	r.AddSections(
		p.limitSection(), p.changeSection(), p.priceSection(), p.outageSection(), p.providerSection(),
		p.assumptionSection(), p.commandSection(), p.allLimitsSection(),
	)
	r.AddScenario(string(p.ScenarioSource))
	return r
}

// describeTraffic returns a phrase such as "3x the traffic for 4 d".
func (p *PeakPage) describeTraffic() string {
	text := format.Number(p.Answer.Traffic.Factor) + "x the traffic"
	if d := p.Answer.Traffic.For; d > 0 {
		text += " for " + format.Duration(d)
	}
	return text
}

// formatMultiple rounds down, so that a limit just below the requested traffic does not appear to reach it.
func formatMultiple(traffic float64) string {
	if traffic < 1 {
		return format.Number(float64(int(100*traffic))/100) + "x"
	}
	return format.NumberRoundedDown(traffic) + "x"
}

func (p *PeakPage) headline() string {
	switch verdict := p.Verdict(); {
	case verdict == result.Pass:
		return "Yes: the cluster holds at " + p.describeTraffic() + "."
	case p.Answer.Holds:
		return "Probably: no known limit is reached at " + p.describeTraffic() + "."
	case len(p.guessesThatDecide()) > 0:
		return "Probably not: a limit is exceeded at " + p.describeTraffic() + "."
	}
	return "No: the cluster does not hold at " + p.describeTraffic() + "."
}

func (p *PeakPage) details() (sentences []string) {
	a := p.Answer
	load := p.PlanningRequest.Demand.PeakIngress
	add := func(text string, args ...any) { sentences = append(sentences, fmt.Sprintf(text, args...)) }
	brokers := describeBrokers(p.brokerCount(), p.hardwareName(a.Today))
	if before, after := formatLoad(load, 1), formatLoad(load, a.Traffic.Factor); before == after {
		add("The peak load on %s is %s.", brokers, before)
	} else {
		add("The peak load on %s goes from %s to %s.", brokers, before, after)
	}
	if t := a.Today.Trial; t != nil && t.Failure != "" {
		add("No calculated limit is reached, but in the simulation, %s.", strings.TrimSuffix(t.Failure, "."))
	} else if len(a.Today.Limits) > 0 {
		add("The first limit is %s, at %s.", a.Today.Limits[0].Name, formatMultiple(a.Today.Limits[0].Traffic))
	}
	sentences = append(sentences, p.guessesThatDecide()...)
	sentences = append(sentences, p.describeConcerns()...)
	if a.Holds {
		sentences = append(sentences, p.describeMissingData()...)
	}
	switch c := a.Recommended(); {
	case c == nil && p.NotSimulatedReason != "":
		add("The search for a change did not finish, because %s.", p.NotSimulatedReason)
	case c == nil:
		add("No change was found that makes it hold.")
	case c.Price.WithPeak > 0 && a.Holds:
		add("The bill is %s.", p.compareWithToday(c))
	case c.Price.WithPeak > 0:
		outcome := "it holds"
		if p.Verdict() == result.Inconclusive || ((c.Trial != nil || a.Err != nil) && !c.Trial.Holds()) {
			outcome = "it probably holds"
		}
		add("With the cheapest change, %s, and the bill is %s.", outcome, p.compareWithToday(c))
		if a.Traffic.For > 0 && c.Price.Afterwards > p.todaysPrice()+1 {
			add("It then stays at %s per month.", p.money(c.Price.Afterwards))
		}
	}
	if c := a.Recommended(); c != nil && c.Trial != nil && !a.Holds {
		sentences = append(sentences, describeUnsettled(c.Trial.Results.Objectives)...)
	}
	sentences = append(sentences, p.describeLostKeyOrder(a.Recommended())...)
	if c := a.Recommended(); c != nil && c.Trial == nil {
		add("This was calculated, not simulated%s.", render.PrefixIfAny(", because ", p.NotSimulatedReason))
	}
	return sentences
}

// describeConcerns returns sentences on what the first limit does not show.
func (p *PeakPage) describeConcerns() (sentences []string) {
	a := p.Answer
	if slices.ContainsFunc(a.Today.Limits, func(l sizing.Limit) bool { return l.IsExceededBeforePeak }) {
		sentences = append(sentences, "The disks are already too full at today's traffic.")
	}
	if a.Holds && slices.ContainsFunc(a.Today.Limits, func(l sizing.Limit) bool { return l.IsDiskSpace() }) {
		used := p.peakDiskBytes() / float64(p.BrokerCapacity.DiskSize)
		if used*peak.DiskMargin > sizing.MaxDiskUsage(p.Spec) {
			sentences = append(sentences,
				"The fullest disk reaches "+format.WholePercent(used)+", which leaves almost no margin.")
		}
	}
	sentences = append(sentences, p.describeUncheckedLimits()...)
	if text := p.describeSingleInstance(a.Traffic.Factor); text != "" {
		sentences = append(sentences, text)
	}
	return sentences
}

// peakDiskBytes returns what the fullest of today's disks needs at the requested traffic.
func (p *PeakPage) peakDiskBytes() float64 {
	return sizing.DiskBytesAt(p.Answer.Today.Spec, p.Answer.Traffic.Factor, p.Answer.Traffic.For)
}

// hardwareName returns the instance type of a cluster if its catalogue has it, and otherwise the name of its profile.
func (p *PeakPage) hardwareName(c *peak.Cluster) string {
	if c.Catalogue.FindInstanceType(c.Hardware()) != nil {
		return c.Hardware().InstanceType()
	}
	return c.Hardware().Name
}

func (p *PeakPage) compareWithToday(c *peak.Cluster) string {
	return fmt.Sprintf("%s %s, compared with %s today",
		p.money(c.Price.WithPeak), p.pricedPeriod(), p.money(p.todaysPrice()))
}

func (p *PeakPage) pricedPeriod() string {
	if p.Answer.Traffic.For > 0 {
		return "in the month of the peak"
	}
	return "per month"
}

func (p *PeakPage) todaysPrice() float64 { return p.Answer.Today.Price.Afterwards }

func (p *PeakPage) money(amount float64) string {
	if amount == 0 {
		return format.Missing
	}
	return format.Money(amount, p.Answer.Today.Catalogue.Currency)
}

func (p *PeakPage) addKeyFigures(r *Report) {
	a := p.Answer
	load := p.PlanningRequest.Demand.PeakIngress
	r.AddKeyFigure("Peak load", formatLoad(load, a.Traffic.Factor), formatLoad(load, 1)+" today")
	if len(a.Today.Limits) > 0 {
		r.AddKeyFigure("Holds up to", formatMultiple(a.Today.Limits[0].Traffic), a.Today.Limits[0].Name)
	}
	if p.todaysPrice() > 0 {
		r.AddKeyFigure("Bill today", p.money(p.todaysPrice()), "per month")
	}
	if c := a.Recommended(); c != nil && c.Price.WithPeak > 0 {
		r.AddKeyFigure("New bill", p.money(c.Price.WithPeak), p.pricedPeriod())
	}
}

// exceededCount returns the number of limits below the requested traffic.
func (p *PeakPage) exceededCount() int {
	n, _ := slices.BinarySearchFunc(p.Answer.Today.Limits, p.Answer.Traffic.Factor,
		func(l sizing.Limit, traffic float64) int { return cmp.Compare(l.Traffic, traffic) })
	return n
}

func (p *PeakPage) shownLimits() []sizing.Limit {
	limits := p.Answer.Today.Limits
	return limits[:min(len(limits), max(minShownLimits, min(p.exceededCount(), maxShownLimits)))]
}

func (p *PeakPage) limitChart() *plot.BarChart {
	factor := p.Answer.Traffic.Factor
	chart := &plot.BarChart{
		Title: "What breaks first", Caption: "The multiple of today's traffic at which each limit is reached.",
	}
	bars := plot.BarColumn{Title: "traffic", FullScale: factor}
	add := func(name string, emphasis plot.Emphasis, traffic float64, label string) {
		chart.Rows = append(chart.Rows, plot.BarRow{Name: name, Emphasis: emphasis})
		bars.Bars = append(bars.Bars, plot.Bar{Value: traffic, Label: label})
	}
	add("requested traffic", plot.EmphasisRejected, factor, format.Number(factor)+"x")
	for _, l := range p.shownLimits() {
		add(l.Name, plot.EmphasisNone, l.Traffic, formatMultiple(l.Traffic))
	}
	chart.Columns = []plot.BarColumn{bars}
	return chart
}

func (p *PeakPage) limitSection() render.Section {
	s := render.NewSection("What breaks first")
	shown := p.shownLimits()
	for _, l := range shown {
		text := fmt.Sprintf("%s, %s used today. %s", format.Capitalize(l.Name), format.WholePercent(l.Used), l.Evidence)
		if l.IsDiskSpace() && p.Answer.Traffic.Factor > 1 {
			text += fmt.Sprintf(" At %sx, it needs %s.",
				format.Number(p.Answer.Traffic.Factor), format.DiskSize(p.peakDiskBytes()))
		}
		s.AddLine("At "+formatMultiple(l.Traffic), text)
	}
	if more := p.exceededCount() - len(shown); more > 0 {
		s.AddNotef("The traffic also exceeds %s.", format.Count(more, "further limit"))
	}
	return s
}

func (p *PeakPage) allLimitsSection() render.Section {
	const maxMultiple = 10 // of the requested traffic
	highest := maxMultiple * max(1, p.Answer.Traffic.Factor)
	s := render.NewDetailSection("All limits up to " + format.Number(highest) + "x")
	s.AddRows([]string{"", "reached at", "used today"})
	showsCPU := false
	for i, l := range p.Answer.Today.Limits {
		if i > 0 && l.Traffic > highest {
			break
		}
		s.AddRows([]string{l.Name, formatMultiple(l.Traffic), format.WholePercent(l.Used)})
		showsCPU = showsCPU || (l.Kind == sizing.BrokerResource && l.Resource == sizing.CPU)
	}
	if showsCPU {
		s.AddNotef(
			"The CPU figures are for the large requests that saturated brokers receive. Below that, " +
				"brokers use more CPU for many small requests.",
		)
	}
	return s
}

func (p *PeakPage) assumptionSection() render.Section {
	s := render.NewSection("Assumptions")
	catalogues := []*sizing.Catalogue{p.Answer.Today.Catalogue}
	s.AddNotef("The limits are those of a healthy cluster, without headroom, with all producers at their peak.")
	if p.HasAssumedGroups {
		s.AddNotef("The groups of --groups count as load on the brokers. Their own limits are unknown.")
	}
	if len(p.Answer.Changes) > 0 {
		s.AddNotef(
			"The changes leave about 10 %% of spare throughput and 5 %% of spare disk space. " +
				"Make them before the peak, because rebalancing needs spare capacity too.",
		)
	}
	if slices.ContainsFunc(p.Answer.Providers, func(other peak.Alternative) bool { return other.Cluster != nil }) {
		s.AddNotef("The clusters of other providers have the headroom that `kafkasim plan` gives a new cluster.")
	}
	if p.todaysPrice() > 0 {
		for _, other := range p.Answer.Providers {
			catalogues = append(catalogues, other.Catalogue)
		}
		s.AddNotes(describePrices(catalogues...)[0])
	}
	if c := p.Answer.Today; p.todaysPrice() > 0 && c.Catalogue.FindInstanceType(c.Hardware()) == nil {
		s.AddNotef(
			"The instance type is unknown, so the brokers are priced as the cheapest type that could carry " +
				"an evenly spread load.",
		)
	}
	return s
}
