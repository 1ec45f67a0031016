package scenarios

import (
	"bytes"
	"strings"
)

// questionPrefix starts the first line of an embedded scenario. It is followed by the question that
// the scenario answers, which is one of Questions.
const questionPrefix = "# Question: "

// realKafkaQuestion is the question under which all scenarios of the verify folder are listed,
// whatever they test.
const realKafkaQuestion = "Was the model right? (real Kafka)"

// Questions returns the questions under which the embedded scenarios are grouped, in listing order.
func Questions() []string {
	return []string{
		"What does a good day look like?",
		"What is lost when a broker dies or stops responding?",
		"How long do writes stall?",
		"What do shutdowns and restarts cost?",
		"How far do consumers lag, and what is processed twice?",
		"What is lost though no broker fails?",
		"What does a publish buffer or a partitioner buy?",
		"Call a service, or put a queue between?",
		"What does operating a cluster cost?",
		"How does a whole day go?",
		"What do autoscalers do?",
		"What do neighbours do to each other?",
		"How many nines does a year have?",
		realKafkaQuestion,
	}
}

// questionOf returns the question that a scenario file answers. It comes from the folder or from
// the file's first line, and is "" if neither gives one.
func questionOf(folder string, source []byte) string {
	if folder == "verify" {
		return realKafkaQuestion
	}
	first, _, _ := bytes.Cut(source, []byte("\n"))
	question, found := strings.CutPrefix(string(first), questionPrefix)
	if !found {
		return ""
	}
	return strings.TrimSpace(question)
}
