// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

/** The API token or a certificate is refused. */
public final class DeniedException extends RollcallException {
  private static final long serialVersionUID = 1;

  DeniedException(String message) {
    super(message);
  }
}
