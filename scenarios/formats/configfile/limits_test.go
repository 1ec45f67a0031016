package configfile

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestFilesThatExpandTooFarAreRejected(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 100_000)
	for name, text := range map[string]string{
		"deep JSON":         strings.Repeat(`{"a":`, 20_000) + "1" + strings.Repeat("}", 20_000),
		"deep YAML":         "a:\n" + strings.Repeat("- ", 200) + "1",
		"long aliased text": "a: &a " + long + "\nb: [" + strings.Repeat("*a,", 1000) + "]",
		"long names":        "? " + long + "\n: [" + strings.Repeat("{a: 1},", 1000) + "]",
	} {
		if all, err := Read(text, Location{File: "a.yaml", Line: 1}); err == nil {
			t.Errorf("%s: got %d properties, want an error", name, len(all))
		}
	}
}

func TestEmbeddedFilesShareTheLimitsOfTheirFile(t *testing.T) {
	t.Parallel()
	text := "a: &file |\n  k0: &k0 {a: 1, b: 1}\n"
	for i := range 12 {
		text += fmt.Sprintf("  k%d: &k%[1]d {a: *k%d, b: *k%[2]d}\n", i+1, i)
	}
	for i := range 40 {
		text += fmt.Sprintf("f%d.yaml: *file\n", i)
	}
	if all, err := Read(text, Location{File: "a.yaml", Line: 1}); err != nil || len(all) > maxNodes {
		t.Errorf("got %d properties and %v", len(all), err)
	}
}

func TestVariablesThatInsertTooMuchStayUnresolved(t *testing.T) {
	t.Parallel()
	value := strings.Repeat("x", MaxSubstitutedBytes/2+1)
	if got := Interpolate("$A${A:-1}", []Property{{Name: "A", Value: value}}); got != value+"${A}" {
		t.Errorf("Interpolate returned %d bytes", len(got))
	}
	got, _ := ExpandPlaceholders("${a}${a}", func(string) (string, bool) { return value, true })
	if got != value+"${a}" {
		t.Errorf("ExpandPlaceholders returned %d bytes", len(got))
	}
}

// FuzzRead checks that no file crashes a reader, and that selecting a profile invents no property.
func FuzzRead(f *testing.F) {
	f.Add(
		"application.yml",
		"a: &a {b: [1, {c: '${X:1}'}]}\nd: {<<: *a}\n---\nspring.config.activate.on-profile: prod & !(eu|us)\n"+
			"a.b: @v@\n",
	)
	f.Add(
		"compose.yml",
		"services:\n  a:\n    environment: [KAFKA_ACKS=${A:-1}, 'JAVA=-Dkafka.acks=0']\n    a.properties: |\n"+
			"      acks=1\n",
	)
	f.Add("appsettings.json", "{ // comment\n\t\"Kafka\": {\"Acks\": \"a\\/b\" /* c */}}")
	f.Add("a.properties",
		"export A='1' # c\n%prod.a\\ b=\\u0041\\\n  c\n#---\nspring.profiles.include=x\nspring.profiles.group.x=y\n")
	f.Add("a.ini", "[producer]\nacks = 1 ; c\n[kafka]\nb: 2\n")
	f.Add("main.tf", "a = [for x in b : \"${x}%{if !x}y%{endif}\"]\nc \"d\" {\n e = <<E\n${f[0]}\nE\n}\n")
	f.Fuzz(func(t *testing.T, name, text string) {
		if body, err := ReadTerraform(name, text); (body == nil) == (err == nil) {
			t.Errorf("ReadTerraform returned %v and %v", body, err)
		}
		all, _ := Read(text, Location{File: name, Line: 1})
		for _, profile := range CandidateProfiles(all, "") {
			ProfileFileNames(name, profile)
		}
		effective, _ := SelectProfile(WithProfileOfFile(all, name), "")
		for _, p := range effective {
			WithDefaults(Interpolate(p.Value, all))
			if !slices.ContainsFunc(all, func(read Property) bool {
				return read.Name == p.Name && read.Value == p.Value
			}) {
				t.Errorf("%v was not read", p)
			}
		}
	})
}

// FuzzNested checks that each property of a TOML or HOCON file is on one of its lines.
func FuzzNested(f *testing.F) {
	f.Add("[[a.b]]\nc = [1,\n{d = 'e'}]\n}}f { g: ${?H} }")
	f.Fuzz(func(t *testing.T, text string) {
		for _, p := range readNested(text, Location{Line: 1}) {
			if p.Line < 1 || p.Line > 1+strings.Count(text, "\n") {
				t.Errorf("%+v is not in %q", p, text)
			}
		}
	})
}
