package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// yearsFlag is --years, of each subcommand that judges a scenario.
type yearsFlag int

func (y *yearsFlag) add(cmd *cobra.Command) {
	cmd.Flags().IntVar((*int)(y), "years", 0, "what a `NUMBER` of years cost, in place of the scenario's duration: with the failures that it draws at random, else with those that its machines usually have")
}

// over gives scenarios as many years, where somebody asked for them.
func (y yearsFlag) over(specs []*scenario.Spec) error {
	if y < 0 || y > 100 {
		return usage(fmt.Errorf("--years %d: write a whole number from 1 to 100", int(y)))
	}
	for i := range specs {
		if y > 0 {
			specs[i] = specs[i].OverYears(int(y))
		}
	}
	return nil
}

func (y yearsFlag) overOne(spec **scenario.Spec) error {
	one := []*scenario.Spec{*spec}
	err := y.over(one)
	*spec = one[0]
	return err
}

// overSides does so with those sides that are run, and returns them.
func (y yearsFlag) overSides(sides []side) ([]*scenario.Spec, error) {
	var specs []*scenario.Spec
	for i := range sides {
		if sides[i].spec == nil {
			continue
		}
		if err := y.overOne(&sides[i].spec); err != nil {
			return nil, err
		}
		specs = append(specs, sides[i].spec)
	}
	return specs, nil
}
