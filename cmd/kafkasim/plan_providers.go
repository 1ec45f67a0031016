package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/hardware"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// defaultLongMaxTime replaces the default of --max-time with --safety and --traffic, which judge several clusters.
const defaultLongMaxTime = 5 * time.Minute

// costFlags holds the flags of `kafkasim plan` that select providers, prices and options to compare.
type costFlags struct {
	providers                          []string
	discountPercent, commitmentPercent float64
	optimizes, comparesSafety          bool
}

// A percentFlag is a number that may be followed by a percent sign.
type percentFlag float64

func (p *percentFlag) String() string { return fmt.Sprint(float64(*p)) }
func (*percentFlag) Type() string     { return "float64" }

func (p *percentFlag) Set(text string) error {
	value, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(text, "%")), 64)
	*p = percentFlag(value)
	return err
}

func (o *planOptions) addCostFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringSliceVar(&o.providers, "provider",
		nil, "plan for `PROVIDER`: aws (the default), msk, msk-express, gcp or azure; "+
			"all or a comma-separated list compares them")
	f.StringVar(&o.load.ReadFrom, "read-from",
		"", "the `REPLICA` that consumers fetch from: leader or nearest (default: nearest only if all groups fetch "+
			"from followers)")
	f.Var((*percentFlag)(&o.discountPercent), "discount", "take `PERCENT` off the whole bill")
	f.Var((*percentFlag)(&o.commitmentPercent), "commitment",
		"take `PERCENT` off instances, as a savings plan or reservation does; MSK brokers are excluded")
	f.Float64Var(&o.load.CompressionRatio, "compressible", 0,
		"count compression as a saving: records that are not compressed yet would shrink by `RATIO`")
	f.BoolVar(&o.optimizes, "optimize", false,
		"apply the savings that keep replication and retention, such as follower fetching and tiered storage")
	f.BoolVar(&o.load.HasStandby, "standby", false,
		"add a mirrored cluster in another region, and report its RPO and RTO")
	f.BoolVar(&o.comparesSafety, "safety",
		false, "compare acks, replication factors, zones and a standby by cost, nines, RPO and RTO; "+
			"raises the default --max-time to 5m")
}

// validateCostFlags reports all invalid cost and emit flags together, and expands --provider all.
func (o *planOptions) validateCostFlags() error {
	var errs []error
	check := func(isValid bool, flag, format string, args ...any) {
		if !isValid {
			errs = append(errs, fmt.Errorf("--%s: %s", flag, fmt.Sprintf(format, args...)))
		}
	}
	named := o.providers
	if i := slices.Index(named, "ec2"); i >= 0 { // Reports call this provider Kafka on EC2.
		named[i] = "aws"
	}
	for _, name := range named {
		check(name == "all" || slices.Contains(hardware.Providers, name), "provider",
			"%q is not valid; use %s or all", name, strings.Join(hardware.Providers, ", "))
	}
	o.providers = slices.DeleteFunc(slices.Clone(hardware.Providers), func(name string) bool {
		return !slices.Contains(named, name) && !slices.Contains(named, "all")
	})
	check(len(named) == 0 || o.cataloguePath == "", "provider",
		"--catalogue replaces the built-in providers; use only one of the two flags")
	check(slices.Contains([]string{"", "leader", "nearest"}, o.load.ReadFrom), "read-from",
		"%q is not valid; use leader or nearest", o.load.ReadFrom)
	const percentage = "%g is out of range; use a percentage from 0 to 99"
	check(o.discountPercent >= 0 && o.discountPercent <= 99, "discount", percentage, o.discountPercent)
	check(o.commitmentPercent >= 0 && o.commitmentPercent <= 99, "commitment", percentage, o.commitmentPercent)
	ratio := o.load.CompressionRatio
	check(ratio == 0 || (ratio >= 1 && ratio <= 100), "compressible",
		"%g is out of range; use a ratio from 1 to 100, such as 2.5", ratio)
	check(slices.Contains([]string{"", emitStrimzi, emitTerraform}, o.emitFormat), "emit",
		"%q is not valid; use strimzi or terraform", o.emitFormat)
	check((o.emitFormat == "") == (o.emitDirectory == ""), "emit",
		"give both a format and a folder, as in --emit strimzi --out deploy")
	o.checkFlagCombinations(check)
	return errors.Join(errs...)
}

// checkFlagCombinations checks the flags that need or exclude --cluster, --ceiling or --traffic.
func (o *planOptions) checkFlagCombinations(check func(isValid bool, flag, format string, args ...any)) {
	if o.load.FindsCeiling {
		check(o.existingClusterScenario != "", "ceiling",
			"name the scenario to test, as in --cluster mine.yaml --ceiling")
		check(o.addedWorkloadPath == "" && !o.skipSimulation && !o.load.HasStandby && o.load.ReadFrom == "" &&
			o.load.LocalRetention == "", "ceiling",
			"it simulates the scenario as written; remove --add, --no-proof, --standby, "+
				"--read-from and --local-retention, or use --set")
	}
	hasTraffic := o.traffic != trafficFlags{}
	if o.emitFormat == "" {
		check(!hasTraffic || o.existingClusterScenario != "", "traffic",
			"name the scenario of the existing cluster, as in --cluster mine.yaml --traffic 3x")
	} else if traffic, _ := o.traffic.parse(); o.existingClusterScenario == "" {
		factor := cmp.Or(traffic, &scenario.Traffic{Factor: 3}).Factor
		check(!hasTraffic,
			"traffic", "--emit writes a new cluster for a permanent load; remove --traffic and --for, "+
				"and use `kafkasim plan FILE --set %s%s`",
			result.ShellQuote(scenario.Traffic{Factor: factor}.Override().String()), o.formatEmitFlags())
	}
	check(!hasTraffic || !o.load.FindsCeiling,
		"ceiling", "it searches for the highest traffic itself, so it cannot be combined with --traffic; "+
			"remove one of the two flags")
	check(!hasTraffic || o.addedWorkloadPath == "", "add",
		"it cannot be combined with --traffic; copy the workload into the scenario, and remove --add")
	check(!hasTraffic || o.load.LocalRetention == "", "local-retention",
		"it cannot be combined with --traffic; use --set to enable tiered storage for the topics")
	if o.existingClusterScenario != "" {
		const newCluster = "%s a new cluster, so it cannot be combined with --cluster; remove it, " +
			"or plan a new cluster with `kafkasim plan %s`"
		args := o.formatNewClusterArgs()
		check(!o.optimizes, "optimize", newCluster, "it lowers the cost of", args+" --optimize")
		check(!o.comparesSafety, "safety", newCluster, "it compares designs for", args+" --safety")
		check(o.emitFormat == "", "emit", newCluster, "it writes the files for", args+o.formatEmitFlags())
		check(o.instanceTypeGlob == "*", "machines", newCluster, "it selects the instance types of",
			args+" --machines "+result.ShellQuote(o.instanceTypeGlob))
		check(len(o.providers) < 2 || hasTraffic, "provider",
			"--cluster is priced at one provider; name only one, or add --traffic 1x to compare several")
	}
}

// formatNewClusterArgs returns the arguments with which `kafkasim plan` sizes a new cluster for the
// load of --cluster and --traffic.
func (o *planOptions) formatNewClusterArgs() string {
	args := result.ShellQuote(o.existingClusterScenario)
	if traffic, _ := o.traffic.parse(); traffic != nil { // An invalid factor is reported later.
		traffic.For = 0 // A new cluster is sized for a permanent load.
		args += " --set " + result.ShellQuote(traffic.Override().String())
	}
	return args
}

// loadCatalogues returns the user's catalogue, those of --provider, or else that of defaultProvider.
func (s *session) loadCatalogues(o *planOptions, defaultProvider string) (all []*sizing.Catalogue, err error) {
	all = lists.Map(o.providers, sizing.ProviderCatalogue)
	if o.cataloguePath != "" {
		text, err := s.files.read(o.cataloguePath, maxInputBytes)
		if err != nil {
			return nil, fmt.Errorf("cannot read the catalogue: %w", err)
		}
		c, err := sizing.ParseCatalogue(text)
		if err != nil {
			return nil, &exitError{exitInvalidInput, fmt.Errorf("%s: %w", o.cataloguePath, err)}
		}
		all = append(all, c)
	}
	if len(all) == 0 {
		all = append(all, sizing.ProviderCatalogue(defaultProvider))
	}
	for _, c := range all {
		c.Discounts = sizing.Discounts{Negotiated: o.discountPercent / 100, Commitment: o.commitmentPercent / 100}
	}
	return all, nil
}

// planProviders calculates the plans of each requested provider.
func (s *session) planProviders(args []string, o *planOptions) (all []*plan.Provider, err error) {
	catalogues, err := s.loadCatalogues(o, "aws")
	if err != nil {
		return nil, err
	}
	catalogues, err = plan.FilterInstanceTypes(catalogues, o.instanceTypeGlob)
	if err = cmp.Or(err, o.checkEmitFormat(catalogues)); err != nil {
		return nil, usageError(err)
	}
	request, err := s.readPlanRequest(args, o)
	if err != nil {
		return nil, err
	}
	request.OutputPath = cmp.Or(o.scenarioOutPath, planpage.PlaceholderOutputPath)

	for _, c := range catalogues {
		if o.emitFormat != "" {
			c.UseDefaultPlatform()
		}
		p := request.ForCatalogue(c, scenarioText{name: "the planned scenario"}.planSource().Parse)
		if o.optimizes {
			if err := p.Optimize(); err != nil {
				return nil, s.reportPlanError(err)
			}
		}
		all = append(all, p)
	}
	return all, nil
}

// readPlanRequest returns the request for the scenario named in args, or for the flags if args is empty.
func (s *session) readPlanRequest(args []string, o *planOptions) (*plan.Provider, error) {
	if len(args) == 0 {
		p, err := o.load.NewProvider()
		return p, usageError(err)
	}

	w, _, err := s.readPlanWorkload(args[0], o)
	if err != nil {
		return nil, err
	}
	p, err := w.NewProvider()
	return p, usageError(err)
}
