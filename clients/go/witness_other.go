// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package rollcall

import (
	"context"
	"errors"
)

func sendDescriptors(context.Context, *agent, witnessOffer) error { return errors.ErrUnsupported }
