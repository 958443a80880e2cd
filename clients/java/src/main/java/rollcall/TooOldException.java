// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

/** The agents must be upgraded. The message names the version. */
public final class TooOldException extends RollcallException {
  private static final long serialVersionUID = 1;

  TooOldException(String message) {
    super(message);
  }
}
