package main

import "testing"

func TestWrapMessagesKeepsPrefixAndExcerpt(t *testing.T) {
	t.Parallel()
	const excerpt = "    3 | cluster: {brokers: 9, controllers: 3}\n      |          ^\n"
	got := wrapProblemMessages("a.yaml:3:10: warning: the disk of broker 3 is full\n"+excerpt, 30)
	if want := "a.yaml:3:10: warning: the disk\n  of broker 3 is full\n" + excerpt; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
