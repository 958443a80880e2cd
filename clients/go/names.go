// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

const groupNameBytesMax = 256

var serviceNamePattern = regexp.MustCompile(`^[\w-][\w.-]{0,127}$`)

// checkGroupName also refuses invalid UTF-8, which JSON would turn into another group's name.
func checkGroupName(name string) error {
	if name == "" || len(name) > groupNameBytesMax || !utf8.ValidString(name) ||
		strings.ContainsFunc(name, unicode.IsControl) {
		return newError(ErrInvalid,
			"found the name %.200q; allowed: 1 to 256 bytes of UTF-8 without control characters", name)
	}
	return nil
}

// checkServiceName keeps a bad name from spoiling a URL, or a request that others share.
func checkServiceName(name string) error {
	if !serviceNamePattern.MatchString(name) {
		return newError(ErrInvalid,
			"found the name %.200q; allowed: 1 to 128 letters, digits, '.', '_' or '-'", name)
	}
	return nil
}
