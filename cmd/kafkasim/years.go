package main

import (
	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// yearsFlag is the value of --years, which replaces a scenario's duration with a number of years.
// It is 0 if the flag is not set.
type yearsFlag int

func (y *yearsFlag) addFlags(cmd *cobra.Command) {
	cmd.Flags().IntVar(
		(*int)(y),
		"years",
		0,
		"simulate `N` years instead of the scenario's duration, with the faults of year, or else its random faults and "+
			"typical hardware failures",
	)
}

func (y yearsFlag) validate() error {
	if y < 0 || y > 100 {
		return usageErrorf("--years %d is out of range; use 1 to 100", int(y))
	}
	return nil
}

// applyToSpec replaces a spec with one that lasts y years, unless y is 0.
func (y yearsFlag) applyToSpec(spec **scenario.Spec) error {
	if err := y.validate(); err != nil {
		return err
	}
	if y > 0 {
		*spec = (*spec).ExtendedToYears(int(y))
	}
	return nil
}

// applyToComparisonInputs applies --years to each input of a comparison that is a scenario, and
// returns the resulting specs.
func (y yearsFlag) applyToComparisonInputs(sides []comparisonInput) ([]*scenario.Spec, error) {
	var specs []*scenario.Spec
	for i := range sides {
		if sides[i].spec == nil {
			continue
		}
		if err := y.applyToSpec(&sides[i].spec); err != nil {
			return nil, err
		}
		specs = append(specs, sides[i].spec)
	}
	return specs, nil
}
