package capacity

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Cluster is the existing cluster of a scenario, with the load on it.
type Cluster struct {
	Spec           *scenario.Spec
	Question       *plan.Question // the load of Spec
	Broker         *plan.Broker   // the capacity of each broker
	Source         []byte         // the text of Spec
	LoadAssumption string         // what was assumed about the load, if anything
}

// A ClusterReport describes the capacity of a Cluster.
type ClusterReport struct {
	sentence string
	parts    []planPart
	source   []byte
	json     any
}

// Report describes how much load the cluster carries, which resource runs out first, and what more brokers add.
func (c *Cluster) Report() *ClusterReport {
	sentence, parts := clusterParts(c.Question, c.Broker, &c.Spec.Clusters[0])
	parts = slices.Concat(doubtParts(c.Spec, c.LoadAssumption), []planPart{compressionPart(c.Spec)}, parts)
	return &ClusterReport{sentence: sentence, parts: parts, source: c.Source, json: clusterJSON(c.Spec, c.Question, c.Broker)}
}

// Text returns the report in lines of at most width columns.
func (r *ClusterReport) Text(width int) []byte { return planText(r.sentence, r.parts, width) }

// JSON returns the report as a [ClusterJSON] or, if it is about added load, as a [FitJSON].
func (r *ClusterReport) JSON() any { return r.json }

// WriteHTML writes the report as one page.
func (r *ClusterReport) WriteHTML(w io.Writer, version string) error {
	page := render.PlanPage{Answer: r.sentence, Parts: []string{"kafkasim " + version}, Sections: pageSections(r.parts), Scenario: string(r.source)}
	return render.PlanHTML(w, &page)
}

// clusterParts say what a cluster carries, what breaks first, and what helps.
func clusterParts(q *plan.Question, b *plan.Broker, c *scenario.Cluster) (sentence string, parts []planPart) {
	d, n, machine := &q.Demand, len(c.Brokers), c.Brokers[0].Hardware
	uses := d.Uses(b, n)
	carried := plan.Carrying(uses)
	times := func(factor float64) string { return result.Quantity(float64(d.In)*factor, "bytes/s") }
	sentence = fmt.Sprintf("%d %s carry %s%s; the limit is %s. The load is %s: %s.", n, machine.Name, times(carried.Carries()),
		strings.TrimSuffix(lostWords(d.Survives), ","), bindingWords(&carried), times(1), lastsWords(carried.Carries(), q.Growth))
	brokers := planPart{title: "more brokers"}
	disks := planPart{title: "disks"}
	switch {
	case carried.Strain() > 1 && carried.Resource == plan.DiskSpace:
		disks.say("they are too small: each broker needs %s and has %s; or keep %.2g %% of what is kept now", plan.SizeWords(d.Space(n)), plan.SizeWords(carried.Limit), 100*carried.Carries())
	case carried.Strain() > 1:
		brokers.say("%d more are needed: %s is at %s, and may be at %s", plan.Missing(carried.Load*float64(n), carried.Limit, carried.Most, n),
			bindingWords(&carried), wholePercent(carried.Share()), wholePercent(carried.Most))
	}
	for _, more := range slices.Compact([]int{1, max(1, d.Zones)}) {
		after := plan.Carrying(d.Uses(b, n+more))
		moved := "the peak leaves nothing to copy their data with"
		if moving := d.Growing(b, n, more); moving.Time != scenario.Forever {
			moved = "their data is there " + moveWords(moving)
		}
		gain := ""
		if carried.Carries() > 0 { // disks too small for the active segments carry nothing
			gain = fmt.Sprintf(", %+.0f %%", 100*(after.Carries()/carried.Carries()-1))
		}
		brokers.say("%d more: %s%s; %s; %s", more, times(after.Carries()), gain, lastsWords(after.Carries(), q.Growth), moved)
	}
	breaks := plan.Breaking(uses)
	brokers.say("without them %s runs out at %s", bindingWords(&breaks), times(breaks.Breaks()))
	brokers.sayReplacing(d.Replacing(b, n), d)
	credit := planPart{title: "bursts"}
	for _, x := range d.Credits(machine, n) {
		if x.Lasts == 0 {
			credit.say("%s gets more than it can do even for a while", x.Resource)
			continue
		}
		credit.say("%s lives on credit at the peak: after %s it drops to %s", x.Resource, result.Quantity(x.Lasts.Seconds(), "s"), result.Quantity(float64(x.Sustained), "bytes/s"))
	}
	disks.say("each broker keeps %s, which takes %s if a fifth stays free and it takes over from a lost one",
		plan.SizeWords(float64(d.Kept)*d.Copies/float64(n)), plan.SizeWords(d.Space(n)))
	if b.Space == 0 {
		disks.say("how large they are is not known, so they are not counted; --disk says it%s", usualDisk(machine.Name))
	}
	if carried.Strain() > 1 && carried.Resource == plan.DiskSpace { // which brokers are the dearest way to get
		brokers, disks = disks, brokers
	}
	return sentence, []planPart{loadPart(uses), credit, brokers, disks}
}

// usualDisk says how large the local disks of a machine are, where the catalogue knows it.
func usualDisk(name string) string {
	machines := plan.AWS().Machines
	i := slices.IndexFunc(machines, func(m plan.Machine) bool { return m.Name == name && m.Disk > 0 })
	if i < 0 {
		return ""
	}
	return fmt.Sprintf(" (%s comes with %s)", name, plan.SizeWords(float64(machines[i].Disk)))
}

func lastsWords(factor, growth float64) string {
	if factor <= 1 {
		return "it is too small already"
	}
	return fmt.Sprintf("at %s a month it lasts %.0f months", result.Percent(growth), plan.Lasts(factor, growth))
}
