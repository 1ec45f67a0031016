package audit

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

func TestEachRuleHasASectionInTheManual(t *testing.T) {
	t.Parallel()
	var sections, ids []string
	for _, parts := range regexp.MustCompile(`(?m)^### (.*)$`).FindAllStringSubmatch(
		string(must(os.ReadFile("../../"+RulesPage))(t)), -1,
	) {
		sections = append(sections, parts[1])
	}
	for _, r := range Rules {
		ids = append(ids, r.ID)
	}
	slices.Sort(sections)
	slices.Sort(ids)
	if !slices.Equal(sections, ids) {
		t.Errorf("the sections are %v, but the rules are %v", sections, ids)
	}
}
