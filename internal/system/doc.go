// Package system has the system calls that differ between Unix and Windows, so that every package compiles on both.
package system
