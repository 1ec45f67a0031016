package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/harness/describe"
	"github.com/kafkasim/kafkasim/harness/login"
	"github.com/kafkasim/kafkasim/harness/monitor"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// fromClusterFlags holds the flags of `kafkasim init --from-cluster`: which live cluster to
// describe and how to measure its traffic.
type fromClusterFlags struct {
	brokerAddress        string
	commandConfigPath    string        // client.properties file; "" for an unauthenticated connection
	offsetSampleInterval time.Duration // time between two samples of the log end offsets; 0 takes one sample
	timeout              time.Duration // time limit for all requests to the cluster, on top of offsetSampleInterval

	prometheusURL             string // URL of the Prometheus server with the cluster's metric history; "" for none
	prometheusCredentialsPath string // file with a bearer token or NAME:PASSWORD
	prometheusTenant          string // tenant ID that is sent to Prometheus in the X-Scope-OrgID header
	prometheusLabels          string // label matchers that select the cluster's series
	historyLookback           string // how much history to query, such as "7d"
}

func (f *fromClusterFlags) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.brokerAddress, "from-cluster", "",
		"describe the running cluster with the bootstrap server `HOST:PORT`")
	cmd.Flags().StringVar(&f.commandConfigPath, "command-config", "",
		"read TLS and SASL settings from `FILE`, as Kafka's own tools do")
	cmd.Flags().DurationVar(&f.offsetSampleInterval, "look", 0,
		"measure produce rates by sampling the log end offsets twice, `TIME` apart, as in 10s")
	cmd.Flags().StringVar(&f.prometheusURL, "prometheus", "",
		"import rates, lag and consumer counts from the Prometheus at `URL` into a CSV file next to the scenario")
	cmd.Flags().StringVar(&f.prometheusCredentialsPath, "prometheus-login", "",
		"read Prometheus credentials from `FILE`: a bearer token or NAME:PASSWORD")
	cmd.Flags().StringVar(&f.prometheusTenant, "prometheus-tenant", "",
		"send this tenant `ID` in the X-Scope-OrgID header, as Mimir and Cortex require")
	cmd.Flags().StringVar(&f.prometheusLabels, "prometheus-labels", "",
		"select only series with these `LABELS`, as in 'cluster=\"orders\"'")
	cmd.Flags().StringVar(&f.historyLookback, "past", "",
		"query this much `TIME` of history from Prometheus, from 1h to 14d (default 1d)")
	cmd.Flags().DurationVar(&f.timeout, "timeout", 30*time.Second, "maximum `TIME` for all requests to the cluster")
}

// isRequested reports whether --from-cluster or one of its related flags was given.
func (f *fromClusterFlags) isRequested(cmd *cobra.Command) bool {
	return slices.ContainsFunc([]string{
		"from-cluster", "command-config", "look", "timeout", "prometheus", "prometheus-login", "prometheus-tenant",
		"prometheus-labels", "past",
	}, cmd.Flags().Changed)
}

// validate returns an error if a flag is out of range or lacks a flag that it depends on.
func (f *fromClusterFlags) validate() error {
	if f.brokerAddress == "" {
		return errors.New("--command-config, --look, --prometheus and --timeout require --from-cluster HOST:PORT")
	}
	host, port, err := net.SplitHostPort(f.brokerAddress)
	number, portErr := strconv.Atoi(port)
	switch {
	case err != nil || host == "" || portErr != nil || number < 1 || number > 65535:
		return fmt.Errorf("--from-cluster %q is not a broker address; use HOST:PORT, as in localhost:9092",
			f.brokerAddress)
	case f.offsetSampleInterval < 0 || f.offsetSampleInterval > 24*time.Hour:
		return fmt.Errorf("--look %v is out of range; it must be from 0s to 24h", f.offsetSampleInterval)
	case f.timeout <= 0:
		return fmt.Errorf("--timeout %v is out of range; it must be more than 0s", f.timeout)
	case f.prometheusURL == "" &&
		f.prometheusCredentialsPath+f.prometheusTenant+f.prometheusLabels+f.historyLookback != "":
		return errors.New(
			"--prometheus-tenant, --prometheus-login, --prometheus-labels and --past require --prometheus URL",
		)
	}
	return nil
}

// describeMeasurement returns the line that announces the wait for --look, or "".
func (f *fromClusterFlags) describeMeasurement() string {
	if f.offsetSampleInterval == 0 {
		return ""
	}
	return fmt.Sprintf("measuring the traffic of %s for %v", f.brokerAddress, f.offsetSampleInterval)
}

// readClientCredentials reads the TLS and SASL settings from a client.properties file. An empty path means a
// plaintext connection without authentication.
func (s *session) readClientCredentials(config string) (login.Login, error) {
	if config == "" {
		return login.Login{}, nil
	}
	text, err := s.files.read(config, maxInputBytes)
	if err != nil {
		return login.Login{}, usageErrorf("cannot read the credentials: %w", err)
	}
	credentials, err := login.ParseClientProperties(config, text, func(path string) ([]byte, error) {
		return s.files.read(path, maxInputBytes)
	})
	if err != nil {
		return login.Login{}, &exitError{exitInvalidInput, err}
	}
	return credentials, nil
}

// fetchCluster queries a live cluster, and Prometheus unless history is nil.
func (s *session) fetchCluster(
	ctx context.Context,
	flags *fromClusterFlags,
	history *metricHistoryQuery,
) (*describe.Cluster, error) {
	credentials, err := s.readClientCredentials(flags.commandConfigPath)
	if err != nil {
		return nil, err
	}
	limited, stop := context.WithTimeout(ctx, flags.timeout+flags.offsetSampleInterval)
	defer stop()
	if line := flags.describeMeasurement(); line != "" {
		s.logf("%s", line)
	}
	cluster, err := describe.Fetch(limited, flags.brokerAddress, credentials, flags.offsetSampleInterval)
	if err == nil && history != nil {
		cluster.MetricHistoryCSVPath = filepath.Base(history.csvPath)
		err = cluster.FetchHistory(limited, history.prometheus, flags.prometheusLabels, history.lookback)
	}
	if ctx.Err() != nil {
		return nil, interruptedErrorf("interrupted while reading the cluster; nothing was written")
	}
	return cluster, err
}

// scenarioFromCluster queries a live cluster and returns a scenario that describes it. The target
// is the path to which the scenario will be written, or "" for stdout.
func (s *session) scenarioFromCluster(
	ctx context.Context,
	flags *fromClusterFlags,
	target string,
) (*newScenario, error) {
	if err := flags.validate(); err != nil {
		return nil, usageError(err)
	}
	history, err := s.newMetricHistoryQuery(flags, target)
	if err != nil {
		return nil, err
	}
	cluster, err := s.fetchCluster(ctx, flags, history)
	if err != nil {
		return nil, err
	}

	text, err := cluster.DayYAML()
	if err != nil {
		return nil, err
	}

	var unread []initMessage
	for _, p := range cluster.FetchProblems {
		unread = append(unread, initMessage{text: "could not read " + p.Text})
	}
	n := &newScenario{
		text: text,
		messages: [][]initMessage{
			unread, newMessages("warning: ", cluster.MetricHistoryWarnings...),
			newMessages("warning: ", cluster.Omissions()...),
		},
		commentsAt:   "start",
		printedLines: render.CountLines(flags.describeMeasurement(), initColumns),
	}
	if history == nil {
		return n, nil
	}

	return n, s.writeBytes(history.csvPath, cluster.HistoryCSV())
}

// A metricHistoryQuery describes the metric history to fetch from Prometheus and the CSV file to
// store it in.
type metricHistoryQuery struct {
	prometheus *monitor.Prometheus
	lookback   time.Duration
	csvPath    string
}

// newMetricHistoryQuery validates the Prometheus flags and builds the query. It returns nil if
// --prometheus was not given.
func (s *session) newMetricHistoryQuery(flags *fromClusterFlags, target string) (*metricHistoryQuery, error) {
	if flags.prometheusURL == "" {
		return nil, nil //nolint:nilnil // nil means that no Prometheus URL was given
	}
	if target == "" {
		return nil, usageErrorf("--prometheus writes a CSV file next to the scenario, " +
			"so the scenario needs a file name, such as mine.yaml")
	}
	p := &metricHistoryQuery{csvPath: strings.TrimSuffix(target, filepath.Ext(target)) + ".measured.csv"}
	if err := checkNotExists(p.csvPath); err != nil {
		return nil, err
	}
	var err error
	p.lookback, err = quantity.ParseDuration(cmp.Or(flags.historyLookback, "1d"))
	if err != nil || p.lookback < time.Hour || p.lookback > 14*24*time.Hour {
		return nil, usageErrorf("--past %q is not valid; use a duration from 1h to 14d",
			flags.historyLookback)
	}
	var token []byte
	if flags.prometheusCredentialsPath != "" {
		if token, err = s.files.read(flags.prometheusCredentialsPath, maxInputBytes); err != nil {
			return nil, usageErrorf("cannot read the credentials: %w", err)
		}
	}
	if p.prometheus, err = monitor.NewPrometheus(flags.prometheusURL, string(token),
		flags.prometheusTenant); err != nil {
		return nil, usageError(err)
	}
	return p, nil
}
