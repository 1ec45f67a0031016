package auditpage

import (
	"encoding/json"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/kafkasim/kafkasim/internal/audit"
)

// The types in this file are the parts of SARIF 2.1.0 that an audit needs
// (https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html).

type sarifText struct {
	Text string `json:"text"`
}

type sarifRule struct {
	ID               string    `json:"id"`
	ShortDescription sarifText `json:"shortDescription"`
	Help             sarifText `json:"help"`
	HelpURI          string    `json:"helpUri"`
}

// A sarifResult is a result, or without a rule a notification.
type sarifResult struct {
	RuleID    string          `json:"ruleId,omitempty"`
	Level     string          `json:"level"`
	Message   sarifText       `json:"message"`
	Locations []sarifLocation `json:"locations,omitempty"`
}

type sarifLocation struct {
	Physical struct {
		Artifact struct {
			URI string `json:"uri"`
		} `json:"artifactLocation"`
		Region struct {
			StartLine int `json:"startLine"`
		} `json:"region"`
	} `json:"physicalLocation"`
}

// WriteAuditSARIF writes the findings of production as SARIF 2.1.0. The unknowns are notifications.
// Accepted findings are left out, because GitHub ignores suppressions (github/codeql-action issue 1230).
func WriteAuditSARIF(w io.Writer, r *audit.Report) error {
	var rules []sarifRule
	for _, rule := range audit.Rules {
		help := audit.HelpURL(rule.ID)
		rules = append(rules, sarifRule{
			rule.ID, sarifText{rule.Summary}, sarifText{rule.Summary + ". See " + help}, help,
		})
	}
	notifications := []sarifResult{}
	for _, text := range r.Undecided {
		notifications = append(notifications, sarifResult{Level: "warning", Message: sarifText{text}})
	}
	results := []sarifResult{}
	for _, f := range productionFindings(r) {
		results = append(results, newSARIFResult(f))
	}

	type object = map[string]any
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(object{
		"$schema": "https://json.schemastore.org/sarif-2.1.0.json", "version": "2.1.0",
		"runs": []object{{
			"tool":        object{"driver": object{"name": "kafkasim", "version": r.Version, "rules": rules}},
			"invocations": []object{{"executionSuccessful": true, "toolExecutionNotifications": notifications}},
			"results":     results,
		}},
	})
}

func newSARIFResult(f *audit.Finding) sarifResult {
	level := map[audit.Severity]string{
		audit.Critical: "error", audit.Warning: "warning", audit.Info: "note",
	}[f.Severity]
	result := sarifResult{RuleID: f.Rule, Level: level, Message: sarifText{escapeSARIFLinks(describeFinding(f))}}
	if f.File != "" {
		var at sarifLocation
		at.Physical.Artifact.URI = fileURI(f.File)
		at.Physical.Region.StartLine = max(f.Line, 1)
		result.Locations = []sarifLocation{at}
	}
	return result
}

// fileURI percent-encodes all bytes of a path except the slashes and the unreserved characters of RFC 3986.
func fileURI(name string) string {
	var uri strings.Builder
	if path.IsAbs(name) {
		uri.WriteString("file://")
	}
	for _, c := range []byte(name) {
		if ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || strings.IndexByte("0123456789-._~/", c) >= 0 {
			uri.WriteByte(c)
		} else {
			fmt.Fprintf(&uri, "%%%02X", c)
		}
	}
	return uri.String()
}

// escapeSARIFLinks keeps brackets in a user's names from forming an embedded link (section 3.11.6).
func escapeSARIFLinks(text string) string {
	return strings.NewReplacer(`[`, `\[`, `]`, `\]`).Replace(text)
}
