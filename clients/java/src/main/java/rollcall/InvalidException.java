// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

/** A name or an option is not allowed. */
public final class InvalidException extends RollcallException {
  private static final long serialVersionUID = 1;

  InvalidException(String message) {
    super(message);
  }
}
