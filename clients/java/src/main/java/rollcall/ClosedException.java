// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

/** The client or the watch is closed. */
public final class ClosedException extends RollcallException {
  private static final long serialVersionUID = 1;

  ClosedException(String message) {
    super(message);
  }
}
