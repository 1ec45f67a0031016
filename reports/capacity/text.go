package capacity

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A planPart is a part of the answer: a table, whose first row has the heads, or sentences.
type planPart struct {
	title string
	rows  [][]string
	lines []string
}

// parts are the answer below its sentence.
func (p *Planning) parts() []planPart {
	all := doubtParts(p.Spec, p.LoadAssumption)
	if len(p.Answer.Plans) > 0 {
		all = append(all, p.plans(), loadPart(p.Answer.Plans[0].Uses), p.ranges(), p.scaler(), p.cheaper(), p.growth())
	}
	all = append(all, p.others())
	if len(p.Answer.Plans) > 0 && p.Answer.Plans[0].Machine.MSK != nil {
		all = append(all, p.guides())
	}
	return append(all, p.assumed())
}

// doubtParts say before all else what the scenario's files may mean instead, and what is assumed of its load.
func doubtParts(spec *scenario.Spec, assumed string) []planPart {
	part := planPart{title: "warning"}
	if spec != nil {
		part.lines = spec.Doubts()
	}
	if assumed != "" {
		part.lines = append(slices.Clip(part.lines), assumed)
	}
	if len(part.lines) == 0 {
		return nil
	}
	return []planPart{part}
}

// compressionPart states the compression ratios by which a scenario's rates became the load. It has
// no lines if nothing is compressed.
func compressionPart(spec *scenario.Spec) planPart {
	part := planPart{title: "assumed"}
	if note := spec.CompressionNote(); note != "" {
		part.say("The load is counted after compression. %s", note)
	}
	return part
}

// planText sets a sentence and what stands below it, no wider than width where words allow it.
func planText(sentence string, parts []planPart, width int) []byte {
	var out bytes.Buffer
	if sentence != "" {
		render.Hang(&out, "", sentence, width)
	}
	for _, part := range parts {
		if len(part.rows) > 1 {
			out.WriteByte('\n')
			heads := append([]string{strings.ToUpper(part.title)}, part.rows[0][1:]...)
			writeRows(&out, append([][]string{heads}, part.rows[1:]...))
		}
		if len(part.lines) == 0 {
			continue
		}
		if len(part.rows) <= 1 {
			out.WriteString("\n" + strings.ToUpper(part.title) + "\n")
		}
		for _, line := range part.lines {
			render.Hang(&out, "  - ", line, width)
		}
	}
	return out.Bytes()
}

// sentence is the answer in one.
func (p *Planning) sentence() string {
	a, d := &p.Answer, &p.Question.Demand
	carried := result.Quantity(float64(d.In)*p.Question.High, "bytes/s")
	if len(a.Plans) == 0 {
		return fmt.Sprintf("No cluster of these machines carries %s%s.", carried, strings.TrimSuffix(lostWords(d.Survives), ","))
	}
	best := &a.Plans[0]
	why := decides(&best.Binds) + " how many it takes"
	if best.Brokers == d.Smallest() {
		why = fmt.Sprintf("%d are the fewest for %s in %s", best.Brokers, result.Counted(d.Copied(), "replica"), result.Counted(d.Zones, "zone"))
	}
	return fmt.Sprintf("%s carry %s%s for %s a month; %s.", clusterWords(best), carried, lostWords(d.Survives), p.money(best.Cost.Total()), why)
}

// clusterWords are 9 m7g.xlarge with 8 TB of gp3 each.
func clusterWords(p *plan.Plan) string {
	if p.Disk.Volume == nil {
		return fmt.Sprintf("%d %s", p.Brokers, p.Machine.Name)
	}
	return fmt.Sprintf("%d %s with %s of %s each", p.Brokers, p.Machine.Name, plan.SizeWords(float64(p.Disk.Size)), p.Disk.Volume.Name)
}

func lostWords(s plan.State) string {
	if s == plan.Whole {
		return ""
	}
	return ", also with " + s.String() + ","
}

// bindingWords name a resource and when it binds.
func bindingWords(u *plan.Use) string {
	switch u.State {
	case plan.Refilling:
		return u.Resource.String() + " while a lost disk is re-replicated"
	case plan.CatchingUp:
		return u.Resource.String() + " while consumers catch up"
	case plan.BrokerLost, plan.ZoneLost:
		return u.Resource.String() + " with " + u.State.String()
	case plan.Whole:
	}
	return u.Resource.String()
}

// decides is a resource with its verb.
func decides(u *plan.Use) string {
	if u.Resource == plan.PartitionCount {
		return bindingWords(u) + " decide"
	}
	return bindingWords(u) + " decides"
}

func (p *Planning) money(price float64) string {
	amount := result.Number(math.Round(price))
	if p.Catalogue.Currency == "USD" {
		return "$" + amount
	}
	return amount + " " + p.Catalogue.Currency
}

// writeRows writes rows of cells: the first column, and those without a head, to the left, the
// others to the right.
func writeRows(out *bytes.Buffer, rows [][]string) {
	widths := make([]int, 0, 8)
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], len([]rune(cell)))
		}
	}
	for _, row := range rows {
		var line strings.Builder
		for i, cell := range row {
			pad := strings.Repeat(" ", widths[i]-len([]rune(cell)))
			if i == 0 || rows[0][i] == "" { // words
				line.WriteString(cell + pad + "  ")
				continue
			}
			line.WriteString(pad + cell + "  ")
		}
		out.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
}

// plans are the best ones side by side.
func (p *Planning) plans() planPart {
	names := []string{"", "brokers", "disk of each", "partitions", "  replicas a broker", "consumers a group", "a month"}
	var bills []string
	for _, l := range p.Answer.Plans[0].Cost.Lines {
		bills = append(bills, l.What)
	}
	for _, what := range bills {
		names = append(names, "  "+what)
	}
	names = append(names, "breaks at", "  first")
	rows := make([][]string, len(names))
	for i, name := range names {
		rows[i] = []string{name}
	}
	high := p.highest()
	for i := range p.Answer.Plans {
		x := &p.Answer.Plans[i]
		cells := []string{x.Machine.Name, fmt.Sprint(x.Brokers), x.Disk.String(), fmt.Sprint(x.Partitions), copiesOf(x.Uses), fmt.Sprint(x.Members), p.money(x.Cost.Total())}
		for _, what := range bills {
			cells = append(cells, p.money(x.Cost.Of(what)))
		}
		u := x.Breaking(&high)
		for r, cell := range append(cells, fmt.Sprintf("%.2f x", u.Breaks()), u.Resource.String()) {
			rows[r] = append(rows[r], cell)
		}
	}
	part := planPart{title: "plans", rows: rows}
	for i := range p.Answer.Plans[1:] {
		part.say("%s", p.trade(&p.Answer.Plans[0], &p.Answer.Plans[i+1]))
	}
	return part
}

// copiesOf says how many partitions a broker has, followers included, and may have.
func copiesOf(uses []plan.Use) string {
	i := slices.IndexFunc(uses, func(u plan.Use) bool { return u.Resource == plan.PartitionCount })
	return fmt.Sprintf("%.0f of %.0f", math.Ceil(uses[i].Load), uses[i].Limit)
}

// trade says what another plan gives up, and for what.
func (p *Planning) trade(best, other *plan.Plan) string {
	high := p.highest()
	price := fmt.Sprintf("%s more a month", p.money(other.Cost.Total()-best.Cost.Total()))
	if less := best.Cost.Total() - other.Cost.Total(); less > 0 {
		price = p.money(less) + " less a month"
	}
	words := other.Machine.Name + ": " + price
	switch n := other.Brokers - best.Brokers; {
	case n > 0:
		words += fmt.Sprintf(", %d more to patch, restart and lose", n)
	case n < 0:
		words += fmt.Sprintf(", %d fewer to run, each with more to lose", -n)
	}
	was, is := best.Breaking(&high), other.Breaking(&high)
	if now := is.Breaks() / was.Breaks(); now > 1.1 || now < 0.9 {
		words += fmt.Sprintf("; lasts up to %.2f times the load, not %.2f", is.Breaks(), was.Breaks())
	}
	return words
}

// loadPart is what a broker does at the peak: a row for each state, a column for each resource.
func loadPart(uses []plan.Use) planPart {
	heads, limits, most := []string{""}, []string{"of"}, []string{"planned up to"}
	var rows [][]string
	last := plan.State(math.MaxUint8)
	for _, u := range uses {
		if u.Resource > plan.CPU {
			continue
		}
		if u.State != last {
			rows, last = append(rows, []string{"  " + u.State.String()}), u.State
		}
		rows[len(rows)-1] = append(rows[len(rows)-1], wholePercent(u.Share()))
		if len(rows) == 1 {
			heads = append(heads, u.Resource.String())
			limits = append(limits, result.Quantity(u.Limit, u.Resource.Unit()))
			most = append(most, wholePercent(u.Share()/u.Strain()))
		}
	}
	limits[len(limits)-1] += " cores"
	return planPart{title: "a broker at the peak", rows: slices.Concat([][]string{heads}, rows, [][]string{most, limits})}
}

func wholePercent(share float64) string {
	if math.IsNaN(share) {
		return "–"
	}
	return fmt.Sprintf("%.0f %%", 100*share)
}

func (p *Planning) ranges() planPart {
	rows := [][]string{{"", "", "a month", "holds up to"}}
	for _, h := range p.Answer.Range {
		rows = append(rows, []string{"  " + result.Quantity(float64(p.Question.Demand.In)*h.Times, "bytes/s"), clusterWords(&h.Plan), p.money(h.Plan.Cost.Total()), result.Quantity(float64(p.Question.Demand.In)*h.UpTo, "bytes/s")})
	}
	part := planPart{title: "what the range costs", rows: rows}
	if p.Question.Guessed() {
		part.title = "at another load"
	}
	part.say(`the capacity to quote is "holds up to", which keeps the planned headroom and recovery times; ` +
		`"breaks at" is where live traffic alone saturates a broker; both assume larger volumes`)
	return part
}

func (p *Planning) cheaper() planPart {
	part, cost := planPart{title: "cheaper"}, &p.Answer.Plans[0].Cost
	if cost.Nearest > 0 {
		part.say("with groups that read from the nearest replica (client.rack): %s less", p.money(cost.Nearest))
	}
	d := p.highest()
	if saved := cost.Of(plan.CostConsumers) * (1 - d.Mean); saved >= 1 && !d.Autoscaled {
		part.say("with as many consumers as the hour needs, by an autoscaler: %s less", p.money(saved))
	}
	for _, c := range p.Answer.Cheaper {
		part.say("%s: %s, %s", c.Change, clusterWords(&c.Plan), p.money(c.Plan.Cost.Total()))
	}
	return part
}

// scaler is what the groups' autoscaler is to be told.
func (p *Planning) scaler() planPart {
	part, d := planPart{title: "autoscaler"}, p.highest()
	if d.Autoscaled {
		x := p.Answer.Plans[0].Scaler(&d)
		part.say("KEDA, by lag: lagThreshold %d, minReplicaCount %d, maxReplicaCount %d, ensureEvenDistributionOfPartitions true", x.LagThreshold, x.Fewest, x.Most)
		part.say("it sees what is processed and not committed yet, which automatic commits leave for 5 s: a lower threshold keeps all %d members busy with nothing", x.Most)
	}
	return part
}

func (part *planPart) say(format string, args ...any) {
	part.lines = append(part.lines, fmt.Sprintf(format, args...))
}

func (p *Planning) growth() planPart {
	a, part := &p.Answer, planPart{title: "growing"}
	part.say("%s runs out at %.2f times the load: %s", bindingWords(&a.Breaking), a.Factor, lastsWords(a.Factor, p.Question.Growth))
	if a.Volumes > 0 && a.Volumes < a.Factor {
		part.say("the volumes are full at %.2f times the load, but can be enlarged while in use", a.Volumes)
	}
	if a.Growing.Time != scenario.Forever {
		part.say("a broker more in each zone has its data %s", moveWords(a.Growing))
	}
	part.sayReplacing(a.Replacing, &p.Question.Demand)
	if a.InSync > 0 && a.InSync != scenario.Forever {
		part.say("after an hour with %s the replicas are in sync again in %s", p.Question.Demand.Survives, result.Quantity(a.InSync.Seconds(), "s"))
	}
	return part
}

func moveWords(m plan.Move) string {
	return fmt.Sprintf("after %s of copying at the peak, with a throttle of %s", result.Quantity(m.Time.Seconds(), "s"), result.Quantity(result.Round(float64(m.Throttle), 3), "bytes/s"))
}

// sayReplacing is silent where no other broker has a copy, or can send it.
func (part *planPart) sayReplacing(m plan.Move, d *plan.Demand) {
	if m.Time != scenario.Forever && d.Copies > 1 {
		part.say("a broker that is replaced is in sync %s", moveWords(m))
	}
}

// others say why not, machine by machine; of those that only cost more it is enough how many they are.
func (p *Planning) others() planPart {
	a, part, dearer := &p.Answer, planPart{title: "why not", rows: [][]string{{"", "brokers", "price", ""}}}, []float64(nil)
	for i := range a.Others {
		x, short := &a.Others[i].Plan, &a.Others[i].Short
		more := 100 * (x.Cost.Total()/a.Plans[0].Cost.Total() - 1)
		if short.Strain() <= 1 {
			dearer = append(dearer, more)
			continue
		}
		part.rows = append(part.rows, []string{x.Machine.Name, fmt.Sprint(x.Brokers), fmt.Sprintf("%+.1f %%", more), fmt.Sprintf("with %d: %s", a.Plans[0].Brokers, excess(short))})
	}
	for _, r := range a.Refused {
		part.rows = append(part.rows, []string{r.Machine.Name, "none", "", fmt.Sprintf("with %d: %s", r.Brokers, excess(&r.Use))})
	}
	if len(dearer) > 0 {
		part.say("%s would do as well, for up to %.0f %% more", result.Counted(len(dearer), "other machine"), slices.Max(dearer))
	}
	return part
}

// guides are what AWS says of the same machines, and why it says another number.
func (p *Planning) guides() planPart {
	a, part := &p.Answer, planPart{title: "what AWS says of the same machines"}
	part.say("its guide (2022): %d brokers, which carry the peak while everything is there, with nothing to spare and without a look at the size of disks", a.Guide)
	if a.Script > 0 {
		part.say("its sizing script for MSK (2026): %d, at half of what carries the peak while a zone is lost, partitions are moved and a group lags, all at once", a.Script)
	}
	if a.Express > 0 {
		part.say("the same for MSK's Express brokers of this size: %d", a.Express)
	}
	return part
}

// assumed is what nobody has said, and where prices come from.
func (p *Planning) assumed() planPart {
	d, c, part := &p.Question.Demand, p.Catalogue, planPart{title: "assumed"}
	if p.Spec != nil {
		part = compressionPart(p.Spec)
	}
	if p.ReplicasReason != "" {
		part.say("%s (--copies)", p.ReplicasReason)
	}
	if d.Mean == 1 && p.Spec == nil {
		part.say("the load is as high all day (--swing)")
	}
	if p.Question.Guessed() && p.Spec == nil {
		part.say("the load may turn out half or twice as high, which is a guess; --in 150..250MB/s plans for a range that you know")
	}
	if d.Groups > 0 {
		part.say("a consumer processes %s (--member); all of them may be down for %s and have caught up %s later (--catch-up)",
			result.Quantity(float64(d.Member), "bytes/s"), result.Quantity(d.Away.Seconds(), "s"), result.Quantity(d.Level.Seconds(), "s"))
	}
	if d.Survives != plan.Whole && d.Refill > 0 {
		part.say("a disk that is lost for good has its data back within %s (--refill)", result.Quantity(d.Refill.Seconds(), "s"))
	}
	if len(p.Answer.Plans) > 0 {
		part.say("%s", p.doubt())
	}
	part.say("prices of %s in %s, on demand, for 30 days; prices age: --catalogue FILE has yours", c.Priced, c.Region)
	return part
}

// doubt says what the least known figure, the processor time for what is moved, does to the
// best plan where it is as high as it has been seen.
func (p *Planning) doubt() string {
	high, best := p.highest(), &p.Answer.Plans[0]
	b := best.Broker()
	usual := b.CPUPerMB
	b.CPUPerMB = plan.HighestCPU(usual)
	most := plan.Use{Limit: 1}
	for _, u := range high.Uses(&b, best.Brokers) {
		if u.Resource == plan.CPU && u.Share() > most.Share() {
			most = u
		}
	}
	words := ""
	if most.Share() > 1 {
		words = ", more than there is"
	}
	return fmt.Sprintf("a broker's processors take %s for each MB that it moves; up to %s have been seen, which would take %s of %s%s",
		result.Quantity(usual.Seconds(), "s"), result.Quantity(b.CPUPerMB.Seconds(), "s"), wholePercent(most.Share()), bindingWords(&most), words)
}

// excess says how much more than it may take a resource would have to do.
func excess(u *plan.Use) string {
	if u.Strain() < 1.995 {
		return fmt.Sprintf("%s %.0f %% too high", u.Resource, max(1, 100*(u.Strain()-1)))
	}
	return fmt.Sprintf("%s %.1f times too high", u.Resource, u.Strain())
}
