// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

/** The base of all exceptions of this package. Its message says what to do. */
public abstract class RollcallException extends RuntimeException {
  private static final long serialVersionUID = 1;

  RollcallException(String message) {
    super(message);
  }
}
