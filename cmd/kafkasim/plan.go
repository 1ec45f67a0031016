package main

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

type planOptions struct {
	formatPaths
	costFlags
	emitFlags

	traffic trafficFlags

	load *plan.Flags

	cataloguePath, instanceTypeGlob, existingClusterScenario string
	addedWorkloadPath                                        string
	scenarioOutPath                                          string
	overrides                                                []string
	skipSimulation, quiet                                    bool
	// time limit for simulating all candidate clusters
	maxTime time.Duration
	report  reportFlag
}

func (s *session) planCommand() *cobra.Command {
	o := planOptions{load: plan.DefaultFlags(), instanceTypeGlob: "*", maxTime: 55 * time.Second}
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
			o.load.IsSet = cmd.Flags().Changed
			return s.runPlan(cmd.Context(), args, &o)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.load.IngressRate, "in", "",
		"peak produce `RATE` after compression, in bytes (200MB/s), in records (1M/s) or as a range (150..250MB/s)")
	f.Float64Var(&o.load.PeakToTroughRatio, "swing", o.load.PeakToTroughRatio,
		"`RATIO` of the daily peak to the daily trough; 1 means constant traffic")
	f.IntVar(&o.load.ConsumerGroupCount, "groups", o.load.ConsumerGroupCount,
		"plan for `N` consumer groups that each read all records")
	f.StringVar(&o.load.Retention, "retention", o.load.Retention, "retention `TIME`")
	f.StringVar(&o.load.LocalRetention, "local-retention", "",
		"retention `TIME` on the brokers' disks; older records are in tiered storage")
	f.IntVar(&o.load.ReplicationFactor, "copies",
		0, "use replication factor `N` (default: what --survive and durability objectives require); "+
			"also --rf or --replication-factor")
	f.StringVar(&o.load.FailureToSurvive, "survive", o.load.FailureToSurvive,
		"the `FAILURE` to survive at peak load: nothing, broker or zone")
	f.StringVar(&o.load.RecordSize, "record", o.load.RecordSize, "mean record `SIZE`")
	f.StringVar(&o.load.ThroughputPerConsumer, "member", o.load.ThroughputPerConsumer,
		"processing `RATE` of one consumer, in bytes or in records (2500/s)")
	f.StringVar(&o.load.CatchUpTimes, "catch-up", o.load.CatchUpTimes,
		"how long all consumers may be down, and how long they may then take to catch up, as `DOWN/CATCHUP`")
	f.BoolVar(&o.load.Autoscale, "autoscale", false, "scale the consumers with KEDA")
	f.StringVar(&o.load.RereplicationTime, "refill", o.load.RereplicationTime,
		"maximum `TIME` to re-replicate a lost disk; 0s means no limit")
	f.StringArrayVar(&o.load.Objectives, "objective", nil,
		"an `OBJECTIVE` to meet, such as 'max(lag.time) < 5 min'; repeatable")
	f.Var((*percentFlag)(&o.load.MonthlyGrowthPercent), "growth", "monthly traffic growth in `PERCENT`")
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
	f.BoolVar(&o.load.FindsCeiling, "ceiling",
		false, "with --cluster, find the highest load that meets the objectives with no growing backlog; "+
			"lowers the default --max-time to 29s")
	f.StringVar(&o.load.DiskSize, "disk", "", "with --cluster, the disk `SIZE` per broker, such as 2TB")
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

// runPlan finds the cheapest clusters for the load, verifies them by simulation and writes the
// result. With --cluster it reports the capacity of an existing cluster instead.
func (s *session) runPlan(ctx context.Context, args []string, o *planOptions) error {
	if err := o.validateCostFlags(); err != nil {
		return usageError(err)
	}
	if o.existingClusterScenario != "" {
		if len(args) > 0 {
			return usageErrorf("--cluster takes the workload from its own scenario; " +
				"remove the other scenario, or pass extra load with --add FILE")
		}
		if o.scenarioOutPath != "" {
			return usageErrorf("--write cannot be combined with --cluster; " +
				"to write a planned cluster, use `kafkasim plan FILE --write NEW`")
		}
		if o.load.FindsCeiling && !o.load.IsSet("max-time") {
			o.maxTime = defaultCeilingMaxTime
		}
		if o.traffic.factor != "" && !o.load.IsSet("max-time") {
			o.maxTime = defaultLongMaxTime
		}
		return s.reportClusterCapacity(ctx, o)
	}
	if err := o.validate(args); err != nil {
		return err
	}
	if o.comparesSafety && !o.load.IsSet("max-time") {
		o.maxTime = defaultLongMaxTime
	}
	providers, err := s.planProviders(args, o)
	if err != nil {
		return err
	}
	return s.verifyAndWritePlans(ctx, providers, o)
}

// verifyAndWritePlans simulates the plans of each provider, and writes all outputs for the best one.
func (s *session) verifyAndWritePlans(ctx context.Context, providers []*plan.Provider, o *planOptions) error {
	if err := s.reserveOutputs(o.formatPaths, o.report, o.scenarioOutPath); err != nil {
		return err
	}
	plan.Shortlist(providers)
	if p := providers[0]; p.BestPlan() == nil {
		return errors.Join(s.writeCapacityReport(o, p.Report(), p.JSON()), silentExitError(exitObjectiveFailed))
	}
	if err := s.checkEmitDirectory(providers[0], o); err != nil {
		return err
	}
	p, err := s.planRunner(o).Recommend(ctx, providers)
	if err != nil {
		return err
	}
	s.files.setResultPartial(p.Status.Outcome == plan.Interrupted)
	return errors.Join(
		s.writeCapacityReport(o, p.Report(), p.JSON()),
		s.writePlannedScenario(o.scenarioOutPath, p),
		s.emitDeployment(p, o),
		planExitError(p.Status),
	)
}

// validate returns a usage error if a flag is invalid for planning a new cluster, that is, without
// --cluster.
func (o *planOptions) validate(args []string) error {
	if o.addedWorkloadPath != "" {
		return usageErrorf("--add requires --cluster FILE, the scenario of the existing cluster")
	}
	if o.load.DiskSize != "" {
		return usageErrorf("--disk requires --cluster FILE; for a new cluster, plan chooses the disk size")
	}
	if len(o.overrides) > 0 && len(args) == 0 {
		return usageErrorf("--set requires a scenario, as in kafkasim plan mine.yaml --set PATH=VALUE")
	}
	if o.scenarioOutPath == "-" {
		return usageErrorf("--write cannot write to stdout; use --write FILE")
	}
	if o.maxTime <= 0 {
		return usageErrorf("--max-time %v is out of range; use a positive duration such as 5m", o.maxTime)
	}
	return nil
}

// writePlannedScenario saves the recommended cluster as a scenario, unless path is "". Overrides
// that the file cannot hold are listed in a comment and in a warning.
func (s *session) writePlannedScenario(path string, p *plan.Provider) error {
	if path == "" {
		return nil
	}
	text := p.ScenarioYAML(&p.Recommendation.Plans[0])
	if p.Source != nil {
		text = withPathsFrom(p.OutputPath, text, p.Source.Name, p.Spec.Files)
	}
	if p.Source != nil && len(p.Source.Overrides) > 0 {
		flags := plan.FormatOverrideFlags(p.Source.Overrides)
		text = "# The plan also assumes " + strings.Join(strings.Fields(flags), " ") + "\n" + text
		s.logf("kafkasim: settings of imported or repeated entries cannot be saved; "+
			"run the plan with `kafkasim run %s %s`", result.ShellQuote(p.OutputPath), flags)
	}
	return s.writeBytes(path, []byte(text))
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
