package assistant

import (
	"io"
	"strings"
	"testing"
)

func TestLongOutputEndsAfterACompleteLine(t *testing.T) {
	t.Parallel()
	for input, want := range map[string]string{
		"one\ntwo\n":            "one\ntwo\n",
		"one\ntwo\nthree\nfour": "one\ntwo\n[Truncated after 7 of 18 bytes.",
		"one €€€€":              "one €\n[Truncated",
	} {
		text := &limitedText{maxBytes: 9}
		for _, b := range []byte(input) {
			_, _ = text.Write([]byte{b})
		}
		if got := text.String(); !strings.HasPrefix(got, want) || len(input) <= 9 && got != want {
			t.Errorf("%q became %q, want it to start with %q", input, got, want)
		}
	}
}

func TestChildIsCanceledWhenItsStdinEnds(t *testing.T) {
	t.Parallel()
	stdin, server := io.Pipe()
	go func() { _, _ = io.WriteString(server, `{"Args": ["list"]}`) }()
	ctx, call, err := ReadCall(t.Context(), stdin)
	if err != nil || len(call.Args) != 1 || ctx.Err() != nil {
		t.Fatalf("got %v, %v and a context with %v, want a running call", call, err, ctx.Err())
	}
	_ = server.Close()
	<-ctx.Done()
}
