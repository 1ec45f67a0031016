package main

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func (s *session) schemaCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "schema [PATH]",
		Short: "Print the scenario JSON Schema, or describe one key",
		Long: "Print the JSON Schema of scenario files, for use in editors. With a PATH, describe that key and its " +
			"allowed values instead.",
		Example: "  kafkasim schema faults.kind\n" +
			"  kafkasim schema producers.config.acks",
		Args: argCountBetween(0, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				_, err := s.stdout.Write(scenarios.Schema())
				return err
			}
			text, err := parse.Reference(args[0])
			if err != nil {
				return usageError(err)
			}
			_, err = io.WriteString(s.stdout, text)
			return err
		},
	}
}
