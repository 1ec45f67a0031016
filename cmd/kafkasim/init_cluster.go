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
	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// A fromCluster says which cluster to describe, and how long to look at it.
type fromCluster struct {
	address string
	config  string        // the file that says how to log in; "": a plain connection
	look    time.Duration // between the two looks at the ends of the logs; 0: one look
	timeout time.Duration // for all answers, beside look

	prometheus string // that has seen the cluster's past; "" for none
	token      string // the file that has its login
	tenant     string // sent as X-Scope-OrgID
	labels     string // that select the cluster's series there
	past       string // how much of it
}

func (f *fromCluster) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.address, "from-cluster", "", "describe the cluster that the broker at `HOST:PORT` belongs to")
	cmd.Flags().StringVar(&f.config, "command-config", "", "log in as Kafka's own tools do with this `FILE`: TLS, SASL")
	cmd.Flags().DurationVar(&f.look, "look", 0, "take rates from two looks at the ends of the logs, this long apart, as in 10s")
	cmd.Flags().StringVar(&f.prometheus, "prometheus", "", "take rates, lag and members from the Prometheus at `URL`, into a table beside the scenario")
	cmd.Flags().StringVar(&f.token, "prometheus-login", "", "log in to Prometheus with what `FILE` has: a bearer token, or NAME:PASSWORD")
	cmd.Flags().StringVar(&f.tenant, "prometheus-tenant", "", "send this tenant `ID` in the X-Scope-OrgID header, as Mimir and Cortex require")
	cmd.Flags().StringVar(&f.labels, "prometheus-labels", "", "take only series with these `LABELS`, as in 'cluster=\"orders\"'")
	cmd.Flags().StringVar(&f.past, "past", "", "how much of the past to ask Prometheus for: `TIME` from 1h to 14d, by default a day")
	cmd.Flags().DurationVar(&f.timeout, "timeout", 30*time.Second, "how long the cluster may take to answer all that it is asked")
}

// asked reports whether a cluster is to be described.
func (f *fromCluster) asked(cmd *cobra.Command) bool {
	return slices.ContainsFunc([]string{
		"from-cluster", "command-config", "look", "timeout", "prometheus", "prometheus-login", "prometheus-tenant", "prometheus-labels", "past",
	}, cmd.Flags().Changed)
}

// check refuses what cannot be done.
func (f *fromCluster) check() error {
	if f.address == "" {
		return errors.New("--command-config, --look, --prometheus and --timeout belong to --from-cluster HOST:PORT")
	}
	host, port, err := net.SplitHostPort(f.address)
	number, notNumber := strconv.Atoi(port)
	switch {
	case err != nil || host == "" || notNumber != nil || number < 1 || number > 65535:
		return fmt.Errorf("--from-cluster %q is no address of a broker; write HOST:PORT, as in localhost:9092", f.address)
	case f.look < 0 || f.look > 24*time.Hour:
		return fmt.Errorf("--look %v is out of range; it must be from 0s to 24h", f.look)
	case f.timeout <= 0:
		return fmt.Errorf("--timeout %v is out of range; it must be more than 0s", f.timeout)
	case f.prometheus == "" && f.token+f.tenant+f.labels+f.past != "":
		return errors.New("--prometheus-tenant, --prometheus-login, --prometheus-labels and --past belong to --prometheus URL")
	}
	return nil
}

// login is what a client.properties says; without one a plain connection.
func (s *session) login(config string) (login.Login, error) {
	if config == "" {
		return login.Login{}, nil
	}
	text, err := s.files.read(config, maxSource)
	if err != nil {
		return login.Login{}, usage(fmt.Errorf("cannot read the login: %w", err))
	}
	as, err := login.Read(config, text, func(path string) ([]byte, error) { return s.files.read(path, maxSource) })
	if err != nil {
		return login.Login{}, &codedError{exitInvalid, err}
	}
	return as, nil
}

// describe is a scenario of a cluster that runs, to stand at target; "" for stdout.
func (s *session) describe(ctx context.Context, from *fromCluster, target string) ([]byte, error) {
	if err := from.check(); err != nil {
		return nil, usage(err)
	}
	past, err := s.past(from, target)
	if err != nil {
		return nil, err
	}
	as, err := s.login(from.config)
	if err != nil {
		return nil, err
	}
	limited, stop := context.WithTimeout(ctx, from.timeout+from.look)
	defer stop()
	if from.look > 0 {
		s.say("looking at %s for %v", from.address, from.look)
	}
	cluster, err := describe.Look(limited, from.address, as, from.look)
	if err == nil && past != nil {
		cluster.PastFile = filepath.Base(past.file)
		err = cluster.Remember(limited, past.from, from.labels, past.long)
	}
	if ctx.Err() != nil {
		return nil, &codedError{exitInterrupted, errors.New("interrupted before the cluster was described; nothing is written")}
	}
	if err != nil {
		return nil, err
	}
	for _, text := range cluster.Untold {
		s.say("unknown: %s", text)
	}
	for _, text := range cluster.Warnings {
		s.say("warning: %s", text)
	}
	text, err := cluster.Scenario()
	if err != nil || past == nil {
		return text, err
	}
	f, err := s.files.create(past.file)
	if err != nil {
		return nil, err
	}
	return text, f.commit(cluster.Measured())
}

// A past is what a Prometheus shall be asked for, and the file that gets it.
type past struct {
	from *monitor.Prometheus
	long time.Duration
	file string
}

// past checks what was said of a Prometheus; nil without one.
func (s *session) past(from *fromCluster, target string) (*past, error) {
	if from.prometheus == "" {
		return nil, nil //nolint:nilnil // nobody is asked
	}
	if target == "" {
		return nil, usage(errors.New("--prometheus writes a table beside the scenario; name the scenario's file"))
	}
	p := &past{file: strings.TrimSuffix(target, filepath.Ext(target)) + ".measured.csv"}
	if err := mustBeNew(p.file); err != nil {
		return nil, err
	}
	var err error
	if p.long, err = quantity.ParseDuration(cmp.Or(from.past, "1d")); err != nil || p.long < time.Hour || p.long > 14*24*time.Hour {
		return nil, usage(fmt.Errorf("--past %q is no time from 1h to 14d", from.past))
	}
	var token []byte
	if from.token != "" {
		if token, err = s.files.read(from.token, maxSource); err != nil {
			return nil, usage(fmt.Errorf("cannot read the login: %w", err))
		}
	}
	if p.from, err = monitor.At(from.prometheus, string(token), from.tenant); err != nil {
		return nil, usage(err)
	}
	return p, nil
}
