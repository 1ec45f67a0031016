package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/internal/formats/rewrite"
	"github.com/kafkasim/kafkasim/internal/planning"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// planOptions holds the flags of `kafkasim plan`.
type planOptions struct {
	formatPaths
	costFlags
	emitFlags

	traffic trafficFlags

	ingressRate, retention, localRetention, failureToSurvive, recordSize, throughputPerConsumer, consumerDowntimeAndCatchUpTime, reReplicationTime string
	consumerGroupCount, replicationFactor                                                                                                          int
	peakToTroughRatio, monthlyGrowthPercent                                                                                                        float64
	objectives                                                                                                                                     []string
	autoscale                                                                                                                                      bool

	cataloguePath, instanceTypeGlob, existingClusterScenario, diskSize string
	addedWorkloadPath                                                  string
	scenarioOutPath                                                    string
	overrides                                                          []string
	skipSimulation, quiet, findsCeiling                                bool
	// time limit for simulating all candidate clusters
	maxTime time.Duration
	report  reportFlag
}

// defaultPlanOptions returns the default values of the `kafkasim plan` flags.
func defaultPlanOptions() planOptions {
	return planOptions{
		retention:                      "7d",
		failureToSurvive:               "zone",
		recordSize:                     "1KiB",
		throughputPerConsumer:          "10MB/s",
		consumerDowntimeAndCatchUpTime: "10min/30min",
		reReplicationTime:              "2d",
		consumerGroupCount:             1,
		peakToTroughRatio:              1,
		monthlyGrowthPercent:           5,
		instanceTypeGlob:               "*",
		maxTime:                        55 * time.Second,
	}
}

func (s *session) planCommand() *cobra.Command {
	o := defaultPlanOptions()
	cmd := &cobra.Command{
		Use:   "plan [FILE|NAME]",
		Short: "Find the cheapest cluster for a workload",
		Long: "Size a cluster for a workload. The output shows the cheapest cluster, the next two alternatives, " +
			"ways to save money, and how far the load can grow. --full adds why other instance types were not " +
			"chosen. " +
			"Describe the workload with flags or with a scenario.\n\n" +
			"With --cluster, report the capacity and the cost of an existing cluster instead. " +
			"Add --traffic to check whether it holds at more traffic, what breaks first, " +
			"and which changes make it hold.\n\n" +
			"The exit code is 98 if a guess decides the answer to --traffic or --add, even a no. " +
			"It is also 98 if the simulation of a new plan, --traffic or --ceiling cannot confirm an objective.",
		Example: "  kafkasim plan --in 200MB/s --groups 2 --retention 3d --survive zone\n" +
			"  kafkasim plan --in 150..250MB/s --swing 5\n" +
			"  kafkasim plan --in 200MB/s --provider all --optimize --safety --report a.html\n" +
			"  kafkasim plan --in 20MB/s --provider msk --emit terraform --out infra\n" +
			"  kafkasim plan --cluster mine.yaml\n" +
			"  kafkasim plan --cluster mine.yaml --traffic 3x --for 4d --report peak.html",
		Args: argCountBetween(0, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return s.runPlan(cmd.Context(), cmd.Flags().Changed, args, &o)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.ingressRate, "in", "",
		"peak produce `RATE` after compression, in bytes (200MB/s), in records (1M/s) or as a range (150..250MB/s)")
	f.Float64Var(&o.peakToTroughRatio, "swing", o.peakToTroughRatio,
		"`RATIO` of the daily peak to the daily trough; 1 means constant traffic")
	f.IntVar(&o.consumerGroupCount, "groups", o.consumerGroupCount,
		"plan for `N` consumer groups that each read all records")
	f.StringVar(&o.retention, "retention", o.retention, "retention `TIME`")
	f.StringVar(&o.localRetention, "local-retention", "",
		"retention `TIME` on the brokers' disks; older records are in tiered storage")
	f.IntVar(&o.replicationFactor, "copies",
		0, "use replication factor `N` (default: what --survive and durability objectives require); "+
			"also --rf or --replication-factor")
	f.StringVar(&o.failureToSurvive, "survive", o.failureToSurvive,
		"the `FAILURE` to survive at peak load: nothing, broker or zone")
	f.StringVar(&o.recordSize, "record", o.recordSize, "mean record `SIZE`")
	f.StringVar(&o.throughputPerConsumer, "member", o.throughputPerConsumer,
		"processing `RATE` of one consumer, in bytes or in records (2500/s)")
	f.StringVar(&o.consumerDowntimeAndCatchUpTime, "catch-up", o.consumerDowntimeAndCatchUpTime,
		"how long all consumers may be down, and how long they may then take to catch up, as `DOWN/CATCHUP`")
	f.BoolVar(&o.autoscale, "autoscale", false, "scale the consumers with KEDA")
	f.StringVar(&o.reReplicationTime, "refill", o.reReplicationTime,
		"maximum `TIME` to re-replicate a lost disk; 0s means no limit")
	f.StringArrayVar(&o.objectives, "objective", nil,
		"an `OBJECTIVE` to meet, such as 'p99(produce.latency) < 50 ms'; repeatable")
	f.Var((*percentFlag)(&o.monthlyGrowthPercent), "growth", "monthly traffic growth in `PERCENT`")
	f.StringVar(&o.cataloguePath, "catalogue", "",
		"read your own instance types, volumes and prices from `FILE`; see docs/planning.md")
	f.StringVar(&o.instanceTypeGlob, "machines", o.instanceTypeGlob,
		"consider only instance types that match `GLOB`, as in 'm7g.*'")
	f.StringVar(&o.existingClusterScenario, "cluster",
		"", "report the capacity of the cluster in scenario `FILE`, how long it will last, "+
			"and the effect of adding brokers")
	f.StringVar(&o.addedWorkloadPath, "add", "",
		"with --cluster, check whether the topics, producers and consumers in `FILE` also fit; "+
			"exit with 99 if not, and with 98 if a guess decides")
	f.BoolVar(&o.findsCeiling, "ceiling",
		false, "with --cluster, find the highest load that meets the objectives with no growing backlog; "+
			"lowers the default --max-time to 29s")
	f.StringVar(&o.diskSize, "disk", "", "with --cluster, the disk `SIZE` per broker, such as 2TB")
	f.StringVar(&o.scenarioOutPath, "write", "",
		"write the cheapest plan to `FILE` as a scenario for run, check and compare")
	o.traffic.addFlags(cmd)
	o.addCostFlags(cmd)
	o.addEmitFlags(cmd)
	addOverrideFlag(cmd, &o.overrides)
	o.report.addFlags(cmd)
	f.BoolVar(&o.skipSimulation, "no-proof", false, "only calculate the plans, without simulating them")
	f.DurationVar(&o.maxTime, "max-time", o.maxTime,
		"simulate plans for at most `TIME`, and list those that remain unverified; 5m with --traffic")
	f.BoolVar(&o.quiet, "quiet", false, "hide progress messages")
	f.StringVar(&o.jsonPath, "json", "", "write the result as JSON to `FILE` (- for stdout)")
	f.StringVar(&o.markdownPath, "markdown", "", "write the report as Markdown to `FILE` (- for stdout)")
	s.addFullOutputFlag(cmd)
	return cmd
}

// A capacityPlanningState is a planning.Provider together with the scenario file that defines the
// workload to plan for.
type capacityPlanningState struct {
	planning.Provider
	workloadScenario *scenarioText // scenario that defines the workload; nil if the workload is given by flags
}

// runPlan finds the cheapest clusters for the load, verifies them by simulation and writes the
// result. With --cluster it reports the capacity of an existing cluster instead.
func (s *session) runPlan(ctx context.Context, isFlagSet func(flag string) bool, args []string, o *planOptions) error {
	if err := o.validateCostFlags(); err != nil {
		return usageError(err)
	}
	if o.existingClusterScenario != "" {
		if len(args) > 0 {
			return usageError(errors.New("--cluster takes the workload from its own scenario; " +
				"remove the other scenario, or pass extra load with --add FILE"))
		}
		if o.scenarioOutPath != "" {
			return usageError(errors.New("--write cannot be combined with --cluster; " +
				"to write a planned cluster, use `kafkasim plan FILE --write NEW`"))
		}
		if o.findsCeiling && !isFlagSet("max-time") {
			o.maxTime = defaultCeilingMaxTime
		}
		if o.traffic.factor != "" && !isFlagSet("max-time") {
			o.maxTime = defaultLongMaxTime
		}
		return s.reportClusterCapacity(ctx, isFlagSet, o)
	}
	if err := o.validate(args); err != nil {
		return err
	}
	if o.comparesSafety && !isFlagSet("max-time") {
		o.maxTime = defaultLongMaxTime
	}
	providers, err := s.planProviders(isFlagSet, args, o)
	if err != nil {
		return err
	}
	return s.verifyAndWritePlans(ctx, providers, o)
}

// verifyAndWritePlans simulates the plans of each provider, and writes all outputs for the best one.
func (s *session) verifyAndWritePlans(ctx context.Context, providers []*capacityPlanningState, o *planOptions) error {
	out, err := s.createPlanOutputs(o)
	if err != nil {
		return err
	}
	scenarioFile, err := s.files.createOutput(o.scenarioOutPath)
	if err != nil {
		return err
	}
	var shortlist []*planning.Provider
	states := map[*planning.Provider]*capacityPlanningState{}
	for _, p := range providers {
		shortlist = append(shortlist, &p.Provider)
		states[&p.Provider] = p
	}
	planning.Shortlist(shortlist)
	if p := shortlist[0]; p.BestPlan() == nil {
		return errors.Join(s.writeCapacityReport(o, out, p.Report(), p.JSON()), silentExitError(exitObjectiveFailed))
	}
	if err := s.checkEmitDirectory(shortlist[0], o); err != nil {
		return err
	}
	p, err := s.planRunner(o).Recommend(ctx, shortlist)
	if err != nil {
		return err
	}
	s.files.setResultPartial(p.Status.Outcome == planning.Interrupted)
	return errors.Join(
		s.writeCapacityReport(o, out, p.Report(), p.JSON()),
		s.writePlannedScenario(scenarioFile, states[p]),
		s.emitDeployment(p, o),
		planExitError(p.Status),
	)
}

// validate returns a usage error if a flag is invalid for planning a new cluster, that is, without
// --cluster.
func (o *planOptions) validate(args []string) error {
	if o.addedWorkloadPath != "" {
		return usageError(errors.New("--add requires --cluster FILE, the scenario of the existing cluster"))
	}
	if o.diskSize != "" {
		return usageError(errors.New("--disk requires --cluster FILE; for a new cluster, plan chooses the disk size"))
	}
	if len(o.overrides) > 0 && len(args) == 0 {
		return usageError(errors.New("--set requires a scenario, as in kafkasim plan mine.yaml --set PATH=VALUE"))
	}
	if o.scenarioOutPath == "-" {
		return usageError(errors.New("--write cannot write to stdout; use --write FILE"))
	}
	if o.maxTime <= 0 {
		return usageError(fmt.Errorf("--max-time %v is out of range; use a positive duration such as 5m", o.maxTime))
	}
	return nil
}

// fillPlanRequest sets the planning request in p from the scenario named in args, or from the flags
// if args is empty.
func (s *session) fillPlanRequest(
	p *capacityPlanningState,
	isFlagSet func(flag string) bool,
	args []string,
	o *planOptions,
) (err error) {
	if len(args) == 0 {
		p.ObjectiveExpressions = o.objectives
		if isFlagSet("copies") && o.replicationFactor < 1 {
			return usageError(fmt.Errorf("--copies: %d is out of range; use a replication factor from 1 to 9",
				o.replicationFactor))
		}
		p.Request, p.DailyLoad, p.ReplicationFactorReason, err = o.planRequestFromFlags()
		return usageError(err)
	}
	l, err := s.readPlanWorkload(args[0], isFlagSet, o)
	if err != nil {
		return err
	}
	p.workloadScenario = &l.scenarioText
	p.ScenarioSource = l.scenarioText.source
	p.Spec = l.spec
	p.LoadAssumption = l.assumedLoadNote
	if p.Request, err = o.planRequestFromSpec(p.Spec); err != nil {
		return usageError(err)
	}
	p.Request.LowLoadFactor = l.minLoadFactor
	p.Request.HighLoadFactor = l.maxLoadFactor
	return nil
}

// writePlannedScenario saves the recommended cluster as a scenario, unless file is nil. Overrides
// that the file cannot hold are listed in a comment and in a warning.
func (s *session) writePlannedScenario(file *outputFile, p *capacityPlanningState) error {
	if file == nil {
		return nil
	}
	text := p.bestPlanScenario(p.OutputPath)
	if p.workloadScenario != nil && len(p.workloadScenario.overrides) > 0 {
		flags := formatOverrideFlags(p.workloadScenario.overrides)
		text = "# The plan also assumes " + strings.Join(strings.Fields(flags), " ") + "\n" + text
		s.logf("kafkasim: settings of imported or repeated entries cannot be saved; "+
			"run the plan with `kafkasim run %s %s`", result.ShellQuote(p.OutputPath), flags)
	}
	return file.commit([]byte(text))
}

// bestPlanScenario returns the recommended cluster as the text of a scenario to be saved at path.
// References to files in the input scenario are rewritten so that they resolve from path.
func (p *capacityPlanningState) bestPlanScenario(path string) string {
	text := p.ScenarioYAML(&p.Recommendation.Plans[0])
	if p.workloadScenario == nil {
		return text
	}
	return withPathsFrom(path, text, p.workloadScenario.name, p.Spec.Files)
}

// withPathsFrom returns the text of the scenario file source, with references to its files that resolve from path.
func withPathsFrom(path, text, source string, files []scenario.File) string {
	return rewrite.ReplaceFilePaths(text, files, func(name string) string {
		resolved := filepath.Join(filepath.Dir(source), name)
		if filepath.IsAbs(name) ||
			pathRelativeToScenario(source, resolved) == pathRelativeToScenario(path, resolved) {
			return name
		}
		return pathRelativeToScenario(path, resolved)
	})
}

// flagErrors collects errors in flag values, so that they can be reported together.
type flagErrors []error

func (e *flagErrors) add(flag string, err error) {
	if err != nil {
		*e = append(*e, fmt.Errorf("--%s: %w", flag, err))
	}
}

// planRequestFromFlags builds the planning request and the load from the flags, and reports all invalid
// flags together. If it chooses the replication factor itself, replicasReason explains the choice.
func (o *planOptions) planRequestFromFlags() (q *plan.SizingRequest, l plan.DailyLoad, replicasReason string, err error) {
	var errs flagErrors
	recordSize, err := quantity.ParseSize(o.recordSize)
	errs.add("record", err)
	q = o.basePlanRequest(recordSize, &errs)
	low, likely, high, err := parseRateRange(o.ingressRate, recordSize)
	errs.add("in", err)
	retention, err := quantity.ParseDuration(o.retention)
	if err == nil && retention <= 0 {
		err = errors.New("the retention must be greater than 0, such as 3d")
	}
	errs.add("retention", err)
	switch {
	case o.peakToTroughRatio < 1:
		errs.add("swing",
			fmt.Errorf("%g is out of range; use a peak-to-trough ratio of 1 or more", o.peakToTroughRatio))
	case o.consumerGroupCount < 0 || o.consumerGroupCount > 100:
		errs.add("groups", fmt.Errorf("%d is out of range; use 0 to 100", o.consumerGroupCount))
	case o.replicationFactor < 0 || o.replicationFactor > 9:
		errs.add("copies", fmt.Errorf("%d is out of range; use a replication factor from 1 to 9", o.replicationFactor))
	case o.replicationFactor == 1 && q.Demand.ToleratedFailure != plan.Healthy:
		errs.add(
			"copies", errors.New("a partition with one replica cannot survive a broker failure; "+
				"use --survive nothing or a higher replication factor"),
		)
	}
	l = plan.DailyLoad{Peak: likely, PeakToTrough: o.peakToTroughRatio, Retention: retention}
	l.LocalRetention, err = o.parseLocalRetention()
	errs.add("local-retention", err)
	required, err := planning.ParseObjectives(o.objectives, o.consumerGroupCount)
	errs.add("objective", err)
	if len(errs) > 0 {
		return nil, l, "", errors.Join(errs...)
	}
	q.Demand.ApplyObjectives(required)
	q.Demand.ReplicationFactor = float64(o.replicationFactor)
	q.Demand.ConsumerGroupsPerByte = float64(o.consumerGroupCount)
	q.Demand.Autoscaled = o.autoscale && o.consumerGroupCount > 0
	q.UncompressedShare = 1
	q.CanAutoscale = true
	q.Demand.SetLoad(l)
	if o.replicationFactor == 0 {
		replicasReason = q.Demand.ChooseReplicationFactor(required)
	}
	q.LowLoadFactor = float64(low / likely)
	q.HighLoadFactor = float64(high / likely)
	return q, l, replicasReason, nil
}

// parseLocalRetention returns the value of --local-retention, or 0 if it is not set.
func (o *planOptions) parseLocalRetention() (time.Duration, error) {
	if o.localRetention == "" {
		return 0, nil
	}
	local, err := quantity.ParseDuration(o.localRetention)
	if retention, _ := quantity.ParseDuration(o.retention); err == nil &&
		(local <= 0 || (o.ingressRate != "" && local > retention)) {
		err = fmt.Errorf("%s is out of range; it must be greater than 0 and at most --retention", o.localRetention)
	}
	return local, err
}

// planRequestFromSpec builds the planning request for the load and objectives of a scenario.
func (o *planOptions) planRequestFromSpec(spec *scenario.Spec) (*plan.SizingRequest, error) {
	var errs flagErrors
	q := o.basePlanRequest(unit.KiB, &errs)
	local, err := o.parseLocalRetention()
	errs.add("local-retention", err)
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	if err := planning.SetWorkload(q, spec, local); err != nil {
		return nil, err
	}
	if o.readFrom == "" {
		q.Demand.FetchesFromFollowers = plan.AllGroupsFetchFromFollowers(spec)
	}
	return q, nil
}

// basePlanRequest returns a planning request with the flags that apply whether the load comes from
// flags or from a scenario. It appends invalid flags to errs.
func (o *planOptions) basePlanRequest(recordSize unit.Bytes, errs *flagErrors) *plan.SizingRequest {
	q := &plan.SizingRequest{
		LowLoadFactor:  1,
		HighLoadFactor: 1,
		MonthlyGrowth:  o.monthlyGrowthPercent / 100,
		Demand:         plan.Demand{RecordSize: recordSize, Zones: 3},
	}
	d := &q.Demand
	q.CompressionRatio = o.compressionRatio
	d.FetchesFromFollowers = o.readFrom == "nearest"
	d.HasStandby = o.hasStandby
	var err error
	d.ConsumerThroughput, err = parseRate(o.throughputPerConsumer, recordSize)
	errs.add("member", err)
	d.ToleratedConsumerOutage, d.MaxCatchUpTime, err = parseCatchUpTimes(o.consumerDowntimeAndCatchUpTime)
	errs.add("catch-up", err)
	d.MaxRereplicationTime, err = quantity.ParseDuration(o.reReplicationTime)
	errs.add("refill", err)
	d.ToleratedFailure, err = parseFailureToSurvive(o.failureToSurvive)
	errs.add("survive", err)
	if o.monthlyGrowthPercent <= 0 || o.monthlyGrowthPercent > 1000 {
		errs.add("growth",
			fmt.Errorf("%g is out of range; it must be above 0 and at most 1000", o.monthlyGrowthPercent))
	}
	return q
}

// parseRateRange parses a rate such as "200MB/s", a range such as "150..250MB/s", or a record rate
// such as "1M/s", which is multiplied by recordSize. The likely value is the midpoint of the range.
func parseRateRange(text string, recordSize unit.Bytes) (low, likely, high unit.ByteRate, err error) {
	if text == "" {
		return 0, 1, 0,
			errors.New("the peak produce rate is missing; add --in 200MB/s, for example, or pass a scenario")
	}
	from, to, isRange := strings.Cut(text, "..")
	if !isRange {
		to = from
	}
	if high, err = parseRate(to, recordSize); err != nil {
		return 0, 1, 0, err
	}
	low = high
	if isRange {
		if strings.TrimLeft(from, "0123456789. ") == "" {
			from += strings.TrimLeft(to, "0123456789. ")
		}
		if !strings.Contains(from, "/") {
			from += "/s"
		}
		if low, err = parseRate(from, recordSize); err != nil {
			return 0, 1, 0, err
		}
	}
	if high < low {
		return 0, 1, 0, fmt.Errorf("%s is not a valid range; put the lower rate first", text)
	}
	return low, (low + high) / 2, high, nil
}

// parseRate parses a byte rate such as "10MB/s", or a record rate such as "2500/s", which is
// multiplied by recordSize.
func parseRate(text string, recordSize unit.Bytes) (unit.ByteRate, error) {
	number, isRecords := strings.CutSuffix(strings.ReplaceAll(text, " ", ""), "/s")
	if isRecords && !strings.HasSuffix(number, "B") && !strings.HasSuffix(number, "bit") {
		r, err := quantity.ParseThroughput(strings.ReplaceAll(number, "k", "K") + "B/s")
		return r * unit.ByteRate(recordSize), requirePositiveRate(text, r, err)
	}
	r, err := quantity.ParseThroughput(text)
	return r, requirePositiveRate(text, r, err)
}

func requirePositiveRate(text string, r unit.ByteRate, err error) error {
	if err == nil && r <= 0 {
		return fmt.Errorf("%s is out of range; the rate must be greater than 0", text)
	}
	return err
}

// parseCatchUpTimes parses a --catch-up value such as "10min/30min": how long consumers are down, and
// how long they may take to catch up.
func parseCatchUpTimes(text string) (downtime, recoveryTime time.Duration, err error) {
	first, second, ok := strings.Cut(text, "/")
	if !ok {
		return 0, 0, fmt.Errorf("%s is not valid; give the downtime and the catch-up time, as in 10min/30min", text)
	}
	if downtime, err = quantity.ParseDuration(first); err == nil {
		recoveryTime, err = quantity.ParseDuration(second)
	}
	if err == nil && downtime > 0 && recoveryTime == 0 {
		err = errors.New("the catch-up time must be greater than 0, as in 10min/30min")
	}
	return downtime, recoveryTime, err
}

func parseFailureToSurvive(text string) (plan.ClusterState, error) {
	switch text {
	case "nothing":
		return plan.Healthy, nil
	case "broker":
		return plan.BrokerLost, nil
	case "zone":
		return plan.ZoneLost, nil
	}
	return plan.Healthy, fmt.Errorf("%s is not valid; use nothing, broker or zone", text)
}

// parsePlannedScenario parses the scenario generated for a capacity plan. If the workload came from
// a scenario file, referenced files are resolved relative to that file.
func (p *capacityPlanningState) parsePlannedScenario(
	source []byte,
	overrides ...scenario.Override,
) (*scenario.Spec, error) {
	planned := scenarioText{name: "the planned scenario", source: source}
	if p.workloadScenario != nil {
		planned.name = p.workloadScenario.name
		planned.readFile = p.workloadScenario.readFile
		planned.overrides = p.workloadScenario.overrides
	}
	return planned.parseWithOverrides(overrides...)
}
