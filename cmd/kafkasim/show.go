package main

import (
	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/scenarios"
)

func (s *session) showCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "show NAME",
		Short:   "Print a built-in scenario with its comments",
		Example: "  kafkasim show leader-crash-acks-1 > mine.yaml",
		Args:    argCountBetween(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			embedded, found := scenarios.ByName(args[0])
			if !found {
				return unknownScenarioError("no built-in scenario is named", args[0])
			}
			_, err := s.stdout.Write(embedded.Source)
			return err
		},
	}
}
