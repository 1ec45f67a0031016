package main

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"os"
)

// A schedule reads the records of a producer instance as they become due.
type schedule struct {
	file     *bufio.Reader
	current  *entry // the next record to send, or nil after the last one
	position int64  // of current
}

func openSchedule(path string) (*schedule, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}

	s := &schedule{file: bufio.NewReader(file), position: -1}
	s.advance()
	return s, nil
}

func (s *schedule) advance() {
	s.position++
	s.current = new(entry)

	err := binary.Read(s.file, binary.LittleEndian, s.current)
	if errors.Is(err, io.EOF) {
		s.current = nil
	} else if err != nil {
		panic("goclient: " + err.Error()) // The harness wrote the file before it started this process.
	}
}
