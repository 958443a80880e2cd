// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

/** An agent has answered that others hold the lock. */
public final class HeldException extends RollcallException {
  private static final long serialVersionUID = 1;

  HeldException(String message) {
    super(message);
  }
}
