package main

import (
	"net/url"
	"strings"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// reportBug prints a one-line summary of an internal kafkasim error and the command that reproduces
// it. With KAFKASIM_DEBUG=1, it also prints the stack trace or the last simulation events.
func (s *session) reportBug(bugErr *bug.Error, args []string) {
	s.logf("kafkasim: this is a bug in kafkasim %s, not a problem with your input: %s",
		kafkasim.Version, bugErr.Summary)
	s.logf("To reproduce it: KAFKASIM_DEBUG=1 %s", formatCommandLine(args))
	if s.getenv("KAFKASIM_DEBUG") == "1" && bugErr.Details != "" {
		s.logf("%s", strings.TrimSpace(bugErr.Details))
	}
}

// formatCommandLine returns the kafkasim command line for args, quoted for a shell and with secrets
// masked.
func formatCommandLine(args []string) string {
	words := []string{"kafkasim"}
	for _, arg := range args {
		flag := ""
		if name, value, ok := strings.Cut(arg, "="); ok && strings.HasPrefix(arg, "--") {
			flag = name + "="
			arg = value
		}
		words = append(words, flag+maskSecrets(arg))
	}
	return shellCommand(words)
}

func shellCommand(words []string) string {
	return strings.Join(lists.Map(words, result.ShellQuote), " ")
}

// maskSecrets hides the credentials in a URL, and the value of an override that sets a secret.
func maskSecrets(arg string) string {
	if address, err := url.Parse(arg); err == nil && address.User != nil {
		address.User = nil
		return address.String()
	}
	if override, err := parse.OverrideFlag(arg); err == nil && override.ContainsSecret() {
		return override.Path + "=********"
	}
	return arg
}
