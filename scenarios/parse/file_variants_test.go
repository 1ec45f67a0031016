package parse

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// basicScenario is a small scenario that the tests rewrite in different encodings and spellings.
const basicScenario = `scenario: small
description: 6 brokers and 2 racks
duration: 10 s
replications: 2
cluster: {brokers: 3, racks: [a, b, c], controllers: [{rack: a}, {rack: b}, {rack: c}]}
topics: [{name: events, partitions: 3, replication_factor: 3}]
producers:
  - {name: app, topic: events, rate: 1000/s, record_size: 1 KiB}
faults: []
objectives: []
`

// encodeUTF16 returns text in UTF-16 with a byte-order mark, as Windows editors save it.
func encodeUTF16(text string, order binary.AppendByteOrder) string {
	var saved []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		saved = order.AppendUint16(saved, unit)
	}
	return string(saved)
}

// Differences in encoding, line endings, whitespace and key aliases must not change the scenario.
func TestEncodingAndWhitespaceVariantsParseEqually(t *testing.T) {
	want, problems := Scenario("small.yaml", []byte(basicScenario), Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	replaced := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(basicScenario) }
	for name, source := range map[string]string{
		"an end of the document":         "---\n" + basicScenario + "...\n# that is all\n",
		"a byte-order mark":              "\ufeff" + basicScenario,
		"UTF-16, little end first":       encodeUTF16(basicScenario, binary.LittleEndian),
		"UTF-16, big end first":          encodeUTF16(basicScenario, binary.BigEndian),
		"carriage returns for line ends": strings.ReplaceAll(basicScenario, "\n", "\r"),
		"a tab in quotes":                replaced("6 brokers and 2 racks", "\"6 brokers\tand 2 racks\""),
		"a tab in a text":                replaced("brokers and", "brokers\tand"),
		"a tab behind a colon":           replaced("duration: ", "duration:\t"),
		"a no-break space in a value":    replaced("10 s", "10\u00a0s"),
		"a no-break space for a space":   replaced("duration: ", "duration:\u00a0"),
		"sections commented out": replaced("faults: []", "faults:", "objectives: []",
			"objectives:\n#  - records.lost.acked == 0"),
		"runs": replaced("replications", "runs"),
		"zones": replaced("racks: [a", "zones: [a", "rack: a", "zone: a", "rack: b", "az: b",
			"rack: c", "zone: c"),
		"JSON indented with tabs": "{\n\t\"scenario\": \"small\",\n\t\"description\": \"6 brokers and 2 racks\",\n" +
			"\t\"duration\": \"10 s\",\n\t\"replications\": 2,\n" +
			"\t\"cluster\": {\n\t\t\"brokers\": 3, \"racks\": [\"a\", \"b\", \"c\"], " +
			"\"controllers\": [{\"rack\": \"a\"}, {\"rack\": \"b\"}, {\"rack\": \"c\"}]\n\t},\n" +
			"\t\"topics\": [{\"name\": \"events\", \"partitions\": 3, \"replication_factor\": 3}],\n" +
			"\t\"producers\": [{\"name\": \"app\", \"topic\": \"events\", \"rate\": \"1000/s\", " +
			"\"record_size\": \"1 KiB\"}]\n}\n",
	} {
		t.Run(name, func(t *testing.T) {
			got, problems := Scenario("small.yaml", []byte(source), Options{})
			if len(problems) > 0 {
				t.Fatalf("refused:\n%s", RenderProblems([]byte(source), problems))
			}
			if got.SHA256 != want.SHA256 || got.Description != want.Description {
				t.Errorf("it is read as another scenario: %q", got.Description)
			}
		})
	}
}

// Input that probably does not mean what its author intended gets a hint in the warning or error.
func TestCommonMistakesGetHints(t *testing.T) {
	messages := golden.NewMessages(t)
	spec, problems := Scenario("small.yaml", []byte(strings.Replace(basicScenario, "1000/s", "1.000/s", 1)), Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	checkWarning(t, messages, "1.000/s", spec.Warnings, diag.ImportNote)
	for _, set := range []string{"objectives=[100 ms > p99(produce.latency)]", "objectives=[0 == records.lost.acked]"} {
		checkProblems(t, messages, set, mustReject(t, basicScenario, set))
	}
	for _, set := range []string{"cluster.kafka=4.2", "runs=5"} {
		mustParse(t, basicScenario, set)
	}
	checkProblems(t, messages, "two names for one key", mustReject(t, basicScenario+"runs: 3\n"))
}
