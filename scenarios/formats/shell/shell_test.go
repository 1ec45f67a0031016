package shell

import (
	"strings"
	"testing"
)

func TestCommands(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{
		{"N=1; run $N; N=3; run $N", "run 1; run 3"},
		{"N=1; (N=3); N=2 other; run $N", "other; run 1"},
		{"if [[ $A ]]; then N=1; else N=3; fi; run $N", "run ${unknown}"},
		{"N=3; case $1 in -n) N=$2;; esac; run $N", "run ${N:3}"},
		{"N=3; . ./site.sh; run $N", "run ${unknown}"},
		{"N=1; f() { local N=${2:-3}; run $1 $N; }; f a; f b 2; run $N", "run a 3; run b 2; run 1"},
		{`A=(a "b"); for t in "${A[@]}"; do run $t; done`, "run a; run b"},
		{`O="-n ${N:-3}"; echo run; X=$(run $O)`, "run -n 3"},
		{"sh -c 'N=1; run $N'", "sh -c N=1; run $N; run 1"},
		{"f() { f; f; f; f; f; f; f; f; }; f", "unread"},
		{"A=a" + strings.Repeat("; A=$A$A", 60), "unread"},
		{"if [[ $E = dev ]]; then N=3; else N=$1; fi; run $N", "run ${unknown}"},
		{"case $1 in dev) N=3;; *) N=$2;; esac; run $N", "run ${unknown}"},
		{"if [[ -z $1 ]]; then N=3; else N=$1; fi; run $N", "run ${N:3}"},
		{"[[ $N ]] || N=3; run $N", "run ${N:3}"},
		{"M=${M:-3}; . ./site.sh; run $M ${N:-3} ${1:-3}", "run ${unknown} ${unknown} ${1:3}"},
		{"echo 'run 1' | sh; echo 'run 2' >&2", "echo run 1; run 1; sh"},
		{"if run", "unread"},
	} {
		commands, ok := Script{Text: c[0], KeepsDefaults: true}.Commands()
		var lines []string
		for _, command := range commands {
			lines = append(lines, strings.ReplaceAll(join(command.Words).Text, separator, " "))
		}
		got := strings.Join(lines, "; ")
		if !ok {
			got = "unread"
		}
		if got != c[1] {
			t.Errorf("%s: got %q, want %q", c[0], got, c[1])
		}
	}
}
