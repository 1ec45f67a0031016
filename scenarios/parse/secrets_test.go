package parse

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A password anywhere in a scenario, its imported files or its overrides must never appear in the
// output. Parsing the redacted scenario text must give the same hash as the original.
func TestPasswordsAreRedacted(t *testing.T) {
	t.Parallel()
	const jaas = `org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="swordfish";`
	for name, config := range map[string]string{
		"in a map":   `{ssl.key.password: swordfish, acks: all}`,
		"in quotes":  `{ssl.key.password: "sword\"fish, swordfish", acks: all, ssl.keystore.password: 'it''s swordfish'}`,
		"the last":   `{acks: all, ssl.key.password: swordfish}`,
		"as JSON":    `{"ssl.key.password": "swordfish", "acks": "all"}`,
		"in a block": "\n      ssl.key.password: swordfish, {swordfish # swordfish\n      acks: all",
		"over lines": "\n      sasl.jaas.config: |\n        one\n        password=\"swordfish\";\n\n" +
			"      acks: all",
		"folded": "\n      sasl.jaas.config: >-\n        one\n        password=\"swordfish\";\n" +
			"      acks: all",
		"quoted lines":   "\n      sasl.jaas.config: \"one\n        swordfish\"\n      acks: all",
		"lines of words": "\n      sasl.jaas.config: one\n        swordfish\n      acks: all",
		"of JAAS":        "\n      sasl.jaas.config: '" + jaas + "'\n      acks: all",
		"behind a comment": "\n      sasl.jaas.config: # of the shop\n        swordfish\n" +
			"      acks: all # not ssl.key.password: swordfish",
		"in a comment":    "\n      # ssl.key.password: swordfish\n      acks: all",
		"in a properties": "{file: x}",
	} {
		source := strings.Replace(smallScenario, "topic: my-events,", "topic: my-events, config: "+config+",", 1)
		if strings.HasPrefix(config, "\n") {
			source = strings.Replace(smallScenario, "{name: app, topic: my-events, rate: 10/s, record_size: 1 KiB}",
				"name: app\n    topic: my-events\n    rate: 10/s\n    record_size: 1 KiB\n    config:"+config, 1)
		}
		spec, problems := parseWithFiles(source, map[string]string{"x": "acks=all\nsasl.jaas.config=" + jaas})
		if len(problems) > 0 {
			t.Errorf("%s: %v", name, problems)
			continue
		}
		if dump := fmt.Sprintf("%+v", *spec); strings.Contains(dump, "fish") {
			t.Errorf("%s: the Spec has the password: %s", name, spec.Text)
		}
		if lines := strings.Count(source, "\n"); strings.Count(spec.Text, "\n") != lines {
			t.Errorf("%s: the text had %d lines:\n%s", name, lines, spec.Text)
		}
		reparsed, problems := Scenario("again.yaml", []byte(spec.Text), Options{ReadFile: ReadFiles(spec.Files)})
		if len(problems) > 0 || reparsed.SHA256 != spec.SHA256 {
			t.Errorf("%s: what is shown means something else: %v\n%s", name, problems, spec.Text)
		}
		broken := strings.Replace(source, "acks: all", "acks: 7", 1)
		_, problems = Scenario("test.yaml", []byte(broken), Options{})
		if text := RenderProblems([]byte(broken), problems); strings.Contains(text, "fish") {
			t.Errorf("%s: a message shows the password:\n%s", name, text)
		}
	}
}

// Files that contain passwords often have names such as secrets.properties. Error messages about
// such files must not be redacted merely because of the file name.
func TestErrorsInFilesNamedSecretAreNotRedacted(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, name := range []string{"secrets.properties", "conf/credentials.properties", "kafka-secrets"} {
		source := scenarioWithClusterConfig("file: " + name)
		_, problems := parseWithFiles(source, map[string]string{
			name: "ssl.key.password=swordfish\nmin.insync.replicas=two",
		})
		text := RenderProblems([]byte(source), problems)
		if !strings.Contains(text, name+":2:") || !strings.Contains(text, `"two"`) ||
			strings.Contains(text, "swordfish") {
			t.Errorf("the message is\n%s", text)
		}
		checkProblems(t, messages, name, problems)
		_, problems = parseWithFiles(source, nil)
		if text := RenderProblems([]byte(source), problems); !strings.Contains(text, "there is no "+name) {
			t.Errorf("the message is\n%s", text)
		}
	}
}

func TestPasswordsInOverridesAreRedacted(t *testing.T) {
	t.Parallel()
	set := []scenario.Override{
		{Path: "producers.app.config.ssl.key.password", Value: "swordfish"},
		{Path: "consumers.readers.config", Value: `{sasl.jaas.config: "password=swordfish", max.poll.records: 5}`},
		{Path: "producers.app.config.acks", Value: "1"},
	}
	spec, problems := Scenario("test.yaml", []byte(smallScenario), Options{Overrides: set})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	if dump := fmt.Sprintf("%+v", *spec); strings.Contains(dump, "swordfish") {
		t.Errorf("the Spec has the password: %+v", spec.Overrides)
	}
	if reparsed, problems := Scenario("test.yaml", []byte(spec.Text),
		Options{Overrides: spec.Overrides}); len(problems) > 0 || reparsed.SHA256 != spec.SHA256 {
		t.Errorf("what is shown means something else: %v", problems)
	}
	for _, source := range []string{
		// In this case, config is a string instead of a map.
		strings.Replace(smallScenario, "{brokers: 3,", "{config: \"ssl.key.password=swordfish\", brokers: 3,", 1),
		// In this case, a missing brace makes the YAML invalid.
		strings.Replace(smallScenario, "{brokers: 3,", "{config: {ssl.key.password: swordfish, brokers: 3,", 1),
	} {
		_, problems := Scenario("test.yaml", []byte(source), Options{})
		text := RenderProblems([]byte(source), problems)
		if len(problems) == 0 || strings.Contains(text, "swordfish") {
			t.Errorf("a message shows the password:\n%s", text)
		}
	}
}

// A password pasted into a hardware profile by mistake can make it invalid, and must not appear in
// the error.
func TestPasswordsInInvalidProfilesAreRedacted(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, broken := range []string{
		"cores: 4\nssl.key.password: \"trout\\salmon\"\n",
		"cores: 4\nssl.key.password: trout: 3\n",
		"cores: 4\nssl.key.password: [trout\n",
	} {
		for _, source := range []string{
			broken, encodeUTF16(broken, binary.LittleEndian), encodeUTF16(broken, binary.BigEndian),
		} {
			_, _, problems := HardwareProfile("machine.yaml", []byte(source))
			checkProblems(t, messages, broken, problems)
			text := RenderProblems([]byte(source), problems)
			if strings.Contains(text, "trout") || strings.Contains(text, "'s'") {
				t.Errorf("a message shows the password:\n%s", text)
			}
		}
	}
}
