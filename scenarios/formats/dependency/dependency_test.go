package dependency

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

func describeClients(clients []Client) string {
	var all []string
	for i := range clients {
		c := &clients[i]
		v, isGuess := c.Version()
		v = cmp.Or(v, c.Versions.Min)
		text := fmt.Sprintf("%s %s %s", c.Library.Name(), v, c.VersionSource)
		if isGuess {
			text += " guess"
		}
		if c.Doubt != "" {
			text += " doubt"
		}
		all = append(all, strings.TrimSpace(text+" "+c.framework.defaults))
	}
	return strings.Join(all, ", ")
}

// The archive starts with a line for each folder: its clients, their versions, and where those are written.
func TestClientsOfFolders(t *testing.T) {
	t.Parallel()
	archive, err := txtar.ParseFile("testdata/repository.txtar")
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	redacted := map[string]string{}
	for _, f := range archive.Files {
		texts[f.Name], redacted[f.Name] = string(f.Data), Redact(f.Name, string(f.Data))
		if !IsFile(f.Name) || strings.Contains(redacted[f.Name], "private") {
			t.Errorf("%s is not recognized, or is redacted to %q", f.Name, redacted[f.Name])
		}
	}
	for variant, read := range map[string]func(string) string{
		"as written": func(name string) string { return texts[name] },
		"redacted":   func(name string) string { return redacted[name] },
		"with CRLF":  func(name string) string { return strings.ReplaceAll(texts[name], "\n", "\r\n") },
	} {
		finder := NewFinder(slices.Sorted(maps.Keys(texts)), read)
		for line := range strings.Lines(string(archive.Comment)) {
			folder, want, _ := strings.Cut(line, ":")
			if clients, _ := finder.ClientsOf(folder); describeClients(clients) != strings.TrimSpace(want) {
				t.Errorf("%s, %s: got %q, want %q", folder, variant, describeClients(clients), strings.TrimSpace(want))
			}
		}
	}
}

func TestParseRange(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"==2.0.2":                          "2.0.2 2.0.3",
		">=2.0,<3":                         "2.0.0 3.0.0",
		"~=2.0.2":                          "2.0.2 2.1.0",
		"~=2.0":                            "2.0.0 3.0.0",
		"==2.2.*":                          "2.2.0 2.3.0",
		"^2.2":                             "2.2.0 3.0.0",
		"^0.10.1":                          "0.10.1 0.11.0",
		"~1.15.0":                          "1.15.0 1.16.0",
		"1.x || ^2.1":                      "1.0.0 3.0.0",
		"1.2 - 1.4":                        "1.2.0 1.5.0",
		"[1.1,2.0)":                        "1.1.0 2.0.0",
		"[3.1,)":                           "3.1.0 0.0.0",
		"3.+":                              "3.0.0 4.0.0",
		"2.2.14.RELEASE":                   "2.2.14 2.2.15",
		"(>=2.1, !=2.1.3)":                 "2.1.0 0.0.0",
		"v1.38.2-0.20230327141928-9127f1c": "1.38.2 1.38.3",
		"<=2.0.2":                          "0.0.0 2.0.3",
		"*":                                "0.0.0 0.0.0",
		"@ git+https://host/x@2.0":         "0.0.0 0.0.0",
		"7.5.1-ccs":                        "3.5.0 3.5.1",
		"6.2.0-ce":                         "2.8.0 2.8.1",
	} {
		if r := ParseRange(text); fmt.Sprint(r.Min, " ", r.Below) != want {
			t.Errorf("%s: got %v %v, want %s", text, r.Min, r.Below, want)
		}
	}
}

// FuzzFinder checks that no dependency file crashes the reader.
func FuzzFinder(f *testing.F) {
	f.Add("pom.xml", "<artifactId>kafka-clients</artifactId><version>${kafka.version}</version>")
	f.Add("requirements.txt", "kafka-python<0,^0,~=0\n")
	f.Add("package-lock.json", `{"node_modules/kafkajs": {"version": "2.2.4"}}`)
	f.Add("go.mod", "require github.com/IBM/sarama v1.43.0 // indirect\n")
	f.Add("build.gradle",
		"ext.kafkaVersion = '3.1.0'\nimplementation \"org.apache.kafka:kafka-clients:$kafkaVersion\"\n")
	f.Add("pyproject.toml", "dependencies = [\"aiokafka[lz4]>=0.8\"]\n")
	f.Fuzz(func(t *testing.T, name, text string) {
		texts := map[string]string{"package.json": `{"kafkajs": "^2"}`, name: text}
		clients, _ := NewFinder(nil, func(wanted string) string { return texts[wanted] }).ClientsOf(".")
		describeClients(clients)
		if len(Redact(name, text)) > len(text)+1 {
			t.Error("redacting added text")
		}
	})
}
