package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
)

func TestServeGivesTheSameBytesAsRun(t *testing.T) {
	const path = "../internal/playground/tour/acks.yaml"
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	stdout, writer := io.Pipe()
	exitCode := make(chan int, 1)
	go func() {
		exitCode <- run(ctx, []string{"serve", path, "--no-open"}, nil, writer, io.Discard)
		_ = writer.Close()
	}()
	line, _ := bufio.NewReader(stdout).ReadString('\n')
	root, token, _ := strings.Cut(strings.TrimSpace(line), "?token=")
	if !strings.HasPrefix(root, "http://127.0.0.1:") || len(token) < 26 {
		t.Fatalf("the first line is %q", line)
	}
	read := func(response *http.Response, err error) string {
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = response.Body.Close() }()
		body, _ := io.ReadAll(response.Body)
		return string(body)
	}
	request, _ := json.Marshal(map[string]string{"text": mustReadFile(t, path)})
	_, id, _ := strings.Cut(read(http.Post(root+token+"/run", "application/json", bytes.NewReader(request))),
		`{"result":{"id":"`)
	id, _, _ = strings.Cut(id, `"`)

	out := filepath.Join(t.TempDir(), "result.")
	run(ctx, []string{"run", path, "--json", out + "json", "--report", out + "html"}, nil, io.Discard, io.Discard)
	for _, format := range []string{"json", "html"} {
		if got := read(http.Get(root + token + "/results/" + id + "/" + format)); got != mustReadFile(t, out+format) {
			t.Errorf("the %s download differs from the output of run: %.200s", format, got)
		}
	}
	cancel()
	if code := <-exitCode; code != exitOK {
		t.Errorf("exit code %d after an interrupt", code)
	}
}

func TestServeRejectsBadArguments(t *testing.T) {
	for _, argument := range []string{"--port=65536", "--max-time=0s", "no-such-scenario"} {
		code := run(t.Context(), []string{"serve", "--no-open", argument}, nil, io.Discard, io.Discard)
		if code != exitUsage {
			t.Errorf("%s: exit code %d", argument, code)
		}
	}
}
