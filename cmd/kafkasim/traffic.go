package main

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// trafficFlags holds --traffic and --for, which set a scenario's traffic key.
type trafficFlags struct{ factor, duration string }

func (f *trafficFlags) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.factor, "traffic", "",
		"multiply the rates of all producers and requests by `FACTOR`, such as 3x")
	cmd.Flags().StringVar(&f.duration, "for", "",
		"with --traffic, change the rates only for the busiest `TIME`, such as 4d, "+
			"starting from today's disk usage; extends a shorter run")
}

// parse returns the requested traffic, or nil without --traffic.
func (f *trafficFlags) parse() (*scenario.Traffic, error) {
	if f.factor == "" {
		if f.duration != "" {
			return nil, usageErrorf("--for requires --traffic, as in --traffic 3x --for 4d")
		}
		return nil, nil //nolint:nilnil // the flag is optional
	}
	var t scenario.Traffic
	var err error
	if t.Factor, err = quantity.ParseFactor(f.factor); err != nil {
		return nil, usageErrorf("--traffic %s %w; use a factor from %vx to %vx, such as 3x",
			f.factor, err, quantity.MinFactor, quantity.MaxFactor)
	}
	if f.duration != "" {
		if t.For, err = quantity.ParseDuration(f.duration); err != nil {
			return nil, usageErrorf("--for %w", err)
		}
		if t.For < time.Second {
			return nil, usageErrorf("--for %s is too short; use at least 1s, such as 90min or 4d",
				f.duration)
		}
	}
	return &t, nil
}

// appendOverrides appends the --set arguments that the flags stand for.
func (f *trafficFlags) appendOverrides(overrides *[]string) error {
	traffic, err := f.parse()
	if traffic != nil {
		*overrides = append(*overrides, traffic.Override().String())
	}
	return err
}
