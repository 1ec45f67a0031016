package planpage

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/plan/peak"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// describeChange returns a sentence for each difference between today's cluster and c.
func (p *PeakPage) describeChange(c *peak.Cluster) []string {
	sentences := slices.Concat(p.describeBrokerChanges(c), describeClientChanges(p.Answer.Today.Spec, c.Spec))
	described := []string{
		".brokers", ".leaders", ".hardware", ".hardware.profile", ".hardware.disk", ".hardware.disk_write",
		".hardware.disk_read", ".partitions", ".threads",
	}
	if c.IsNew() { // Its PlatformNotes describe these.
		described = append(described, ".kafka", ".features", ".config")
	}
	for _, o := range c.Overrides {
		isGroupSize := strings.HasSuffix(o.Path, ".members") || strings.HasSuffix(o.Path, ".autoscaler.max")
		owner, setting, isSetting := strings.Cut(o.Path, ".config.")
		switch kind, name, _ := strings.Cut(owner, "."); {
		case !c.Catalogue.Accepts(c.Spec, o): // The setting only stands in for the provider's internals.
		case isSetting && strings.HasPrefix(kind, "cluster"):
			sentences = append(sentences, fmt.Sprintf("Set %s=%s on the brokers.", setting, o.Value))
		case isSetting:
			sentences = append(sentences,
				fmt.Sprintf("Set %s=%s for %s %s.", setting, o.Value, strings.TrimSuffix(kind, "s"), name))
		case !isGroupSize &&
			!slices.ContainsFunc(described, func(key string) bool { return strings.HasSuffix(o.Path, key) }):
			sentences = append(sentences, "Set "+o.String()+".")
		}
	}
	return sentences
}

func (p *PeakPage) describeBrokerChanges(c *peak.Cluster) (sentences []string) {
	today := p.Answer.Today
	was := today.Hardware()
	is := c.Hardware()
	add := func(applies bool, text string, args ...any) {
		if applies {
			sentences = append(sentences, fmt.Sprintf(text, args...))
		}
	}
	if c.IsNew() {
		disks := ""
		if is.Disk > 0 {
			disks = " with " + formatDisk(is.Disk) + " at " + formatLoad(is.DiskWrite, 1) + " each"
		}
		add(true, "Move to %s%s.", describeBrokers(c.Brokers(), p.hardwareName(c)), disks)
		add(p.Answer.Traffic.For > 0 && c.Price.BrokersAfterwards < c.Brokers(),
			"After the peak, go down to %d brokers.", c.Price.BrokersAfterwards)
		return append(sentences, c.PlatformNotes...)
	}
	isNewType := is.InstanceType() != was.InstanceType()
	isVolume := c.Catalogue.Quotas(is).VolumeSize > 0
	add(isNewType, "Change the brokers from %s to %s.", was.InstanceType(), is.InstanceType())
	add(c.Brokers() != today.Brokers(), "Go from %d to %d brokers, and rebalance the partitions.",
		today.Brokers(), c.Brokers())
	add(c.Brokers() == today.Brokers() && c.Spec.Clusters[0].BalancedLeaders != today.Spec.Clusters[0].BalancedLeaders,
		"Balance the partitions and leaders over the brokers.")
	if is.Disk != was.Disk && (isVolume || !isNewType) {
		add(true, "Enlarge each disk from %s to %s.", formatDisk(was.Disk), formatDisk(is.Disk))
	}
	setsThroughput := slices.ContainsFunc(c.Overrides, func(o scenario.Override) bool {
		return strings.HasSuffix(o.Path, ".hardware.disk_write")
	})
	add(setsThroughput, "Provision %s MiB/s for each disk.",
		format.WholeNumber(float64(is.DiskWrite)/float64(unit.MiB)))
	return sentences
}

// formatDisk keeps the GiB in which volumes are ordered.
func formatDisk(size unit.Bytes) string {
	if size%unit.GiB == 0 {
		return format.Int(size/unit.GiB) + " GiB"
	}
	return format.DiskSize(float64(size))
}

// A countChange is a number that changes in the same way for several topics or groups.
type countChange struct {
	from, to int
	names    []string
}

type countChanges []countChange

func (all *countChanges) add(name string, from, to int) {
	if i := slices.IndexFunc(*all, func(c countChange) bool { return c.from == from && c.to == to }); i >= 0 {
		(*all)[i].names = append((*all)[i].names, name)
	} else if from != to {
		*all = append(*all, countChange{from, to, []string{name}})
	}
}

// describe returns one sentence that starts with action, or none if nothing changes.
func (all *countChanges) describe(action, noun string) []string {
	var parts []string
	for _, c := range *all {
		parts = append(parts, fmt.Sprintf("from %d to %d for %s", c.from, c.to, format.Names(noun, c.names)))
	}
	if len(parts) == 0 {
		return nil
	}
	return []string{action + " " + strings.Join(parts, "; ") + "."}
}

func describeClientChanges(was, is *scenario.Spec) []string {
	var partitions, consumers, autoscaled, threads countChanges
	for i := range min(len(was.Topics), len(is.Topics)) {
		partitions.add(was.Topics[i].Name, was.Topics[i].Partitions, is.Topics[i].Partitions)
	}
	for i := range min(len(was.Groups), len(is.Groups)) {
		from, to := &was.Groups[i], &is.Groups[i]
		threads.add(from.Name, from.Processing.Threads, to.Processing.Threads)
		if from.Autoscaler != nil && to.Autoscaler != nil {
			autoscaled.add(from.Name, from.Autoscaler.Max, to.Autoscaler.Max)
		} else {
			consumers.add(from.Name, from.Members, to.Members)
		}
	}
	sentences := slices.Concat(partitions.describe("Raise the partitions", "topic"),
		consumers.describe("Raise the consumers", "group"),
		autoscaled.describe("Raise the autoscaler's maximum", "group"),
		threads.describe("Raise the processing threads of each consumer", "group"))
	if len(threads) > 0 {
		sentences = append(sentences,
			"The threads must process records with the same key in parallel, which gives up their order.")
	}
	return sentences
}

func optionName(i int) string { return "Option " + strconv.Itoa(i+1) }

func (p *PeakPage) changeSection() render.Section {
	a := p.Answer
	s := render.NewSection("Changes that make it hold")
	options := lists.Map(a.Changes, p.describeChange)
	var shared []string
	if len(options) > 1 {
		shared = slices.DeleteFunc(slices.Clone(options[0]), func(text string) bool {
			return slices.ContainsFunc(options, func(other []string) bool { return !slices.Contains(other, text) })
		})
	}
	for i, sentences := range options {
		own := slices.DeleteFunc(sentences, func(text string) bool { return slices.Contains(shared, text) })
		if len(own) == 0 {
			own = []string{"Keep the brokers as they are."}
		}
		s.AddLine(optionName(i), strings.Join(own, " "))
	}
	if len(shared) > 0 {
		s.AddLine("Also", "Every option needs these changes. "+strings.Join(shared, " "))
	}
	p.addNotesOnPermanentChanges(&s)
	if c := a.Rejected; c != nil {
		s.AddNotef("The following change was dropped, because in its simulation, %s: %s",
			strings.TrimSuffix(c.Trial.Failure, "."), strings.Join(p.describeChange(c), " "))
	}
	if !a.Holds && len(a.Changes) == 0 {
		s.AddNotef("None was found. To see the cause and what helps, run `%s`.", p.RunCommand)
	}
	return s
}

func (p *PeakPage) addNotesOnPermanentChanges(s *render.Section) {
	sets := func(key string) bool {
		return slices.ContainsFunc(p.Answer.Changes, func(c *peak.Cluster) bool {
			return slices.ContainsFunc(c.Overrides, func(o scenario.Override) bool {
				return strings.HasSuffix(o.Path, key)
			})
		})
	}
	today := p.Answer.Today
	q := today.Catalogue.Quotas(today.Hardware())
	if sets(".hardware.disk") && q.VolumeSize > 0 && !q.CanShrinkVolumes && p.Answer.Traffic.For > 0 {
		s.AddNotef("A volume cannot shrink, so larger disks are also paid for after the peak.")
	}
	for i, c := range p.Answer.Changes {
		if after := c.Price.BrokersAfterwards; c.Price.Kept > 0 && after < c.Brokers() {
			s.AddNotef("With %s, move the partitions back %s after the peak starts, and go down to %d brokers.",
				strings.ToLower(optionName(i)), format.RoundedDuration(c.Price.Kept), after)
		}
	}
	if sets(".partitions") {
		s.AddNotef("Partitions cannot be removed, and adding them moves keys to other partitions.")
	}
}

func (p *PeakPage) priceSection() render.Section {
	var names []string
	for i := range p.Answer.Changes {
		names = append(names, strings.ToLower(optionName(i)))
	}
	s := p.comparisonSection("Cost", names, p.Answer.Changes)
	if len(names) > 0 && p.Answer.Traffic.For > 0 {
		s.AddNotef(
			"Changes that can be undone are priced only for the peak. Add the days on which you prepare for it.",
		)
	}
	i := slices.IndexFunc(p.Answer.Changes, func(c *peak.Cluster) bool { return c.Price.Kept > p.Answer.Traffic.For })
	if i >= 0 {
		s.AddNotef("Brokers that add disk space are priced for %s, until the records of the peak have expired.",
			format.RoundedDuration(p.Answer.Changes[i].Price.Kept))
	}
	return s
}

// comparisonSection returns a table with a row for today's cluster and for each of some others.
func (p *PeakPage) comparisonSection(title string, names []string, clusters []*peak.Cluster) render.Section {
	s := render.NewSection(title)
	if len(clusters) == 0 {
		return s
	}
	row := func(name, today string, cell func(*peak.Cluster) string) {
		s.AddRows(append([]string{name, today}, lists.Map(clusters, cell)...))
	}
	s.AddRows(slices.Concat([]string{"", "today"}, names))
	today := p.money(p.todaysPrice())
	if p.Answer.Traffic.For > 0 {
		row("month of the peak", today, func(c *peak.Cluster) string { return p.money(c.Price.WithPeak) })
		row("  more than today", "", p.formatExtraCost)
		row("each month afterwards", today, func(c *peak.Cluster) string { return p.money(c.Price.Afterwards) })
	} else {
		row("per month", today, func(c *peak.Cluster) string { return p.money(c.Price.WithPeak) })
	}
	if slices.ContainsFunc(clusters, func(c *peak.Cluster) bool { return c.Price.AddedConsumers > 0 }) {
		row("plus added consumers", "", func(c *peak.Cluster) string { return p.money(c.Price.AddedConsumers) })
	}
	row("holds up to", firstLimit(p.Answer.Today), firstLimit)

	todaysTrial := ""
	if p.Answer.Today.Trial != nil {
		todaysTrial = describeTrial(p.Answer.Today)
	}
	row("simulation", todaysTrial, describeTrial)
	lacksTrial := func(c *peak.Cluster) bool { return c.Trial == nil }
	if p.NotSimulatedReason != "" && slices.ContainsFunc(clusters, lacksTrial) {
		s.AddNotef("The simulation did not finish, because %s.", p.NotSimulatedReason)
	}
	return s
}

// formatExtraCost returns what the month of the peak adds to today's bill, without the consumers' machines.
func (p *PeakPage) formatExtraCost(c *peak.Cluster) string {
	if extra := math.Round(c.Price.WithPeak) - math.Round(p.todaysPrice()); p.todaysPrice() > 0 && extra > 0 {
		return p.money(extra)
	}
	return format.Missing
}

// describeLostKeyOrder returns a sentence on the groups in which a change gives up the order of records, or none.
func (p *PeakPage) describeLostKeyOrder(c *peak.Cluster) []string {
	var names []string
	for i, was := range p.Answer.Today.Spec.Groups {
		if c != nil && i < len(c.Spec.Groups) && c.Spec.Groups[i].Processing.Threads > was.Processing.Threads {
			names = append(names, was.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []string{
		"The change gives up the order of records with the same key in " + format.Names("group", names) + ".",
	}
}

func firstLimit(c *peak.Cluster) string {
	if len(c.Limits) == 0 {
		return format.Missing
	}
	return formatMultiple(c.Limits[0].Traffic)
}

func describeTrial(c *peak.Cluster) string {
	switch {
	case c.Trial == nil:
		return "not run"
	case c.Trial.Failure != "":
		return "fails"
	case !c.Trial.Holds():
		return "incomplete"
	}
	return "holds"
}

func (p *PeakPage) providerSection() render.Section {
	var names, descriptions, notes []string
	var clusters []*peak.Cluster
	for _, other := range p.Answer.Providers {
		c := other.Cluster
		title := other.Catalogue.Title
		if c == nil {
			notes = append(
				notes, strings.TrimSpace("No cluster of "+title+" was found that holds. "+
					other.Catalogue.UnsupportedReason(&p.PlanningRequest.Demand)),
			)
			continue
		}
		names = append(names, other.Catalogue.Provider)
		clusters = append(clusters, c)
		own := p.describeChange(c)
		if len(p.Answer.Changes) > 0 {
			first := p.describeChange(p.Answer.Changes[0])
			own = slices.DeleteFunc(own, func(text string) bool { return slices.Contains(first, text) })
		}
		descriptions = append(descriptions, title+": "+strings.Join(own, " "))
		if c.Trial != nil && c.Trial.Failure != "" {
			notes = append(notes,
				fmt.Sprintf("In the simulation of %s, %s.", title, strings.TrimSuffix(c.Trial.Failure, ".")))
		}
	}
	s := p.comparisonSection("Other providers", names, clusters)
	for i, name := range names {
		s.AddLine(name, descriptions[i])
	}
	s.AddNotes(notes...)
	if len(clusters) > 0 {
		s.AddNotef("The prices leave out the migration and the people who operate the cluster.")
	}
	if len(clusters) > 0 && len(p.Answer.Changes) > 0 {
		s.AddNotef("Topics and clients need the same changes as in option 1.")
	}
	return s
}

func (p *PeakPage) commandSection() render.Section {
	s := render.NewDetailSection("Commands that simulate each option")
	add := func(name string, c *peak.Cluster) {
		fix := result.Fix{Overrides: lists.Map(c.Overrides, scenario.Override.String)}
		s.AddNotef("%s: `%s %s`", name, p.RunCommand, strings.Join(fix.OverrideFlags(), " "))
	}
	for i, c := range p.Answer.Changes {
		add(optionName(i), c)
	}
	for _, other := range p.Answer.Providers {
		if other.Cluster != nil {
			add(other.Catalogue.Title, other.Cluster)
		}
	}
	return s
}
