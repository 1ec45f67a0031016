package scenarios

import (
	"bytes"
	"strings"
)

// questionCommentPrefix starts the first line of an embedded scenario. It is followed by the question that
// the scenario answers, which is one of Questions.
const questionCommentPrefix = "# Question: "

// verifyFolderQuestion is the heading under which the scenario list shows all scenarios of the
// verify folder, which compare the simulation with real Kafka.
const verifyFolderQuestion = "How do the predictions compare with real Kafka?"

// Questions lists the user questions, such as "How long do writes stall?", that serve as headings
// in the list of embedded scenarios. They are in listing order.
var Questions = []string{
	"How does a healthy cluster behave?",
	"What is lost when a broker crashes or stops responding?",
	"How long do writes stall?",
	"What do shutdowns and restarts cost?",
	"How far do consumers lag, and what is processed twice?",
	"How are records lost without a broker failure?",
	"Does a publish buffer or another partitioner help?",
	"Should a service call another directly or use a queue?",
	"Are the results of sessions and windows correct?",
	"How do users move safely to a new path?",
	"How do maintenance operations affect a cluster?",
	"How does a cluster handle a full day of traffic?",
	"How do autoscalers behave?",
	"How do tenants affect each other?",
	"What happens when a region or the link to it fails?",
	"How durable is a cluster over a year?",
	verifyFolderQuestion,
}

// questionAnsweredBy returns the heading under which a scenario file is listed. The verify folder
// has one fixed heading. Any other file gives its heading in a "# Question:" comment on its first
// line. The result is "" if that comment is missing.
func questionAnsweredBy(folder string, source []byte) string {
	if folder == "verify" {
		return verifyFolderQuestion
	}
	first, _, _ := bytes.Cut(source, []byte("\n"))
	question, found := strings.CutPrefix(string(first), questionCommentPrefix)
	if !found {
		return ""
	}
	return strings.TrimSpace(question)
}
