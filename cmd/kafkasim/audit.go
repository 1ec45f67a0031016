package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/internal/audit/auditpage"
	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

type auditOptions struct {
	files                   fromFilesFlags
	live                    fromClusterFlags
	overrides               []string
	scenarioPath, patchPath string
	sarifPath               string
	formats                 formatPaths
	report                  reportFlag
	quiet                   bool
}

func (s *session) auditCommand() *cobra.Command {
	var o auditOptions
	cmd := &cobra.Command{
		Use:   "audit PATH...",
		Short: "Find settings that can lose records or stop writes",
		Long: "Find the environments that the given files and folders define, simulate ordinary failures, " +
			"and list the findings, worst first. " +
			"Each finding has its file and line, its simulated consequence and a tested fix. " +
			"Your files are never changed.\n\n" +
			"Environments come from overlays, values files, tfvars files, profiles and folder names. " +
			"An environment is production unless " +
			"its name or content shows that it is not. Findings outside production do not affect the exit code and " +
			"are not patched.\n\n" +
			"Clusters and topics are read from server.properties, Docker Compose, Strimzi, " +
			"Confluent for Kubernetes, Terraform, StatefulSets, " +
			"Ansible variables, and the output of Kafka's tools with --describe. " +
			"Helm charts are rendered and Kustomize overlays are built. " +
			"Clients are read from source code, and from the settings of Spring, Quarkus, Micronaut, Connect, " +
			"Streams, .NET and librdkafka, " +
			"also in Deployments and ConfigMaps.\n\n" +
			"To accept a finding, write the comment `kafkasim:ignore RULE REASON` on its line or the line above, " +
			"or list it in " +
			".kafkasim.yaml. That file can also exclude paths and mark environments as production.\n\n" +
			"The exit code is 99 if production has a critical finding. " +
			"It is 98 if a guess or something unread could hide one, " +
			"or if no environment is production, and 0 otherwise.",
		Example: "  kafkasim audit .\n" +
			"  kafkasim audit . --environment staging\n" +
			"  kafkasim audit deploy/ app/ --rate 20MB/s --patch fixes.patch\n" +
			"  kafkasim audit --from-cluster kafka1:9093 --command-config client.properties",
		Args: argCountBetween(0, math.MaxInt),
		RunE: func(cmd *cobra.Command, paths []string) error {
			switch isLive := o.live.isRequested(cmd); {
			case isLive == (len(paths) > 0):
				return usageErrorf("give either files and folders, as in `kafkasim audit .`, " +
					"or --from-cluster HOST:PORT")
			case isLive && o.patchPath+o.files.environment+o.files.cluster+o.files.profile != "":
				return usageErrorf("--patch, --environment, --cluster and --profile apply to files; " +
					"for a live cluster, the findings include the commands that fix them")
			case o.patchPath == "-" || o.scenarioPath == "-" || o.sarifPath == "-":
				return usageErrorf("--patch, --write and --sarif cannot write to stdout; give a file name")
			}
			return s.runAudit(cmd.Context(), paths, &o)
		},
	}
	o.files.addFlags(cmd, fmt.Sprintf("%d/s", draft.AssumedRate))
	o.live.addFlags(cmd)
	o.report.addFlags(cmd)
	addOverrideFlag(cmd, &o.overrides)
	flags := cmd.Flags()
	flags.Lookup("report").Usage = "write the findings as an HTML page to `FILE`"
	flags.StringVar(&o.scenarioPath, "write", "", "save the scenario of the first production environment to `FILE`")
	flags.StringVar(&o.patchPath, "patch", "", "write the fixes to `FILE` as a diff for git apply or patch -p1")
	o.formats.addFlags(cmd, "the findings")
	flags.StringVar(&o.sarifPath, "sarif", "", "write the findings as SARIF 2.1.0 to `FILE`")
	flags.BoolVar(&s.printAllTables, "full", false,
		"show all findings in detail, and all failures, assumptions and notes")
	flags.BoolVar(&o.quiet, "quiet", false, "do not show progress")
	return cmd
}

// An auditInput is a repository or a live cluster to audit.
type auditInput struct {
	run   func(context.Context, audit.Simulator) (*audit.Report, error)
	setup *audit.Setup // the setup that is priced; may be nil
	text  []byte       // the scenario for --write

	isMSK bool
	// writePatch writes the fixes and marks the findings that they cover. It is nil for a live cluster.
	writePatch func(*audit.Report) error
}

func (s *session) runAudit(ctx context.Context, paths []string, o *auditOptions) error {
	overrides, err := parseOverrides(o.overrides)
	if err != nil {
		return err
	}
	steps, stopSteps := s.showSteps(ctx, "audit", "reading the configuration", o.quiet)
	defer stopSteps()
	var in *auditInput
	if len(paths) > 0 {
		in, err = s.auditInputFromFiles(ctx, paths, o, overrides)
	} else {
		in, err = s.auditInputFromCluster(ctx, o, overrides)
	}
	if err != nil {
		return err
	}
	if err := s.reserveOutputs(o.formats, o.report, o.patchPath, o.scenarioPath, o.sarifPath); err != nil {
		return err
	}
	report, err := in.run(ctx, s.auditSimulator(steps, o.quiet))
	stopSteps()
	if ctx.Err() != nil {
		if len(paths) > 0 && !o.formats.usesStdout() {
			s.printUnsimulatedAudit(context.WithoutCancel(ctx), in)
		}
		return interruptedErrorf("interrupted; no file was written")
	}
	if err != nil {
		return err
	}
	report.Version = kafkasim.Version
	if in.setup != nil {
		plan.AddAuditCost(report, in.setup, in.isMSK)
	}
	var patchErr error
	if o.patchPath != "" {
		patchErr = in.writePatch(report)
	}
	err = errors.Join(patchErr, s.writeBytes(o.scenarioPath, in.text), s.writeAudit(report.WithPaths(), o))
	if err != nil {
		return err
	}
	return silentExitError(
		map[string]int{"fail": exitObjectiveFailed, "inconclusive": exitInconclusive}[report.Verdict],
	)
}

// printUnsimulatedAudit prints the findings of an interrupted audit of files, which the rules find
// without a simulation.
func (s *session) printUnsimulatedAudit(ctx context.Context, in *auditInput) {
	report, err := in.run(ctx, nil)
	if err != nil {
		return
	}
	report.Version = kafkasim.Version
	report.MarkInterrupted()
	_ = s.writeFormats(formatPaths{}, formatWriters{ // The session reports an error of stdout.
		writeTable: func(w io.Writer, options render.TerminalOptions) error {
			return auditpage.WriteAudit(w, report.WithPaths(), options)
		},
	})
}

// isAuditBrief reports whether the only output is the short one in the terminal.
func (s *session) isAuditBrief(o *auditOptions) bool {
	return !s.printAllTables && o.formats.jsonPath+o.formats.markdownPath+o.sarifPath+o.report.path == "" &&
		!s.isInGitHubActions()
}

func (s *session) isInGitHubActions() bool { return s.getenv("GITHUB_ACTIONS") == "true" }

func (s *session) writeAudit(r *audit.Report, o *auditOptions) error {
	page := auditpage.Report(r)
	err := s.writeFormats(o.formats, formatWriters{
		writeJSON:     func(w io.Writer) error { return writeIndentedJSON(w, r) },
		writeMarkdown: page.WriteMarkdown,
		writeTable: func(w io.Writer, options render.TerminalOptions) error {
			return auditpage.WriteAudit(w, r, options)
		},
	})
	if s.isInGitHubActions() {
		log := s.stdout
		if o.formats.usesStdout() { // GitHub also reads commands from stderr.
			log = s.stderr
		}
		err = errors.Join(err, auditpage.WriteAuditAnnotations(verbatimWriter{log}, r))
	}
	err = errors.Join(err, s.writeFile(o.sarifPath, func(w io.Writer) error {
		return auditpage.WriteAuditSARIF(w, r)
	}))
	return errors.Join(err, o.report.write(s, o.quiet, page.WriteHTML))
}

// auditSimulator returns a simulator that shows each step on a terminal, and otherwise prints each new
// one on stderr. The steps of a short audit are not worth printing.
func (s *session) auditSimulator(steps *progressDisplay, quiet bool) audit.Simulator {
	start := time.Now()
	shown := new(sync.Map)
	return func(ctx context.Context, what string, spec *scenario.Spec) (*result.Set, error) {
		steps.setStep(what)
		if !quiet && steps.style == noProgress && time.Since(start) > time.Second {
			if _, wasShown := shown.LoadOrStore(what, true); !wasShown {
				s.logf("%s", what)
			}
		}

		var o study.Options
		if !spec.NeedsYearlyModel() && batch.EstimateWork(spec) > float64(budget.AuditRun) {
			o.Model.Plane = modelname.Flow
			o.Skip[study.Windows] = true
		}
		r, err := s.judge(ctx, spec, o, silentProgress())
		if err != nil {
			return nil, fmt.Errorf("%s: %w", what, err)
		}
		return r.Set, nil
	}
}
