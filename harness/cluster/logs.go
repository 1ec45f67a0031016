package cluster

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"

	"github.com/kafkasim/kafkasim/harness/engine"
)

// timestampLayout is the timestamp format that log4j2.properties configures and that every line
// from Logs starts with: UTC with milliseconds.
const timestampLayout = "2006-01-02T15:04:05.000Z"

// Logs returns the output of the node's Kafka process across all restarts, in order. Each line
// starts with the time at which Kafka logged it. Lines without their own timestamp, such as stack
// traces and JVM messages, get the time at which the container engine received them.
func (n *Node) Logs(ctx context.Context) ([]byte, error) {
	raw, err := n.containerLogs(ctx, "all")
	return normalizeTimestamps(raw), err
}

// containerLogs returns the last lines of the Kafka container's output; tail is a line count or
// "all". Each line is prefixed with the time at which the engine received it (RFC 3339 with
// nanoseconds, UTC) and a space.
func (n *Node) containerLogs(ctx context.Context, tail string) ([]byte, error) {
	stream, err := n.dockerClient().ContainerLogs(ctx, n.kafkaContainer.GetContainerID(), client.ContainerLogsOptions{
		ShowStdout: true, ShowStderr: true, Timestamps: true, Tail: tail,
	})
	var lines bytes.Buffer
	if err == nil {
		_, err = stdcopy.StdCopy(&lines, &lines, stream)
		err = errors.Join(err, stream.Close())
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the log of %s: %w", n, engine.ExplainError(err))
	}
	return lines.Bytes(), nil
}

// normalizeTimestamps leaves one timestamp on each log line: Kafka's own if the line has one, and
// otherwise the container engine's in the same format.
func normalizeTimestamps(raw []byte) []byte {
	out := make([]byte, 0, len(raw))
	for line := range bytes.Lines(raw) {
		received, text, found := bytes.Cut(line, []byte{' '})
		at, err := time.Parse(time.RFC3339Nano, string(received))
		switch {
		case !found || err != nil:
			out = append(out, line...)
		case hasTimestamp(text):
			out = append(out, text...)
		default:
			out = at.UTC().AppendFormat(out, timestampLayout)
			out = append(append(out, ' '), text...)
		}
	}
	return out
}

// hasTimestamp reports whether a log line starts with a timestamp in timestampLayout.
func hasTimestamp(line []byte) bool {
	if len(line) < len(timestampLayout) {
		return false
	}
	_, err := time.Parse(timestampLayout, string(line[:len(timestampLayout)]))
	return err == nil
}

// MetadataLog returns the node's replica of the metadata log (__cluster_metadata-0): its segments
// as they are on disk now, concatenated in order, up to the last complete batch. It works whether
// the process is running, paused or stopped. The result is empty if the node has not written a
// segment yet.
func (n *Node) MetadataLog(ctx context.Context) ([]byte, error) {
	const script = `for f in ` + dataDirectory + `/__cluster_metadata-0/*.log; do [ ! -e "$f" ] || cat "$f"; done`
	raw, err := n.execInSidecar(ctx, "sh", "-c", script)
	if err != nil {
		return nil, fmt.Errorf("cannot read the metadata log of %s: %w", n, err)
	}
	return trimPartialBatch(raw), nil
}

// trimPartialBatch removes an incomplete record batch from the end of a log. A batch starts with
// its base offset (8 bytes) and the length of the rest (4 bytes); see "Record Batch" in Kafka's
// message format.
func trimPartialBatch(log []byte) []byte {
	const header = 12
	end := 0
	for end+header <= len(log) {
		length := int(binary.BigEndian.Uint32(log[end+8:]))
		if length == 0 || end+header+length > len(log) {
			break
		}
		end += header + length
	}
	return log[:end]
}
