// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

/**
 * The group has plain members, another limit or another number of shards, a service's id is taken,
 * or the cluster is at one of its limits.
 */
public final class ConflictException extends RollcallException {
  private static final long serialVersionUID = 1;

  ConflictException(String message) {
    super(message);
  }
}
