package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// planOptions are the flags of `kafkasim plan`.
type planOptions struct {
	in, retention, local, survive, record, member, catchUp, refill string
	groups, copies                                                 int
	swing, growth                                                  float64
	objectives                                                     []string
	autoscale                                                      bool

	catalogue, machines, cluster, disk string
	add                                string
	write, json                        string
	set                                []string
	noProof, quiet                     bool
	maxTime                            time.Duration // of all proofs
	page                               pageFlag
}

// usualPlan is what is asked for where nobody says another thing.
func usualPlan() planOptions {
	return planOptions{
		retention: "7d", survive: "zone", record: "1KiB", member: "10MB/s", catchUp: "10min/30min", refill: "2d",
		groups: 1, swing: 1, growth: 5, machines: "*", maxTime: 55 * time.Second,
	}
}

func (s *session) planCommand() *cobra.Command {
	o := usualPlan()
	cmd := &cobra.Command{
		Use:   "plan [FILE|NAME]",
		Short: "Find the cheapest cluster that carries a load",
		Long: "Say which cluster carries a load, and what breaks first: the cheapest one, the next two, and why\n" +
			"not the other machines. The load comes from flags, or from a scenario.",
		Example: "  kafkasim plan --in 200MB/s --groups 2 --retention 3d --survive zone\n" +
			"  kafkasim plan --in 150..250MB/s --swing 5",
		Args: arguments(0, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return s.plan(cmd.Context(), cmd.Flags().Changed, args, &o)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.in, "in", "", "what producers write at the peak after compression, a `RATE` such as 200MB/s or, in records, 1M/s, or a range such as 150..250MB/s")
	f.Float64Var(&o.swing, "swing", o.swing, "peak over trough of a day, a `NUMBER`; 1: the same all day")
	f.IntVar(&o.groups, "groups", o.groups, "a `NUMBER` of consumer groups that read everything")
	f.StringVar(&o.retention, "retention", o.retention, "how long records are kept, a `TIME`")
	f.StringVar(&o.local, "local-retention", "", "how long they stay on disks, a `TIME`; older ones lie in object storage")
	f.IntVar(&o.copies, "copies", 0, "the replication factor, a `NUMBER`; without it as many replicas as --survive and objectives of durability take")
	f.StringVar(&o.survive, "survive", o.survive, "what may be lost at the peak: `nothing|broker|zone`")
	f.StringVar(&o.record, "record", o.record, "mean `SIZE` of a record")
	f.StringVar(&o.member, "member", o.member, "what one consumer processes, a `RATE` in bytes or, as in 2500/s, in records")
	f.StringVar(&o.catchUp, "catch-up", o.catchUp, "consumers that were all down for the first time have caught up after the second: `AWAY/LEVEL`")
	f.BoolVar(&o.autoscale, "autoscale", false, "consumers come and go with the load, by KEDA")
	f.StringVar(&o.refill, "refill", o.refill, "a disk that is lost for good has its data back within this `TIME`; 0s: whenever")
	f.StringArrayVar(&o.objectives, "objective", nil, "what must hold, an `OBJECTIVE` as in a scenario, such as 'p99(produce.latency) < 50 ms' (repeatable)")
	f.Float64Var(&o.growth, "growth", o.growth, "how much the load grows in a month, in `PERCENT`")
	f.StringVar(&o.catalogue, "catalogue", "", "machines, volumes and prices of your own, a `FILE`; docs/planning.md has its form")
	f.StringVar(&o.machines, "machines", o.machines, "choose among machines whose names match `GLOB`, as in 'm7g.*'")
	f.StringVar(&o.cluster, "cluster", "", "say what the cluster of the scenario `FILE` carries, how long that lasts, and what more brokers bring")
	f.StringVar(&o.add, "add", "", "with --cluster: say whether it carries the topics, producers and consumers of `FILE` too; ends with 99 if not")
	f.StringVar(&o.disk, "disk", "", "with --cluster: the `SIZE` of each broker's disks, such as 2TB")
	f.StringVar(&o.write, "write", "", "write the cheapest plan as a scenario to `FILE`, for run, check and compare")
	setFlag(cmd, &o.set)
	o.page.add(cmd)
	f.BoolVar(&o.noProof, "no-proof", false, "only the arithmetic: run none of the plans through a day")
	f.DurationVar(&o.maxTime, "max-time", o.maxTime, "prove plans for at most this `TIME`, and say what is left to prove")
	f.BoolVar(&o.quiet, "quiet", false, "print the result and errors, and no progress")
	f.StringVar(&o.json, "json", "", "write the answer as JSON to `FILE`, or to stdout if that is -")
	return cmd
}

// A planning is a capacity.Planning with the file that its load comes from.
type planning struct {
	capacity.Planning
	file *text // nil if the load comes from flags
}

// plan answers what is asked.
func (s *session) plan(ctx context.Context, given func(flag string) bool, args []string, o *planOptions) error {
	if o.cluster != "" {
		if len(args) > 0 {
			return usage(errors.New("--cluster asks what the cluster of a scenario carries, and no other load"))
		}
		if o.write != "" { // scripts may have it: released versions took it without a word
			s.say("kafkasim: --write: nothing is written, as --cluster plans no other cluster; `kafkasim plan FILE --write NEW` does")
		}
		return s.carried(given, o)
	}
	if err := o.check(args); err != nil {
		return err
	}
	p := &planning{}
	p.Path, p.Parse = cmp.Or(o.write, capacity.NotWritten), p.parsePlanned
	var err error
	if p.Catalogue, err = s.chooseFrom(o); err != nil {
		return err
	}
	if err := s.ask(p, given, args, o); err != nil {
		return err
	}
	out, err := s.planOutputs(o)
	if err != nil {
		return err
	}
	p.Answer = p.Catalogue.Answer(p.Question)
	if err := s.answerAsText(o, p.Text(s.width())); err != nil {
		return err
	}
	if len(p.Answer.Plans) == 0 {
		return errors.Join(s.answerAsJSON(o, out.json, p.JSON()), ended(exitFailed))
	}
	ctx, cancel := context.WithTimeout(ctx, o.maxTime)
	defer cancel()
	var end error // how the command ends, when all is written
	if !o.noProof {
		if end, err = s.prove(ctx, p, o); err != nil {
			return err
		}
	}
	if end, err = s.proveYear(ctx, p, o, end); err != nil {
		return err
	}
	s.files.partial(exitCode(end) == exitInterrupted)
	if err := out.scenario.commit([]byte(p.scenarioAt(o.write))); err != nil {
		return err
	}
	page := func(w io.Writer) error { return p.WriteHTML(w, version) }
	return errors.Join(s.answerAsJSON(o, out.json, p.JSON()), o.page.write(s, o.quiet, page), end)
}

// check refuses flags that make no sense where a cluster is planned.
func (o *planOptions) check(args []string) error {
	if o.add != "" {
		return usage(errors.New("--add belongs to --cluster, which names the scenario of the cluster to add to"))
	}
	if o.disk != "" {
		return usage(errors.New("--disk belongs to --cluster; a plan chooses its disks"))
	}
	if len(o.set) > 0 && len(args) == 0 {
		return usage(errors.New("--set changes a scenario; name the one to plan for"))
	}
	if o.write == "-" {
		return usage(errors.New("--write -: a scenario goes to a file; name it"))
	}
	if o.maxTime <= 0 {
		return usage(fmt.Errorf("--max-time %v: write a time, as in 5m", o.maxTime))
	}
	return nil
}

// planOutputs are the files of a plan; nil: none was asked for.
type planOutputs struct{ json, scenario *file }

func (s *session) planOutputs(o *planOptions) (out planOutputs, err error) {
	if out.json, err = s.files.create(o.json); err != nil {
		return out, err
	}
	if out.scenario, err = s.files.create(o.write); err != nil {
		return out, err
	}
	return out, o.page.claim(s)
}

// ask fills in the question, from a scenario or from flags.
func (s *session) ask(p *planning, given func(flag string) bool, args []string, o *planOptions) (err error) {
	if len(args) == 0 {
		p.Objectives = o.objectives
		if given("copies") && o.copies < 1 {
			return usage(fmt.Errorf("--copies %d: there are 1 to 9", o.copies))
		}
		p.Question, p.Load, p.ReplicasReason, err = o.question()
		return usage(err)
	}
	for _, flag := range []string{"swing", "groups", "retention", "local-retention", "copies", "objective", "autoscale"} {
		if given(flag) {
			return usage(fmt.Errorf("--%s: the scenario says it", flag))
		}
	}
	l, err := s.loadFrom(args[0], given, o)
	if err != nil {
		return err
	}
	p.file, p.Source, p.Spec, p.LoadAssumption = &l.file, l.file.source, l.spec, l.assumed
	if p.Question, err = o.questionOf(p.Spec); err != nil {
		return usage(err)
	}
	p.Question.Low, p.Question.High = l.low, l.high
	return nil
}

// scenarioAt is the best plan as a scenario that stands at path, from where it finds the files of the one that
// was planned for.
func (p *planning) scenarioAt(path string) string {
	text := p.Scenario(&p.Answer.Plans[0])
	if p.file == nil {
		return text
	}
	return plan.Moved(text, p.Spec.Files, func(name string) string {
		beside := filepath.Join(filepath.Dir(p.file.name), name)
		if filepath.IsAbs(name) || relativeTo(p.file.name, beside) == relativeTo(path, beside) {
			return name
		}
		return relativeTo(path, beside)
	})
}

// chooseFrom is the catalogue, with the machines that are asked for.
func (s *session) chooseFrom(o *planOptions) (*plan.Catalogue, error) {
	c := plan.AWS()
	if o.catalogue != "" {
		text, err := s.files.read(o.catalogue, maxSource)
		if err != nil {
			return nil, fmt.Errorf("cannot read the catalogue: %w", err)
		}
		if c, err = plan.ParseCatalogue(text); err != nil {
			return nil, &codedError{exitInvalid, fmt.Errorf("%s: %w", o.catalogue, err)}
		}
	}
	var names []string
	for i := range c.Machines {
		names = append(names, c.Machines[i].Name)
	}
	if _, err := path.Match(o.machines, ""); err != nil {
		return nil, usage(fmt.Errorf("--machines %s: %w", o.machines, err))
	}
	c.Machines = slices.DeleteFunc(c.Machines, func(m plan.Machine) bool {
		is, _ := path.Match(o.machines, m.Name)
		return !is
	})
	if len(c.Machines) == 0 {
		return nil, usage(fmt.Errorf("--machines %s: there are %s", o.machines, strings.Join(names, ", ")))
	}
	return c, nil
}

// A mistakes collects what is wrong with flags.
type mistakes []error

func (m *mistakes) add(flag string, err error) {
	if err != nil {
		*m = append(*m, fmt.Errorf("--%s: %w", flag, err))
	}
}

// question is what the flags ask; all that is wrong with them is said at once.
func (o *planOptions) question() (q *plan.Question, l plan.Load, copies string, err error) {
	var wrong mistakes
	record, err := quantity.ParseSize(o.record)
	wrong.add("record", err)
	q = o.common(record, &wrong)
	low, likely, high, err := parseRange(o.in, record)
	wrong.add("in", err)
	kept, err := quantity.ParseDuration(o.retention)
	if err == nil && kept <= 0 {
		err = errors.New("nothing is kept; write a time such as 3d")
	}
	wrong.add("retention", err)
	switch {
	case o.swing < 1:
		wrong.add("swing", fmt.Errorf("%g: the peak is at least as high as the trough", o.swing))
	case o.groups < 0 || o.groups > 100:
		wrong.add("groups", fmt.Errorf("%d: there are 0 to 100", o.groups))
	case o.copies < 0 || o.copies > 9:
		wrong.add("copies", fmt.Errorf("%d: there are 1 to 9", o.copies))
	case o.copies == 1 && q.Demand.Survives != plan.Whole:
		wrong.add("copies", errors.New("what has one replica is down with its broker; ask for --survive nothing, or for more replicas"))
	}
	l = plan.Load{Peak: likely, Swing: o.swing, Retention: kept}
	if o.local != "" {
		l.Local, err = quantity.ParseDuration(o.local)
		if err == nil && (l.Local <= 0 || l.Local > kept) {
			err = fmt.Errorf("%s: it must be more than nothing, and at most --retention", o.local)
		}
		wrong.add("local-retention", err)
	}
	must, err := readObjectives(o.objectives, o.groups)
	wrong.add("objective", err)
	if len(wrong) > 0 {
		return nil, l, "", errors.Join(wrong...)
	}
	q.Demand.Heed(must)
	q.Demand.Copies, q.Demand.Groups = float64(o.copies), float64(o.groups)
	q.Demand.Autoscaled = o.autoscale && o.groups > 0
	q.Demand.Fill(l)
	if o.copies == 0 {
		copies = q.Demand.ChooseCopies(must)
	}
	q.Low, q.High = float64(low/likely), float64(high/likely)
	return q, l, copies, nil
}

// questionOf asks it of a scenario's load.
func (o *planOptions) questionOf(spec *scenario.Spec) (*plan.Question, error) {
	var wrong mistakes
	q := o.common(unit.KiB, &wrong)
	if len(wrong) > 0 {
		return nil, errors.Join(wrong...)
	}
	if err := q.Demand.FillFrom(spec); err != nil {
		return nil, fmt.Errorf("%s: %w", spec.Name, err)
	}
	if q.Demand.Copies < 2 { // what has one copy survives nothing
		q.Demand.Survives = plan.Whole
	}
	q.Demand.Heed(spec.Objectives)
	return q, nil
}

// common is what flags say in any case.
func (o *planOptions) common(record unit.Bytes, wrong *mistakes) *plan.Question {
	q := &plan.Question{Low: 1, High: 1, Growth: o.growth / 100, Demand: plan.Demand{Record: record, Zones: 3}}
	d := &q.Demand
	var err error
	d.Member, err = flow(o.member, record)
	wrong.add("member", err)
	d.Away, d.Level, err = catchUp(o.catchUp)
	wrong.add("catch-up", err)
	d.Refill, err = quantity.ParseDuration(o.refill)
	wrong.add("refill", err)
	d.Survives, err = survives(o.survive)
	wrong.add("survive", err)
	if o.growth <= 0 || o.growth > 1000 {
		wrong.add("growth", fmt.Errorf("%g is out of range; it must be above 0 and at most 1000", o.growth))
	}
	return q
}

// readObjectives reads them as the planned scenario has them.
func readObjectives(list []string, groups int) ([]scenario.Objective, error) {
	if len(list) == 0 {
		return nil, nil
	}
	source := "scenario: planned\nduration: 24 h\ncluster: {brokers: 3}\ntopics: [{name: events, partitions: 1, replication_factor: 3}]\n" +
		"producers: [{name: apps, topic: events, rate: 1/s, record_size: 1 KiB}]\n"
	if groups > 0 {
		source += fmt.Sprintf("consumers: [{group: readers-*, count: %d, topics: [events], members: 1, processing: {time: 1 ms}}]\n", groups)
	}
	spec, problems := scenarios.Parse("", []byte(source+plan.Objectives(list)), nil)
	if len(problems) > 0 {
		wrong := make([]error, len(problems))
		for i := range problems {
			wrong[i] = errors.New(problems[i].Message)
		}
		return nil, errors.Join(wrong...)
	}
	return spec.Objectives, nil
}

// parseRange reads 200MB/s, or 150..250MB/s, of which the middle is likely, or 1M/s records of a size.
func parseRange(text string, record unit.Bytes) (low, likely, high unit.ByteRate, err error) {
	if text == "" {
		return 0, 1, 0, errors.New("say how much is written at the peak, as in --in 200MB/s, or name a scenario that says it")
	}
	from, to, isRange := strings.Cut(text, "..")
	if !isRange {
		to = from
	}
	if high, err = flow(to, record); err != nil {
		return 0, 1, 0, err
	}
	if low = high; isRange {
		if strings.TrimLeft(from, "0123456789. ") == "" {
			from += strings.TrimLeft(to, "0123456789. ")
		}
		if !strings.Contains(from, "/") {
			from += "/s"
		}
		if low, err = flow(from, record); err != nil {
			return 0, 1, 0, err
		}
	}
	if high < low {
		return 0, 1, 0, fmt.Errorf("%s: write the lower rate first", text)
	}
	return low, (low + high) / 2, high, nil
}

// flow reads 10MB/s, or 2500/s records of a size.
func flow(text string, record unit.Bytes) (unit.ByteRate, error) {
	if number, isRecords := strings.CutSuffix(strings.ReplaceAll(text, " ", ""), "/s"); isRecords && !strings.HasSuffix(number, "B") && !strings.HasSuffix(number, "bit") {
		r, err := quantity.ParseThroughput(strings.ReplaceAll(number, "k", "K") + "B/s")
		return r * unit.ByteRate(record), positive(text, r, err)
	}
	r, err := quantity.ParseThroughput(text)
	return r, positive(text, r, err)
}

func positive(text string, r unit.ByteRate, err error) error {
	if err == nil && r <= 0 {
		return fmt.Errorf("%s: it must be more than nothing", text)
	}
	return err
}

// catchUp reads 10min/30min.
func catchUp(text string) (away, level time.Duration, err error) {
	first, second, both := strings.Cut(text, "/")
	if !both {
		return 0, 0, fmt.Errorf("%s: write two times, as in 10min/30min", text)
	}
	if away, err = quantity.ParseDuration(first); err == nil {
		level, err = quantity.ParseDuration(second)
	}
	if err == nil && away > 0 && level == 0 {
		err = errors.New("nobody catches up at once; give the second time")
	}
	return away, level, err
}

func survives(text string) (plan.State, error) {
	switch text {
	case "nothing":
		return plan.Whole, nil
	case "broker":
		return plan.BrokerLost, nil
	case "zone":
		return plan.ZoneLost, nil
	}
	return plan.Whole, fmt.Errorf("%s: there are nothing, broker and zone", text)
}
