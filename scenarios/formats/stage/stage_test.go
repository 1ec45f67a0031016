package stage

import (
	"strings"
	"testing"
)

func TestOnlyWholeWordsNameAStage(t *testing.T) {
	t.Parallel()
	for names, want := range map[string][2]bool{
		"prod values-production.yaml prod2 live prod-it prod-int local-prod":            {true, false},
		"dev qa2 pre-prod non-prd local-sasl prod-dev prod.example integration live-ci": {false, true},
		"onprem premium devices latest express lab-results example.com":                 {false, false},
	} {
		for name := range strings.FieldsSeq(names) {
			if got := [2]bool{IsProduction(name), IsNonProduction(name)}; got != want {
				t.Errorf("%s: production and non-production are %v, want %v", name, got, want)
			}
		}
	}
}

func TestNamesOfTests(t *testing.T) {
	t.Parallel()
	for names, want := range map[string]Strength{
		"a/send_test.go a/send.spec.ts conftest.py":                Strong,
		"blood_test.py test_results.py a/SenderTests.cs":           Weak,
		"src/main/java/ProducerSpec.java latest.go a/Contest.java": Contextual,
	} {
		for name := range strings.FieldsSeq(names) {
			if s, ok := OfTestFile(name); s.Strength != want || ok != (want != Contextual) {
				t.Errorf("%s: got %v, %t", name, s, ok)
			}
		}
	}
	for name, want := range map[string]bool{
		"__mocks__": true, "Shop.UnitTests": true, "docs": true, "test-results": false, "latest": false,
	} {
		if IsTestOrExampleFolder(name) != want {
			t.Errorf("%s: want %t", name, want)
		}
	}
}
