package main

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A scenarioListing describes one embedded scenario in `kafkasim list --json`.
type scenarioListing struct {
	Name             string `json:"name"`
	Folder           string `json:"folder"`
	QuestionAnswered string `json:"question"`
	Description      string `json:"description"`
}

// validationFolder holds the scenarios that check the simulator against real Kafka.
const validationFolder = "verify"

func (s *session) listCommand() *cobra.Command {
	var asJSON, showAll bool
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the built-in scenarios",
		Long: "List the built-in scenarios, grouped by the question that they answer. The validation scenarios, " +
			"which check the simulator against real Kafka, appear only with --all or --json.",
		Args: argCountBetween(0, 0),
		RunE: func(*cobra.Command, []string) error {
			all := embeddedScenarios()
			if asJSON {
				return s.writeJSON("-", all)
			}
			if showAll {
				return s.print(formatScenarioList(all, s.outputWidth()))
			}
			return s.print(formatShortScenarioList(all, s.outputWidth()))
		},
	}
	cmd.Flags().BoolVar(&showAll, "all", false, "include the validation scenarios, and describe every scenario in full")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print all scenarios as JSON")
	return cmd
}

// embeddedScenarios returns the embedded scenarios, sorted by the question that they answer, then
// by folder and name.
func embeddedScenarios() []scenarioListing {
	var all []scenarioListing
	for _, e := range scenarios.Embedded() {
		all = append(all, scenarioListing{e.Name, e.Folder, e.Question, e.Description()})
	}
	slices.SortStableFunc(all, func(a, b scenarioListing) int {
		return cmp.Compare(slices.Index(scenarios.Questions, a.QuestionAnswered),
			slices.Index(scenarios.Questions, b.QuestionAnswered))
	})
	return all
}

// formatScenarioList groups the scenarios under their questions and shows the first sentence of
// each description.
func formatScenarioList(all []scenarioListing, width int) []byte {
	var out bytes.Buffer
	for i, group := range groupByQuestion(all) {
		if i > 0 {
			out.WriteString("\n")
		}
		render.WriteHangingIndent(&out, "", group[0].QuestionAnswered, width)
		for _, l := range group {
			render.WriteHangingIndent(&out, nameColumn(l.Name, group), firstSentence(l.Description), width)
		}
	}
	return out.Bytes()
}

// formatShortScenarioList is like formatScenarioList, but fits on two screens. It omits the
// validation scenarios, describes the first scenarios of each question in one line each, and only
// names the others.
func formatShortScenarioList(all []scenarioListing, width int) []byte {
	const maxDescribed = 3
	var out bytes.Buffer
	shown := slices.DeleteFunc(slices.Clone(all), func(l scenarioListing) bool { return l.Folder == validationFolder })
	for _, group := range groupByQuestion(shown) {
		render.WriteHangingIndent(&out, "", group[0].QuestionAnswered, width)
		described := group[:min(len(group), maxDescribed)]
		for _, l := range described {
			name := nameColumn(l.Name, described)
			fmt.Fprintf(&out, "%s%s\n", name, truncateWords(firstSentence(l.Description), width-len(name)))
		}
		others := lists.Map(group[len(described):], func(l scenarioListing) string { return l.Name })
		if len(others) > 0 {
			render.WriteHangingIndent(&out, "  More: ", strings.Join(others, ", "), width)
		}
	}
	render.WriteHangingIndent(&out, "",
		"Run a scenario with `kafkasim run NAME`, or read it with `kafkasim show NAME`.", width)
	render.WriteHangingIndent(&out, "",
		fmt.Sprintf("Add --all for all descriptions and %d validation scenarios.", len(all)-len(shown)), width)
	return out.Bytes()
}

// groupByQuestion splits scenarios that are sorted by question into one slice per question.
func groupByQuestion(all []scenarioListing) (groups [][]scenarioListing) {
	for i, l := range all {
		if i == 0 || l.QuestionAnswered != all[i-1].QuestionAnswered {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], l)
	}
	return groups
}

// nameColumn indents a scenario's name and pads it to the longest name in its group.
func nameColumn(name string, group []scenarioListing) string {
	longest := 0
	for _, l := range group {
		longest = max(longest, len(l.Name))
	}
	return fmt.Sprintf("  %-*s  ", longest, name)
}

// truncateWords drops words from the end of text until it fits in width columns, and marks the
// omission with an ellipsis.
func truncateWords(text string, width int) string {
	if utf8.RuneCountInString(text) <= width {
		return text
	}
	for text != "" && utf8.RuneCountInString(text) >= width {
		text = text[:max(0, strings.LastIndexByte(text, ' '))]
	}
	return strings.TrimRight(text, ",;:") + "…"
}

// firstSentence returns text up to and including the first period that is followed by a space, with
// whitespace normalized.
func firstSentence(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	if i := strings.Index(text, ". "); i >= 0 {
		return text[:i+1]
	}
	return text
}

func (s *session) showCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "show NAME",
		Short:   "Print a built-in scenario with its comments",
		Example: "  kafkasim show leader-crash-acks-1 > mine.yaml",
		Args:    argCountBetween(1, 1),
		RunE: func(_ *cobra.Command, args []string) error {
			embedded, found := scenarios.ByName(args[0])
			if !found {
				return unknownScenarioError("no built-in scenario is named", args[0])
			}
			_, err := s.stdout.Write(embedded.Source)
			return err
		},
	}
}
