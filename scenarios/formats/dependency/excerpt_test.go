package dependency

import (
	"fmt"
	"strings"
	"testing"
)

func TestExcerptOfLockFileKeepsVersionAndLine(t *testing.T) {
	t.Parallel()
	const otherPackages = 1000
	hashes := strings.Repeat(`"sha256:`+strings.Repeat("0", 64)+`", `, 50)
	for name, c := range map[string]struct{ manifest, declared, other, locked string }{
		"package-lock.json": {
			"package.json",
			`{"kafkajs": "*"}`,
			`"a": {"version": "9.0.0"},`,
			`"node_modules/kafkajs": {"version": "2.1.0"}`,
		},
		"yarn.lock": {"package.json", `{"kafkajs": "*"}`, `a@^9:`, "kafkajs@*:\n  version \"2.1.0\""},
		"Pipfile.lock": {
			"Pipfile",
			`kafka-python = "*"`,
			`"a": {},`,
			`"kafka-python": {"hashes": [` + hashes + `], "version": "==2.1.0"}`,
		},
	} {
		others := strings.Repeat(c.other+"\n", otherPackages)
		excerpt := Excerpt(name, others+c.locked+"\n"+others)
		clients, _ := NewFinder(nil, func(wanted string) string {
			return map[string]string{name: excerpt, c.manifest: c.declared}[wanted]
		}).ClientsOf(".")
		if len(excerpt) > 2*otherPackages+len(c.locked) || len(clients) != 1 ||
			fmt.Sprint(clients[0].Versions.Min) != "2.1.0" || clients[0].VersionSource.Line != otherPackages+1 {
			t.Errorf("%s: got %v from %d bytes", name, clients, len(excerpt))
		}
	}
}
