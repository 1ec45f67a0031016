package repository

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
)

// maxIndexBytes is the size of the largest Git index that is read. It lists about half a million files.
const maxIndexBytes = 64 << 20

// trackedPaths holds the paths in a Git index, in ascending order. .gitignore does not apply to them.
type trackedPaths []string

// parseGitIndex reads an index of version 2 to 4 with SHA-1 object names (gitformat-index(5)). It returns
// the paths before the first entry that it cannot read.
func parseGitIndex(index []byte) (paths trackedPaths) {
	const headerBytes, flagsOffset, flagsBytes, extendedFlag, alignment, compressedVersion = 12, 60, 2, 0x4000, 8, 4
	if len(index) < headerBytes || !bytes.HasPrefix(index, []byte("DIRC")) {
		return nil
	}
	version := binary.BigEndian.Uint32(index[4:])
	count := binary.BigEndian.Uint32(index[8:])
	rest := index[headerBytes:]
	previous := ""
	totalBytes := 0
	for ; count > 0 && len(rest) > flagsOffset+2*flagsBytes && totalBytes < maxIndexBytes; count-- {
		start := flagsOffset + flagsBytes
		prefix := ""
		if binary.BigEndian.Uint16(rest[flagsOffset:])&extendedFlag != 0 {
			start += flagsBytes
		}
		if version == compressedVersion {
			removed, length := readGitOffset(rest[start:])
			start += length
			prefix = previous[:max(0, len(previous)-removed)]
		}
		suffix, _, found := bytes.Cut(rest[start:], []byte{0})
		if !found || prefix+string(suffix) < previous {
			break
		}
		end := start + len(suffix) + 1
		if version != compressedVersion {
			end = (end + alignment - 1) / alignment * alignment
		}
		previous = prefix + string(suffix)
		rest = rest[min(end, len(rest)):]
		paths = append(paths, previous)
		totalBytes += len(previous)
	}
	return paths
}

// readGitOffset decodes a number in the offset encoding of gitformat-pack(5), and returns its length in
// bytes. Two bytes are enough for the length of any path.
func readGitOffset(data []byte) (value, length int) {
	const continues, bitsPerByte = 0x80, 7
	if data[0] < continues || len(data) == 1 {
		return int(data[0]), 1
	}
	return (int(data[0]-continues)+1)<<bitsPerByte + int(data[1]), 2
}

// has reports whether a file, or any file in a folder, is tracked.
func (t trackedPaths) has(name string, isFolder bool) bool {
	if isFolder {
		name += "/"
	}
	i, found := slices.BinarySearch(t, name)
	return found || (isFolder && i < len(t) && strings.HasPrefix(t[i], name))
}
