// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

/** A lease has ended, so another process may be doing its work. */
public final class LostException extends RollcallException {
  private static final long serialVersionUID = 1;

  LostException(String message) {
    super(message);
  }
}
