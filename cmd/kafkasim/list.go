package main

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios"
)

// A scenarioListing describes one embedded scenario in `kafkasim list --json`.
type scenarioListing struct {
	Name             string `json:"name"`
	Folder           string `json:"folder"`
	QuestionAnswered string `json:"question"`
	Description      string `json:"description"`
}

func (s *session) listCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the embedded scenarios by the question that they answer",
		Args:  argCountBetween(0, 0),
		RunE: func(*cobra.Command, []string) error {
			all := embeddedScenarios()
			if asJSON {
				return s.printJSON(all)
			}
			_, err := s.stdout.Write(formatScenarioList(all, s.outputWidth()))
			return err
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// embeddedScenarios returns the embedded scenarios, sorted by the question that they answer, then
// by folder and name.
func embeddedScenarios() []scenarioListing {
	var all []scenarioListing
	for _, e := range scenarios.Embedded() {
		all = append(all, scenarioListing{e.Name, e.Folder, e.Question, e.Description()})
	}
	questions := scenarios.Questions()
	slices.SortStableFunc(all, func(a, b scenarioListing) int {
		return cmp.Compare(slices.Index(questions, a.QuestionAnswered), slices.Index(questions, b.QuestionAnswered))
	})
	return all
}

// formatScenarioList groups the scenarios under their questions and shows the first sentence of
// each description.
func formatScenarioList(all []scenarioListing, width int) []byte {
	var out bytes.Buffer
	nameWidth := 0
	for _, l := range all {
		nameWidth = max(nameWidth, len(l.Name))
	}
	question := ""
	for _, l := range all {
		if l.QuestionAnswered != question {
			if question != "" {
				out.WriteString("\n")
			}
			question = l.QuestionAnswered
			fmt.Fprintf(&out, "%s\n", question)
		}
		render.WriteHangingIndent(&out, fmt.Sprintf("  %-*s  ", nameWidth, l.Name), firstSentence(l.Description), width)
	}
	return out.Bytes()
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
