// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

/** No agent could be asked. The lock may well be free. */
public final class UnavailableException extends RollcallException {
  private static final long serialVersionUID = 1;

  UnavailableException(String message) {
    super(message);
  }
}
