package main

import (
	"github.com/spf13/cobra"
)

// clientProcessCommand returns the hidden subcommand that `kafkasim measure` starts for each client
// process. It is not meant to be run by users.
func (s *session) clientProcessCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "client-process FILE",
		Short:  "Run one client of a measurement, configured by FILE",
		Hidden: true,
		Args:   argCountBetween(1, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s.interruptPolicy.Store(awaitNormalEnd)
			return runClientProcess(cmd.Context(), args[0], s.stdin, s.stdout, s.stderr)
		},
	}
}
